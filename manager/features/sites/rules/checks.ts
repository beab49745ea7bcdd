/** Refuses the requests that would leave a way around a site's rules, or a site without its users. */
import { labelOf } from "../../../../shared/domain/label-values.ts";
import {
  ingressAccessOf,
  whyIngressIsOpen,
} from "../../../../shared/domain/network/ingress-access.ts";
import type { Service } from "../../../../shared/domain/objects.ts";
import { portOf } from "../../../../shared/domain/published-ports.ts";
import type { ServiceSpec, SwarmSpec } from "../../../../shared/domain/spec.ts";
import { isTerminal } from "../../../../shared/domain/task-state.ts";
import { hasRoutes, taskPortsOf } from "../../../../shared/features/sites/labels.ts";
import {
  AUTH_LABEL,
  hasRules,
  RULE_LABELS,
} from "../../../../shared/features/sites/rule-labels.ts";
import { refuse } from "../../../../shared/util/document.ts";
import type { SecretWrite, ServiceCheck } from "../../../api/feature.ts";
import { listOfServices, refuseInUse } from "../../../control/in-use.ts";
import { fieldOf } from "../../../control/respell-labels.ts";
import { sitesIn } from "../../../store/sites.ts";
import { theCluster } from "../../../store/the-cluster.ts";
import type { ReadTx } from "../../../store/types.ts";
import { passwordsIn, protectedSitesIn, specWith, usersSecretOf } from "./in-force.ts";
import { passwordsOf } from "./password-file.ts";

/** Lists the ways to the routed ports that pass no edge, each with its next step. */
export function waysAround(
  tx: ReadTx,
  spec: ServiceSpec,
  stored: Service | undefined,
): readonly string[] {
  const routed = taskPortsOf(spec);
  const isRouted = ({ protocol, targetPort }: ReturnType<typeof portOf>): boolean =>
    protocol === "tcp" && routed.includes(targetPort);
  const published = (spec.EndpointSpec?.Ports ?? []).map(portOf).filter(isRouted);
  // A task keeps a port in host mode until it ends, whatever the next spec says.
  const kept = (stored === undefined ? [] : tx.by("task", "service", stored.id))
    .filter(({ status }) => !isTerminal(status.state))
    .flatMap(({ endpointPorts }) => endpointPorts)
    .filter((port) => port.publishMode === "host" && isRouted(port));
  const ways = [
    ...published.map(
      ({ targetPort: port }) =>
        `the routed port ${port} is published: remove it from the service's ports`,
    ),
    ...kept.map(
      ({ targetPort: port }) =>
        `tasks still publish the routed port ${port} in host mode: remove it in an update of its own first`,
    ),
    whyIngressIsOpen(theCluster(tx)?.spec, tx.all("node"), spec) ?? [],
  ];
  return [...new Set(ways.flat())];
}

/** A service that has a way around its rules already can still be changed, and gets a warning. */
export const checkRules: ServiceCheck = (tx, spec, stored) => {
  const before = stored?.spec ?? {};
  const has = (one: ServiceSpec): readonly string[] =>
    RULE_LABELS.filter((label) => labelOf(one, label) !== undefined).map(({ name }) => name);
  const removed = hasRoutes(spec) ? has(before).filter((name) => !has(spec).includes(name)) : [];
  const warnings = removed.map((name) => `this update removes the site's rule ${name}`);
  if (!hasRules(spec)) return warnings;
  const added = has(spec).find((name) => !has(before).includes(name));
  const known = added === undefined ? waysAround(tx, before, stored) : [];
  for (const way of waysAround(tx, spec, stored)) {
    const problem = `visitors could get around ${added ? "this rule" : "the site's rules"}, because ${way}`;
    if (known.includes(way)) warnings.push(problem);
    else refuse(fieldOf(added ?? has(spec)[0] ?? ""), problem, "FAILED_PRECONDITION");
  }
  const secret = usersSecretOf(tx, spec);
  const passwords = secret === undefined ? undefined : passwordsIn(tx, secret);
  if (passwords === undefined || !("problem" in passwords)) return warnings;
  if (secret !== usersSecretOf(tx, before)) refuse(fieldOf(AUTH_LABEL.name), passwords.problem);
  return [...warnings, `nobody can enter, because ${passwords.problem}`];
};

const namesOf = (services: readonly Service[]): readonly string[] =>
  services.map(({ spec }) => spec.Name ?? "").sort();

export function checkUsersSecret(tx: ReadTx, write: SecretWrite): void {
  const name = write.stored.spec.Name ?? "";
  const users = namesOf(
    sitesIn(tx).filter((site) => usersSecretOf(tx, specWith(tx, site, AUTH_LABEL)) === name),
  );
  if (users.length === 0) return;
  if (write.kind === "remove") refuseInUse("secret", name, users);
  const passwords = passwordsOf(write.data);
  if (!("problem" in passwords)) return;
  const use = `The secret ${name} has the users of the ${listOfServices(users)}`;
  refuse("Data", `the new version ${passwords.problem}. ${use}`);
}

export function checkIngressMayOpen(tx: ReadTx, spec: SwarmSpec, stored: SwarmSpec): void {
  if (ingressAccessOf(spec) !== "open" || ingressAccessOf(stored) === "open") return;
  const names = namesOf(protectedSitesIn(tx));
  if (names.length === 0) return;
  const labels = RULE_LABELS.map(({ name }) => name).join(", ");
  const problem = `on an open ingress network, tasks could get around the rules of the ${listOfServices(names)}`;
  refuse(
    "Labels.skep.ingress",
    `${problem}. Remove those first (${labels})`,
    "FAILED_PRECONDITION",
  );
}

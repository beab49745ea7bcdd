/** Refuses the requests that would leave a way around a site's rules, or a site without its users. */

import { labelOf } from "../../../../shared/domain/labels/label-values.ts";
import {
  ingressAccessOf,
  whyIngressIsOpen,
} from "../../../../shared/domain/network/ingress-access.ts";
import type { Port, Service } from "../../../../shared/domain/objects.ts";
import type { ServiceSpec, SwarmSpec } from "../../../../shared/domain/spec.ts";
import { isHeld } from "../../../../shared/domain/specs/served-spec.ts";
import { hasRoutes, taskPortsOf } from "../../../../shared/features/sites/labels.ts";
import {
  ALLOW_LABEL,
  AUTH_LABEL,
  hasRules,
  RULE_LABELS,
} from "../../../../shared/features/sites/rule-labels.ts";
import { refuse } from "../../../../shared/util/document.ts";
import { overlap, parseCidr } from "../../../../shared/util/ip.ts";
import { portsOf } from "../../../allocator/allocation.ts";
import type { SecretWrite, ServiceCheck } from "../../../api/feature.ts";
import { listOfServices, refuseInUse } from "../../../control/in-use.ts";
import { fieldOf } from "../../../control/respell-labels.ts";
import { holdAfter } from "../../../orchestrator/hold.ts";
import { shown } from "../../../store/shown.ts";
import { theCluster } from "../../../store/the-cluster.ts";
import type { ReadTx } from "../../../store/types.ts";
import {
  earlierSpecs,
  passwordsIn,
  protectedSitesIn,
  sitesWithUsersIn,
  specsInForce,
  usersSecretOf,
} from "./in-force.ts";
import { passwordsOf } from "./password-file.ts";

/**
 * Lists the ways to the routed ports that pass no edge, each with its next step.
 * @param keepsPorts the update to `spec` is held, so the ports of `stored` stay meanwhile
 */
function waysAround(
  tx: ReadTx,
  spec: ServiceSpec,
  stored: Service | undefined,
  keepsPorts = false,
): readonly string[] {
  const earlier = stored === undefined ? [] : earlierSpecs(tx, stored, spec);
  const specs = [spec, ...earlier];
  const routed = specs.flatMap((one) => taskPortsOf(one));
  const isRouted = ({ protocol, targetPort }: Port): boolean =>
    protocol === "tcp" && routed.includes(targetPort);
  const published = portsOf(spec.EndpointSpec).filter(isRouted);
  // A task has the host-mode ports of its own spec, whatever the next spec says.
  const kept = earlier
    .flatMap((one) => portsOf(one.EndpointSpec))
    .filter((port) => port.publishMode === "host" && isRouted(port));
  const held = keepsPorts ? (stored?.endpoint?.ports ?? []).filter(isRouted) : [];
  const ways = [
    ...held.map(
      ({ targetPort: port }) =>
        `the routed port ${port} stays published while the update waits: remove it in an update of its own first`,
    ),
    ...published.map(
      ({ targetPort: port }) =>
        `the routed port ${port} is published: remove it from the service's ports`,
    ),
    ...kept.map(
      ({ targetPort: port }) =>
        `tasks still publish the routed port ${port} in host mode: remove it in an update of its own first`,
    ),
    ...specs.map((one) => whyIngressIsOpen(theCluster(tx)?.spec, one) ?? []),
  ];
  return [...new Set(ways.flat())];
}

/** Lists the ways that are open now. */
export function openWays(tx: ReadTx, site: Service): readonly string[] {
  return waysAround(tx, site.spec, site, isHeld(site));
}

/** A task can reach its node's edge from its address on an overlay network. */
export function taskNetworkWarnings(
  tx: ReadTx,
  what: string,
  networks: readonly string[],
): readonly string[] {
  const named = networks
    .flatMap((text) => parseCidr(text) ?? [])
    .filter(({ prefix }) => prefix > 0);
  const isNamed = ({ subnet }: { readonly subnet: string }): boolean => {
    const pool = parseCidr(subnet);
    return pool !== undefined && named.some((network) => overlap(network, pool));
  };
  const network = [...tx.all("network")].find(({ ipam }) => ipam?.pools.some(isNamed));
  if (network === undefined) return [];
  const name = shown(tx, "network", network.spec.Name);
  return [`${what} includes addresses of the network ${name}, so its tasks count too`];
}

/** A service that has a way around its rules already can still be changed, and gets a warning. */
export const checkRules: ServiceCheck = (tx, spec, stored, now) => {
  const before = stored?.spec ?? {};
  const has = (one: ServiceSpec): readonly string[] =>
    RULE_LABELS.filter((label) => labelOf(one, label) !== undefined).map(({ name }) => name);
  const removed = hasRoutes(spec) ? has(before).filter((name) => !has(spec).includes(name)) : [];
  const warnings: string[] = removed.map((name) => `this update removes the site's rule ${name}`);
  if (!hasRules(spec)) {
    if (stored !== undefined) checkOldTasks(tx, spec, stored);
    return warnings;
  }
  warnings.push(...taskNetworkWarnings(tx, ALLOW_LABEL.name, labelOf(spec, ALLOW_LABEL) ?? []));
  const added = has(spec).find((name) => !has(before).includes(name));
  const known = added === undefined ? waysAround(tx, before, stored) : [];
  const keepsPorts = added !== undefined && stored && holdAfter(stored, spec, now) !== undefined;
  for (const way of waysAround(tx, spec, stored, keepsPorts)) {
    const what = added ? "this rule" : "the site's rules";
    const problem = `visitors could get around ${what}, because ${way}`;
    if (known.includes(way)) warnings.push(problem);
    else refuse(fieldOf(added ?? has(spec)[0] ?? ""), problem, "FAILED_PRECONDITION");
  }
  const secret = usersSecretOf(tx, spec);
  const passwords = secret === undefined ? undefined : passwordsIn(tx, secret);
  if (passwords === undefined || !("problem" in passwords)) return warnings;
  if (secret !== usersSecretOf(tx, before)) refuse(fieldOf(AUTH_LABEL.name), passwords.problem);
  return [...warnings, `nobody can enter, because ${passwords.problem}`];
};

/** Refuses a spec without rules that opens a way to the old tasks, for which a rule stays in force. */
function checkOldTasks(tx: ReadTx, spec: ServiceSpec, stored: Service): void {
  const [label] = specsInForce(tx, stored).keys();
  if (label === undefined || earlierSpecs(tx, stored, spec).length === 0) return;
  const known = waysAround(tx, stored.spec, stored);
  const way = waysAround(tx, spec, stored).find((one) => !known.includes(one));
  if (way === undefined) return;
  const problem = `the old tasks keep this rule until they have ended, and visitors could get around it, because ${way}`;
  const next = "Or open the site first: remove the rule in an update of its own";
  refuse(fieldOf(label.name), `${problem}. ${next}`, "FAILED_PRECONDITION");
}

const namesOf = (services: readonly Service[]): readonly string[] =>
  services.map(({ spec }) => spec.Name ?? "").sort();

export function checkUsersSecret(tx: ReadTx, write: SecretWrite): void {
  const name = write.stored.spec.Name ?? "";
  const users = namesOf(sitesWithUsersIn(tx, name));
  if (users.length === 0) return;
  if (write.kind === "remove") refuseInUse(tx, "secret", name, users);
  const passwords = passwordsOf(write.data);
  if (!("problem" in passwords)) return;
  const use = `The secret ${name} has the users of the ${listOfServices(tx, users)}`;
  refuse("Data", `the new version ${passwords.problem}. ${use}`);
}

export function checkIngressMayOpen(tx: ReadTx, spec: SwarmSpec, stored: SwarmSpec): void {
  if (ingressAccessOf(spec) !== "open" || ingressAccessOf(stored) === "open") return;
  const names = namesOf(protectedSitesIn(tx));
  if (names.length === 0) return;
  const labels = RULE_LABELS.map(({ name }) => name).join(", ");
  const problem = `on an open ingress network, tasks could get around the rules of the ${listOfServices(tx, names)}`;
  refuse(
    "Labels.skep.ingress",
    `${problem}. Remove those first (${labels})`,
    "FAILED_PRECONDITION",
  );
}

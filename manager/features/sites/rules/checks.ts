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
import type { Harm } from "../../../../shared/node/judge.ts";
import type { Instant } from "../../../../shared/util/clock.ts";
import { refuse } from "../../../../shared/util/document.ts";
import { overlap, parseCidr } from "../../../../shared/util/ip.ts";
import { portsOf } from "../../../allocator/allocation.ts";
import type { SecretWrite, ServiceCheck } from "../../../api/feature.ts";
import { listOfServices, refuseInUse } from "../../../control/in-use.ts";
import { fieldOf } from "../../../control/respell-labels.ts";
import { ALL_SPECS, type ChangeRule, eachService } from "../../../judge/change.ts";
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
        `the routed port ${port} stays published while the update waits: first remove it in a separate update`,
    ),
    ...published.map(
      ({ targetPort: port }) =>
        `the routed port ${port} is published: remove it from the service's ports`,
    ),
    ...kept.map(
      ({ targetPort: port }) =>
        `tasks still publish the routed port ${port} in host mode: first remove it in a separate update`,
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

export const SITE_BYPASS: ChangeRule = {
  id: "site-bypass",
  verdict: "refuses",
  protects: "a site's password, allow list and rate limit",
  finds: "let visitors reach its tasks without passing an edge, as through a published port",
  instead: "first close that access in a separate update",
  check: eachService(ALL_SPECS, ({ stored, service }, { before, now }) => {
    if (service === undefined || service.spec === stored?.spec) return [];
    if (hasRules(service.spec)) return bypassesOf(before, service.spec, stored, now).added;
    return stored === undefined ? [] : waysToOldTasks(before, service.spec, stored);
  }),
};

type Bypass = Omit<Harm, "name">;

const rulesIn = (spec: ServiceSpec): readonly string[] =>
  RULE_LABELS.filter((label) => labelOf(spec, label) !== undefined).map(({ name }) => name);

/** A service that has a way around its rules already can still be changed, and gets a warning. */
function bypassesOf(
  tx: ReadTx,
  spec: ServiceSpec,
  stored: Service | undefined,
  now: Instant,
): Readonly<Record<"added" | "known", readonly Bypass[]>> {
  const before = stored?.spec ?? {};
  const newRule = rulesIn(spec).find((name) => !rulesIn(before).includes(name));
  const earlier = newRule === undefined ? waysAround(tx, before, stored) : [];
  const keepsPorts = newRule !== undefined && stored && holdAfter(stored, spec, now) !== undefined;
  const bypassOf = (way: string): Bypass => ({
    field: fieldOf(newRule ?? rulesIn(spec)[0] ?? ""),
    text: `visitors could get around ${newRule ? "this rule" : "the site's rules"}, because ${way}`,
  });
  const ways = waysAround(tx, spec, stored, keepsPorts);
  return {
    added: ways.filter((way) => !earlier.includes(way)).map(bypassOf),
    known: ways.filter((way) => earlier.includes(way)).map(bypassOf),
  };
}

export const checkRules: ServiceCheck = (tx, spec, stored, now) => {
  const before = stored?.spec ?? {};
  const removed = rulesIn(before).filter(
    (name) => hasRoutes(spec) && !rulesIn(spec).includes(name),
  );
  const warnings: string[] = removed.map((name) => `this update removes the site's rule ${name}`);
  if (!hasRules(spec)) return warnings;
  warnings.push(...taskNetworkWarnings(tx, ALLOW_LABEL.name, labelOf(spec, ALLOW_LABEL) ?? []));
  warnings.push(...bypassesOf(tx, spec, stored, now).known.map(({ text }) => text));
  const secret = usersSecretOf(tx, spec);
  const passwords = secret === undefined ? undefined : passwordsIn(tx, secret);
  if (passwords === undefined || !("problem" in passwords)) return warnings;
  if (secret !== usersSecretOf(tx, before)) refuse(fieldOf(AUTH_LABEL.name), passwords.problem);
  return [...warnings, `nobody can enter, because ${passwords.problem}`];
};

/** For a spec without rules. A rule stays in force for the old tasks. */
function waysToOldTasks(tx: ReadTx, spec: ServiceSpec, stored: Service): readonly Bypass[] {
  const [label] = specsInForce(tx, stored).keys();
  if (label === undefined || earlierSpecs(tx, stored, spec).length === 0) return [];
  const known = waysAround(tx, stored.spec, stored);
  return waysAround(tx, spec, stored)
    .filter((way) => !known.includes(way))
    .map((way) => ({
      field: fieldOf(label.name),
      text: `the old tasks keep this rule until they have ended, and visitors could get around it, because ${way}`,
      ahead: "Or open the site first: remove the rule in a separate update",
    }));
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

import { labelProblems } from "../../../../shared/domain/labels/label-problems.ts";
import { labelOf } from "../../../../shared/domain/labels/label-values.ts";
import { STICKY_LABEL } from "../../../../shared/domain/network/labels.ts";
import { hostnameOf } from "../../../../shared/domain/nodes/hostname.ts";
import type { Node, Service } from "../../../../shared/domain/objects.ts";
import type { ServiceSpec } from "../../../../shared/domain/spec.ts";
import { servedSpec } from "../../../../shared/domain/specs/served-spec.ts";
import { STRIP_LABEL, WAIT_LABEL } from "../../../../shared/features/sites/application-labels.ts";
import {
  EXCEPT_LABEL,
  EXCEPTION_LABELS,
} from "../../../../shared/features/sites/exception-labels.ts";
import type { EdgeStatus } from "../../../../shared/features/sites/http-report.ts";
import { AUTH_LABEL, RULE_LABELS } from "../../../../shared/features/sites/rule-labels.ts";
import type { TrustReport } from "../../../../shared/features/sites/trust.ts";
import { contains, overlap, parseCidr, parseIp } from "../../../../shared/util/ip.ts";
import { bareAddress } from "../../../api/json.ts";
import { theCluster } from "../../../store/the-cluster.ts";
import type { ReadTx } from "../../../store/types.ts";
import { openWays, taskNetworkWarnings } from "./checks.ts";
import { exceptionLabelsOf } from "./exceptions.ts";
import { isProtected, passwordsIn, specsInForce, usersSecretOf } from "./in-force.ts";

/** The report has fields of their own for a site's other labels. */
const OPTION_LABELS = [STICKY_LABEL, STRIP_LABEL, WAIT_LABEL];

/** Returns `RouteReport.Rules`. */
export function shownRules(tx: ReadTx, service: Service): Record<string, string> | undefined {
  const specs = specsInForce(tx, service);
  const excepting = (service.hasAuthExceptions && specs.get(AUTH_LABEL)) || {};
  const shown = [
    ...[...specs].map(([label, spec]) => ({ label, spec })),
    ...EXCEPTION_LABELS.map((label) => ({ label, spec: excepting })),
    ...OPTION_LABELS.map((label) => ({ label, spec: servedSpec(service) })),
  ].flatMap(({ label, spec }) => {
    const text = labelOf(spec, label) === undefined ? undefined : spec.Labels?.[label.name];
    return text === undefined || text === "off" ? [] : [[label.name.replace(/.*\./, ""), text]];
  });
  return shown.length === 0 ? undefined : Object.fromEntries(shown);
}

/** Says why no visitor can enter, if the site's secret is the cause. */
export function usersProblem(tx: ReadTx, service: Service): string | undefined {
  const secret = usersSecretOf(tx, specsInForce(tx, service).get(AUTH_LABEL));
  const passwords = secret === undefined ? undefined : passwordsIn(tx, secret);
  return passwords && "problem" in passwords
    ? `nobody can enter, because ${passwords.problem}`
    : undefined;
}

/** No request can cause these, but a label that was stored unchecked can. */
export function ruleWarnings(tx: ReadTx, service: Service): readonly string[] {
  const { spec } = service;
  const warnings: string[] = [...labelProblems(spec, [...RULE_LABELS, ...EXCEPTION_LABELS])].map(
    ([name, problem]) => `${name} has no effect: ${problem}`,
  );
  if (service.hasAuthExceptions) warnings.push(...exceptionWarnings(tx, spec));
  else {
    const until = "an older Skep has stored it, and it counts from the service's next update";
    warnings.push(...exceptionLabelsOf(spec).map(({ name }) => `${name} has no effect: ${until}`));
  }
  if (isProtected(tx, service)) {
    const around = openWays(tx, service);
    warnings.push(...around.map((way) => `visitors can get around its rules, because ${way}`));
  }
  return warnings.map((warning) => `${spec.Name ?? ""}: ${warning}`);
}

/** Names the edges that make no exception, and who else needs no password. */
export function exceptionWarnings(tx: ReadTx, spec: ServiceSpec): readonly string[] {
  if (exceptionLabelsOf(spec).length === 0) return [];
  const except = labelOf(spec, EXCEPT_LABEL) ?? [];
  const networks = except.flatMap((text) => parseCidr(text) ?? []);
  const proxies = trustOf(tx)?.Networks.find((text) => {
    const trusted = parseCidr(text);
    return trusted !== undefined && networks.some((network) => overlap(network, trusted));
  });
  const node = nodeIn(tx, except);
  const others = [
    ...(proxies ? [`trusted proxies of ${proxies}, so requests that name no visitor`] : []),
    ...(node ? [`the node ${hostnameOf(node)}, so its tasks`] : []),
  ];
  return [
    ...others.map((who) => `${EXCEPT_LABEL.name} includes ${who} need no password`),
    ...taskNetworkWarnings(tx, EXCEPT_LABEL.name, except),
  ];
}

/** HAProxy serves on while its skepd is stopped or cut off. */
export function silentEdgeWarnings(edges: readonly EdgeStatus[]): readonly string[] {
  const names = edges.filter(({ State }) => State === "unknown").map(({ Node }) => Node);
  if (names.length === 0) return [];
  const effect = "An edge without the managers keeps serving with its earlier rules and passwords";
  return [`no report from the edge${names.length > 1 ? "s" : ""} ${names.join(", ")}. ${effect}`];
}

export function trustOf(tx: ReadTx): TrustReport | undefined {
  const trust = theCluster(tx)?.httpTrust;
  return (
    trust && { Networks: trust.networks, Header: trust.header, ProxyProtocol: trust.proxyProtocol }
  );
}

/** A task's connections leave its machine with that machine's address. */
function nodeIn(tx: ReadTx, list: readonly string[]): Node | undefined {
  const networks = list.flatMap((text) => parseCidr(text) ?? []);
  return [...tx.all("node")].find(({ status }) => {
    const address = parseIp(bareAddress(status.addr));
    return address !== undefined && networks.some((network) => contains(network, address));
  });
}

export function trustedNodeWarnings(tx: ReadTx): readonly string[] {
  const node = nodeIn(tx, trustOf(tx)?.Networks ?? []);
  if (node === undefined) return taskNetworkWarnings(tx, "this list", trustOf(tx)?.Networks ?? []);
  const claim = "so its tasks can claim any visitor's address. Name only the proxies, if you can";
  return [`these networks include the node ${hostnameOf(node)}, ${claim}`];
}

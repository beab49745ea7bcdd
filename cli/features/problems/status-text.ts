/** Words a cluster's status: the verdict, then the problems or a summary. */
import { STACK_LABEL } from "../../../shared/domain/service-labels.ts";
import { SEVERITIES } from "../../../shared/features/problems/problem.ts";
import { plainLine } from "../../../shared/util/plain-text.ts";
import type { ApiNode, ApiService } from "../../commands/api-types.ts";
import {
  labelled,
  painted,
  problemLines,
  SEVERITY_COLOURS,
  type Style,
  wrapped,
} from "./problem-text.ts";
import { type ClusterStatus, isUndecided } from "./read-driver.ts";

export function statusLines(status: ClusterStatus, style: Style): readonly string[] {
  const { list, summary, leader } = status;
  const facts =
    summary === undefined
      ? []
      : [
          ...labelled("Nodes", wrapped(nodesText(summary.nodes), style)),
          ...labelled("Managers", wrapped(managersText(summary.nodes, leader), style)),
          ...labelled("Services", wrapped(servicesText(summary.services), style)),
        ];
  const problems = list.problems.flatMap((one) => ["", ...problemLines(one, list.atMs, style)]);
  const isDoubtful = list.settling === true && !isUndecided(list);
  const doubt = isDoubtful
    ? ["After a start or an election, the list may be some seconds old."]
    : [];
  return [verdictLine(status, style), ...doubt, ...facts, ...problems];
}

export function verdictLine({ list, summary }: ClusterStatus, style: Style): string {
  const { cluster, problems } = list;
  const name = `cluster ${plainLine(cluster)}`;
  if (isUndecided(list)) return `? No verdict yet in ${name}, after a start or an election.`;
  if (summary?.nodes.some(isSilent) === true) {
    return `? No problem so far in ${name}, but a node is not answering.`;
  }
  const counts = SEVERITIES.map((severity) => ({
    severity,
    count: problems.filter((problem) => problem.severity === severity).length,
  })).filter(({ count }) => count > 0);
  const [worst] = counts;
  if (worst === undefined) return painted(style, "green", `✔ All is well in ${name}.`);
  const parts = counts.map(({ severity, count }) =>
    counted(count, severity === "critical" ? "critical problem" : "warning"),
  );
  const mark = worst.severity === "critical" ? "✘" : "!";
  const verdict = `${mark} ${parts.join(" and ")} in ${name}.`;
  return painted(style, SEVERITY_COLOURS[worst.severity], verdict);
}

/** The list waits some seconds before it calls such a node a problem. */
function isSilent({ Spec, Status, ManagerStatus }: ApiNode): boolean {
  const isExpected = Spec.Availability === "drain" || Status.State === "down";
  return !isExpected && (Status.State !== "ready" || ManagerStatus?.Reachability === "unreachable");
}

/** A drained node may be down without being a problem. */
function nodesText(nodes: readonly ApiNode[]): string {
  const count = (is: (node: ApiNode) => boolean): number => nodes.filter(is).length;
  const drained = count(({ Spec }) => Spec.Availability === "drain");
  const paused = count(({ Spec }) => Spec.Availability === "pause");
  return [
    `${count(({ Status }) => Status.State === "ready")} of ${nodes.length} ready`,
    ...(drained > 0 ? [`${drained} drained`] : []),
    ...(paused > 0 ? [`${paused} paused`] : []),
  ].join(", ");
}

function managersText(nodes: readonly ApiNode[], leader: string | undefined): string {
  const managers = nodes.flatMap(({ ManagerStatus }) => ManagerStatus ?? []);
  const reachable = managers.filter(({ Reachability }) => Reachability === "reachable");
  const leads = leader === undefined ? "" : `, ${leader} leads`;
  return `${reachable.length} of ${managers.length} reachable${leads}`;
}

function servicesText(services: readonly ApiService[]): string {
  if (services.length === 0) return "none. `skep up` runs a Compose file.";
  const stacks = new Set(services.flatMap(({ Spec }) => Spec.Labels?.[STACK_LABEL] ?? []));
  const isJob = ({ Spec: { Mode } }: ApiService): boolean =>
    (Mode?.ReplicatedJob ?? Mode?.GlobalJob) !== undefined;
  const counts = services.filter((one) => !isJob(one)).flatMap((one) => one.ServiceStatus ?? []);
  // An update that starts new tasks first runs more than it wants.
  const running = counts.reduce(
    (sum, one) => sum + Math.min(one.RunningTasks, one.DesiredTasks),
    0,
  );
  const wanted = counts.reduce((sum, one) => sum + one.DesiredTasks, 0);
  const updating = services.filter(({ UpdateStatus }) =>
    ["updating", "rollback_started"].includes(UpdateStatus?.State ?? ""),
  );
  return [
    `${services.length}${stacks.size === 0 ? "" : ` (${counted(stacks.size, "stack")})`}`,
    ...(wanted > 0 ? [`${running} of ${counted(wanted, "replica")} running`] : []),
    ...(updating.length > 0 ? [`${counted(updating.length, "update")} under way`] : []),
  ].join(", ");
}

function counted(count: number, noun: string): string {
  return `${count} ${noun}${count === 1 ? "" : "s"}`;
}

/** Words a cluster's status: the headline, the services that are not well, and the problems or a summary. */

import type { ApiNode, ApiService } from "../../../shared/domain/api/api-types.ts";
import { STACK_LABEL } from "../../../shared/domain/labels/service-labels.ts";
import { fewOf, noticesOf } from "../../../shared/domain/verdict/notices.ts";
import {
  type ProblemList,
  QUORUM_LOST,
  SEVERITIES,
} from "../../../shared/domain/verdict/problem.ts";
import {
  describeVerdict,
  headlineOf,
  isSilent,
  isUnexplained,
  SERVICE_STATES,
  type Verdict,
} from "../../../shared/domain/verdict/verdict.ts";
import { COST_KINDS, type LossReport } from "../../../shared/features/plan/loss.ts";
import { plainLine } from "../../../shared/util/plain-text.ts";
import { isJob } from "../../api/api-verdict.ts";
import { capital } from "../../base/output.ts";
import {
  labelled,
  painted,
  problemLines,
  SEVERITY_COLOURS,
  type Style,
  wrapped,
} from "../../waiting/problem-text.ts";
import { type ClusterStatus, isUndecided } from "./read-driver.ts";

export function statusLines(status: ClusterStatus, style: Style): readonly string[] {
  const { list, summary, leader } = status;
  const facts =
    summary === undefined
      ? []
      : [
          ...labelled("Nodes", wrapped(nodesText(summary.nodes), style)),
          ...labelled("Managers", wrapped(managersText(summary.nodes, leader), style)),
          ...labelled("Services", wrapped(servicesText(summary.services, list), style)),
        ];
  const problems = list.problems.flatMap((one) => ["", ...problemLines(one, list.atMs, style)]);
  const isDoubtful = list.settling === true && !isUndecided(list);
  const doubt = isDoubtful
    ? ["After a start or an election, the list may be some seconds old."]
    : [];
  const open = serviceLines(unexplained(list), style);
  const resting = style.isBrief === true || isLeaderless(list) ? [] : restingLines(list, style);
  const below = [...facts, ...resting, ...noticeLines(list, style)];
  return [
    verdictLine(status, style),
    ...doubt,
    ...open,
    ...problems,
    ...(problems.length > 0 && below.length > 0 ? [""] : []),
    ...below,
  ];
}

/** Returns the services that are not as they should be, and that no problem explains. */
export function unexplained(list: ProblemList): readonly Verdict[] {
  return isLeaderless(list) ? [] : (list.services ?? []).filter(isUnexplained);
}

/** The verdicts are as old as the last write then. */
function isLeaderless({ problems }: ProblemList): boolean {
  return problems.some(({ id }) => id.startsWith(QUORUM_LOST));
}

/** The worst come first. */
export function serviceLines(verdicts: readonly Verdict[], style: Style): readonly string[] {
  const rank = ({ state }: Verdict): number => SERVICE_STATES.indexOf(state);
  const sorted = verdicts.toSorted((a, b) => rank(a) - rank(b));
  return fewOf(sorted.map(describeVerdict)).flatMap((text) =>
    wrapped(text, style).map((line, at) => `${at === 0 ? "  " : "    "}${line}`),
  );
}

function restingLines({ services = [] }: ProblemList, style: Style): readonly string[] {
  const namesOf = (state: Verdict["state"]): readonly string[] => {
    const names = services.filter((one) => one.isOk && one.state === state).map(({ name }) => name);
    return wrapped(fewOf(names).join(", "), style);
  };
  return [
    ...labelled("Ended", namesOf("ended")),
    ...labelled("Stopped", namesOf("stopped")),
    ...labelled("Asleep", namesOf("asleep")),
  ];
}

function noticeLines(list: ProblemList, style: Style): readonly string[] {
  const isShort = style.isBrief === true || isUndecided(list);
  const shown = noticesOf(list).filter(({ title }) => !isShort || title !== undefined);
  return [...Map.groupBy(shown, ({ label }) => label)].flatMap(([label, alike]) =>
    fewOf(alike.map(({ text }) => text)).flatMap((text) => labelled(label, wrapped(text, style))),
  );
}

export function lossLines({ headline, costs }: LossReport, style: Style): readonly string[] {
  const parts = COST_KINDS.flatMap((kind) => {
    const texts = costs.filter((cost) => cost.kind === kind).map(({ text }) => text);
    const shown = kind === "replaced" ? fewOf(texts) : texts;
    const lines = shown.flatMap((text) => wrapped(text, style));
    return labelled(capital(kind), lines);
  });
  return [painted(style, "bold", `${capital(plainLine(headline))}.`), ...parts];
}

export function verdictLine({ list, summary }: ClusterStatus, style: Style): string {
  const { cluster, stacks, problems } = list;
  const part = stacks?.length ? `${plainLine(stacks.join(", "))} of ` : "";
  const name = `${part}cluster ${plainLine(cluster)}`;
  if (isUndecided(list)) return `? No verdict yet in ${name}, after a start or an election.`;
  const counts = SEVERITIES.map((severity) => ({
    severity,
    count: problems.filter((problem) => problem.severity === severity).length,
  })).filter(({ count }) => count > 0);
  const [worst] = counts;
  if (worst === undefined) {
    if (stacks?.length === 0) return `? No stack of ${name} was handed over to this login yet.`;
    return calmLine(name, list, summary?.nodes.some(isSilentNode) === true, style);
  }
  const parts = counts.map(({ severity, count }) =>
    counted(count, severity === "critical" ? "critical problem" : "warning"),
  );
  const mark = worst.severity === "critical" ? "✘" : "!";
  const verdict = `${mark} ${parts.join(" and ")} in ${name}.`;
  return painted(style, SEVERITY_COLOURS[worst.severity], verdict);
}

/** For a cluster without problems. */
function calmLine(name: string, list: ProblemList, hasSilentNode: boolean, style: Style): string {
  const { kind, text } = headlineOf(list.services ?? []);
  if (hasSilentNode) {
    const more = kind === "ok" ? "" : `, and ${text}`;
    return `? No problem so far in ${name}, but a node is not answering${more}.`;
  }
  if (kind === "unsure") return `? No problem so far in ${name}, but ${text}.`;
  if (kind === "busy") return painted(style, "cyan", `… ${text} in ${name}.`);
  const { title, command } = noticesOf(list).find((notice) => notice.title) ?? {};
  if (title === undefined) return painted(style, "green", `✔ ${text} in ${name}.`);
  const advice =
    command === undefined ? "" : ` Run ${(style.advise ?? String)(plainLine(command))}.`;
  return painted(style, "yellow", `! ${plainLine(title)} in ${name}.${advice}`);
}

function isSilentNode({ Spec, Status, ManagerStatus }: ApiNode): boolean {
  const reachability = ManagerStatus?.Reachability;
  const [{ State: state, SkepReason: reason }, { Role: role, Availability }] = [Status, Spec];
  return isSilent({ state, reason, role, availability: Availability, reachability });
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

function servicesText(services: readonly ApiService[], list: ProblemList): string {
  const { services: verdicts = [] } = list;
  if (verdicts.length === 0) return "none. `skep up` runs a Compose file.";
  const stacks = new Set(services.flatMap(({ Spec }) => Spec.Labels?.[STACK_LABEL] ?? []));
  const jobs = new Set(services.filter(({ Spec }) => isJob(Spec)).map(({ ID }) => ID));
  const counts = verdicts.filter(({ id }) => !jobs.has(id));
  const running = counts.reduce((sum, { ready }) => sum + ready, 0);
  // A command that has ended, or that waits for its next run, lacks no replica.
  const wanted = counts.reduce((sum, one) => sum + (one.isOk ? one.ready : one.wanted), 0);
  const updating = verdicts.filter(({ state }) => state === "updating");
  return [
    `${verdicts.length}${stacks.size === 0 ? "" : ` (${counted(stacks.size, "stack")})`}`,
    ...(wanted > 0 ? [`${running} of ${counted(wanted, "replica")} running`] : []),
    ...(updating.length > 0 ? [`${counted(updating.length, "update")} under way`] : []),
  ].join(", ");
}

function counted(count: number, noun: string): string {
  return `${count} ${noun}${count === 1 ? "" : "s"}`;
}

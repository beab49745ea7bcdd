/** Sums the cluster up for the overview: its stacks with their health, and its totals. */

import type { Problem } from "../../../shared/domain/verdict/problem.ts";
import { SERVICE_STATES } from "../../../shared/domain/verdict/verdict.ts";
import type { LiveNode, LiveTask, TimelineEvent } from "../../../shared/features/live/protocol.ts";
import { compareNames } from "../../../shared/util/compare-names.ts";
import { type NodeState, nodeState } from "../../node-state.ts";
import { type ServiceRow, type Tone, worstTone } from "../../service-state.ts";
import { markOf } from "../../task-marks.ts";
import { byTrouble, isTrouble } from "../trouble-first.ts";

export interface StackRow {
  /** "" for the services that belong to no stack. */
  readonly name: string;
  /** The worst come first. */
  readonly services: readonly ServiceRow[];
  readonly word: string;
  readonly tone: Tone;
}

export interface NodeRow extends NodeState {
  readonly node: LiveNode;
  /** The number of tasks that run on it. */
  readonly tasks: number;
}

export interface Summary {
  /** In both lists, those in trouble come first. */
  readonly stacks: readonly StackRow[];
  readonly nodes: readonly NodeRow[];
  readonly services: readonly ServiceRow[];
}

export interface ClusterView {
  readonly nodes: readonly LiveNode[];
  readonly services: readonly ServiceRow[];
  readonly tasks: readonly LiveTask[];
  readonly problems: readonly Problem[];
}

function worstFirst<T extends { readonly tone: Tone }>(rows: T[], nameOf: (row: T) => string): T[] {
  return rows.sort((a, b) => byTrouble(a, b) || compareNames(nameOf(a), nameOf(b)));
}

export function summaryOf({ nodes, services, tasks, problems }: ClusterView): Summary {
  const rows = worstFirst([...services], ({ service }) => service.name);
  const stacks = [...Map.groupBy(rows, ({ service }) => service.stack ?? "")].map(stackRow);
  const running = Map.groupBy(
    tasks.filter((task) => markOf(task) === "running"),
    ({ node }) => node,
  );
  const nodeRows = nodes.map((node) => ({
    node,
    tasks: running.get(node.id)?.length ?? 0,
    ...nodeState(node, problems),
  }));
  return {
    services: rows,
    // The services without a stack come last.
    stacks: worstFirst(stacks, ({ name }) => name).sort(
      (a, b) => byTrouble(a, b) || Number(a.name === "") - Number(b.name === ""),
    ),
    nodes: worstFirst(nodeRows, ({ node }) => node.name),
  };
}

/** A stack is as well as its worst service. It says "Down" if all services are, else "1 down". */
function stackRow([name, services]: readonly [string, readonly ServiceRow[]]): StackRow {
  const tone = worstTone(services.map((one) => one.tone));
  return { name, services, tone, word: stackWord(services, tone) };
}

function stackWord(services: readonly ServiceRow[], tone: Tone): string {
  const toned = services.filter((one) => one.tone === tone);
  const rank = ({ verdict }: ServiceRow): number => SERVICE_STATES.indexOf(verdict.state);
  const [worst] = toned.filter(({ verdict }) => !verdict.isOk).sort((a, b) => rank(a) - rank(b));
  if (worst === undefined) {
    if (isTrouble({ tone })) return `${toned.length} affected`;
    return (toned.find(({ verdict }) => verdict.state === "well") ?? toned[0])?.word ?? "";
  }
  const alike = services.filter(({ word, verdict }) => word === worst.word && !verdict.isOk).length;
  if (alike === services.length || tone === "busy") return worst.word;
  return `${alike} ${worst.verdict.state}`;
}

/**
 * Returns the last deploy of each service, the newest first. The event that brought a new spec says
 * more than those that follow it, such as "finished its update".
 *
 * @param events the oldest first
 */
export function latestDeploys(events: readonly TimelineEvent[]): readonly TimelineEvent[] {
  const latest = new Map<string | undefined, TimelineEvent>();
  for (const event of events) {
    if (event.kind !== "deploy") continue;
    const isMinor = event.deploy === undefined && !event.id.startsWith("removed-");
    if (!isMinor || latest.get(event.service)?.deploy === undefined)
      latest.set(event.service, event);
  }
  return [...latest.values()].sort((a, b) => b.atMs - a.atMs);
}

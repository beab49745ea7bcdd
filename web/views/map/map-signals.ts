/** The signals that the map derives from the cluster. Each is recomputed as seldom as possible. */
import { computed, type ReadonlySignal, type Signal, signal } from "@preact/signals";
import { isTerminal } from "../../../shared/domain/task-state.ts";
import type { LiveNode, LiveTask } from "../../../shared/features/live/protocol.ts";
import type { Instant } from "../../../shared/util/clock.ts";
import { compareNames } from "../../../shared/util/compare-names.ts";
import { formatDuration } from "../../../shared/util/duration.ts";
import { nodes, services, shownAt, taskName, tasks } from "../../cluster.ts";
import { type NodeProblem, nodeState } from "../../node-state.ts";
import { problems } from "../../problems.ts";
import { type Mark, markOf } from "../../task-marks.ts";
import { isOfNodes } from "../../verdict.ts";
import { MapFilter } from "./filter.ts";
import { countMarks, crashingAmong, isOnMap, replacedAmong } from "./on-map.ts";

export const filter: Signal<MapFilter> = signal(new MapFilter(""));

/** A string, so that the nodes are drawn again only when the set of crashing tasks changes. */
const crashingIds: ReadonlySignal<IdList> = computed(() =>
  problems.value
    .filter(({ kind }) => kind === "crash-loop")
    .flatMap(({ services, startedMs }) =>
      services.flatMap(({ id }) => crashingAmong(tasks.with("service", id), startedMs)),
    )
    .join(" "),
);
const crashing: ReadonlySignal<ReadonlySet<string>> = computed(
  () => new Set(idsIn(crashingIds.value)),
);

export function isCrashing(id: string): boolean {
  return crashing.value.has(id);
}

export function markOnMap(task: LiveTask): Mark {
  return isCrashing(task.id) ? "failed" : markOf(task);
}

/** Returns a text like "running for 3 h" or "failed 2 min ago". */
export function wordOnMap(task: LiveTask): string {
  const { id, state, unhealthy, outOfTouch, sinceMs } = task;
  if (outOfTouch) return "out of touch";
  const age = formatDuration(shownAt.value - sinceMs);
  if (isTerminal(state)) return `${state} ${age} ago`;
  if (isCrashing(id))
    return `crashing, restarted ${formatDuration(shownAt.value - task.createdMs)} ago`;
  return unhealthy ? "unhealthy" : `${state} for ${age}`;
}

/** The counts change only with `shownAt`, once a second, because flickering is unreadable. */
export const counts: ReadonlySignal<Readonly<Record<Mark, number>>> = computed(() =>
  countMarks(tasks.peekAll(), crashing.value, shownAt.value),
);

/** Holds ids separated by spaces. Equal lists are equal strings, so they cause no redraw. */
export type IdList = string;

export function idsIn(list: IdList): readonly string[] {
  return list === "" ? [] : list.split(" ");
}

export const stacks: ReadonlySignal<readonly string[]> = computed(() =>
  [...new Set(services.all.value.flatMap(({ stack }) => stack ?? []))].sort(compareNames),
);

const COARSE_MS = 10_000;
const coarseNow: ReadonlySignal<Instant> = computed(
  () => Math.floor(shownAt.value / COARSE_MS) * COARSE_MS,
);

/** With few nodes, the cards have room for task names. With many, they show only marks. */
export type Density = "roomy" | "normal" | "dense";

export const density: ReadonlySignal<Density> = computed(() => {
  const count = nodes.ids.value.length;
  if (count <= 12) return "roomy";
  return count <= 150 ? "normal" : "dense";
});

/** A string, so that new log lines in a problem's evidence do not redraw a thousand nodes. */
const nodeProblemsKey = computed(() =>
  JSON.stringify(
    problems.value
      .filter(isOfNodes)
      .map(({ kind, severity, nodes }) => ({ kind, severity, nodes })),
  ),
);
export const nodeProblems: ReadonlySignal<readonly NodeProblem[]> = computed(
  () => JSON.parse(nodeProblemsKey.value) as NodeProblem[],
);

/** Orders the nodes by name. On a dense map, the nodes with problems come first. */
export const nodeOrder: ReadonlySignal<IdList> = computed(() => {
  const sorted = [...nodes.all.value].sort((a, b) => compareNames(a.name, b.name));
  if (density.value !== "dense") return listOf(sorted);
  const troubled = troubledNodes.value;
  const isFirst = (node: LiveNode): boolean =>
    nodeState(node, nodeProblems.value).isSilent || troubled.has(node.id);
  return listOf([...sorted.filter(isFirst), ...sorted.filter((node) => !isFirst(node))]);
});

/**
 * The nodes with failed tasks. The set is recomputed only every 10 s, because nodes that keep
 * changing places are hard to point at.
 */
const troubledNodes: ReadonlySignal<ReadonlySet<string>> = computed(() => {
  const now = coarseNow.value;
  const isRed = (task: LiveTask): boolean =>
    crashing.peek().has(task.id) ||
    (markOf(task) === "failed" && isOnMap(task, now) && !replaced.peek().has(task.id));
  const failed = tasks.peekAll().filter(isRed);
  return new Set(failed.map(({ node }) => node));
});

const replacedIds: ReadonlySignal<IdList> = computed(() => {
  shownAt.value; // Once a second is enough.
  return [...replacedAmong(tasks.peekAll())].join(" ");
});
const replaced: ReadonlySignal<ReadonlySet<string>> = computed(
  () => new Set(idsIn(replacedIds.value)),
);

/** Returns a node's tasks that have not ended, and its recent failures that nothing has replaced. */
export function tasksOn(node: string): readonly LiveTask[] {
  return tasks
    .with("node", node)
    .filter(
      (task) =>
        isOnMap(task, coarseNow.value) && !(isTerminal(task.state) && replaced.value.has(task.id)),
    );
}

/** Returns the tasks that the map shows on a node. For "", returns those that have no node yet. */
export function shownTasks(node: string): IdList {
  const place = nodes.get(node);
  const shown = tasksOn(node).filter((task) => {
    if (filter.value.isEmpty) return true;
    const subject = {
      task,
      name: taskName(task),
      service: services.get(task.service),
      isCrashing: isCrashing(task.id),
    };
    return filter.value.matchesTask(subject, place);
  });
  return listOf(inOrder(shown));
}

/** Sorts tasks by name, so that a replacement appears where the task that it replaces was. */
export function inOrder(some: readonly LiveTask[]): readonly LiveTask[] {
  return some
    .map((task) => ({ task, name: taskName(task) }))
    .sort((a, b) => compareNames(a.name, b.name) || a.task.createdMs - b.task.createdMs)
    .map(({ task }) => task);
}

function listOf(objects: readonly { readonly id: string }[]): IdList {
  return objects.map(({ id }) => id).join(" ");
}

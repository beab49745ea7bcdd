/** Counts a service's replicas by slot, and says of each one that is not ready what it does instead. */

import { nodeMeets } from "../specs/constraint.ts";
import { awaitsMove, isHandover, isPredicate, isPull } from "../task-reasons/reason.ts";
import { isTerminal } from "../task-state.ts";
import type { NodeFacts, ServiceFacts, TaskFacts } from "./facts.ts";
import { describeEnd, describeWait } from "./task-words.ts";

/**
 * From the worst to the most harmless:
 *
 * - `abandoned`: its last task has failed or was stopped, and no other follows.
 * - `ended`: a server has exited with 0, and no other task follows.
 * - `blocked`: its task can't go on, or its node is down.
 * - `failed`: its last task has failed, and another one is on its way.
 * - `starting`: its task is on its way, or has yet to pass its traffic check.
 * - `resting`: a periodic command waits for its next run.
 * - `done`: a command has exited with 0.
 */
export const GAP_KINDS = [
  "abandoned",
  "ended",
  "blocked",
  "failed",
  "starting",
  "resting",
  "done",
] as const;
export type GapKind = (typeof GAP_KINDS)[number];

/** A slot without a ready task, or a task that is to take over from a ready one. */
export interface Gap {
  readonly kind: GapKind;
  /** Its number, or its node for a global service. */
  readonly slot: string;
  /** The task that should run next, or else the last one. */
  readonly task: TaskFacts;
  /** The slot's task that still stops, or that has failed just before. */
  readonly before?: TaskFacts | undefined;
  /** The slot's task that served when its node went down, and that nobody has given up. */
  readonly away?: TaskFacts | undefined;
}

export interface Replicas {
  readonly wanted: number;
  /** Counts slots, so a task beside its successor does not stand in for another replica. */
  readonly ready: number;
  /** The slots that are `done` or `resting`. */
  readonly idle: readonly Gap[];
  /** The other slots that have tasks, the worst first. */
  readonly gaps: readonly Gap[];
  /** The tasks that start beside ready ones. */
  readonly incoming: readonly Gap[];
}

export type NodeOf = (id: string) => NodeFacts | undefined;

/** False for a task that its node is about to stop. */
export function runsWell({ state, unhealthy, reason }: TaskFacts): boolean {
  return state === "running" && !unhealthy && reason?.kind !== "node-shutdown";
}

/** What one slot adds to its service's count. It has a gap only if it is not ready. */
export interface SlotCount {
  readonly isReady: boolean;
  readonly gap?: Gap | undefined;
  readonly incoming?: Gap | undefined;
}

/** @param tasks the service's own, in any order */
export function replicasOf(
  service: ServiceFacts,
  tasks: readonly TaskFacts[],
  nodeOf: NodeOf,
): Replicas {
  const isPerNode = service.mode.startsWith("global");
  const slots = Map.groupBy(tasks, (task) => (isPerNode ? task.node : String(task.slot)));
  // Where one task should serve, the others are ready while one does and they could take over.
  const up = service.serve === "one" && tasks.filter((task) => isUp(task, nodeOf));
  const mustPass = up ? up.every(fails) : service.serve === "all";
  const counts = [...slots].map(([slot, own]) => countSlot(service, slot, own, nodeOf, mustPass));
  return sumSlots(service, counts);
}

/** @param mustPass a task that fails its traffic check is not ready */
export function countSlot(
  service: ServiceFacts,
  slot: string,
  tasks: readonly TaskFacts[],
  nodeOf: NodeOf,
  mustPass: boolean,
): SlotCount {
  const own = tasks.filter(isKept).sort(byAge);
  const isAway = (task: TaskFacts): boolean => isOnDownNode(task, nodeOf);
  const isOut = (task: TaskFacts): boolean => fails(task) && (mustPass || !!task.check?.isUnfit);
  if (!own.some((task) => isUp(task, nodeOf) && !isOut(task))) {
    const away = own.find((task) => isWanted(task) && runsWell(task) && !fails(task));
    const gap = own.length > 0 && { ...gapOf(service, slot, own, isAway), ...(away && { away }) };
    return { isReady: false, gap: gap && isOwed(service, gap, nodeOf(slot)) ? gap : undefined };
  }
  const task = own.findLast(
    (one) => isWanted(one) && (!hasArrived(one) || isOut(one)) && !isAway(one),
  );
  return { isReady: true, incoming: task && { kind: waitOf(service, task), slot, task } };
}

/** @param ready how many more slots are ready, and have nothing else to tell */
export function sumSlots(service: ServiceFacts, counts: Iterable<SlotCount>, ready = 0): Replicas {
  const [gaps, idle, incoming]: [Gap[], Gap[], Gap[]] = [[], [], []];
  for (const count of counts) {
    const { gap } = count;
    if (count.isReady) ready += 1;
    if (gap) (gap.kind === "done" || gap.kind === "resting" ? idle : gaps).push(gap);
    if (count.incoming) incoming.push(count.incoming);
  }
  const rank = ({ kind }: Gap): number => GAP_KINDS.indexOf(kind);
  const worstFirst = (a: Gap, b: Gap): number => rank(a) - rank(b) || byAge(a.task, b.task);
  for (const some of [gaps, idle, incoming]) some.sort(worstFirst);
  const wanted = wantedOf(service, ready + gaps.length + idle.length);
  return { wanted, ready: Math.min(ready, wanted), idle, gaps, incoming };
}

function isOnDownNode({ node }: TaskFacts, nodeOf: NodeOf): boolean {
  return node !== "" && (nodeOf(node)?.state ?? "down") === "down";
}

function isUp(task: TaskFacts, nodeOf: NodeOf): boolean {
  return isWanted(task) && runsWell(task) && !isOnDownNode(task, nodeOf);
}

function wantedOf({ mode, role, replicas = 0, update }: ServiceFacts, slots: number): number {
  if (role === "elsewhere" || role === "stopped" || update?.reason?.kind === "ran-before") return 0;
  if (role === "scheduled") return slots;
  return mode.startsWith("global") ? Math.max(replicas, slots) : replicas;
}

/** Counts the nodes that should have a task of a global service, also before its task is made. */
export function countOwedNodes(
  { mode, constraints }: ServiceFacts,
  tasks: readonly TaskFacts[],
  nodeIds: readonly string[],
  nodeOf: NodeOf,
): number {
  // A global job does not run on a node that comes after its start.
  const placed = mode === "global-job" ? tasks.filter(isKept).map(({ node }) => node) : [];
  const takesPart = (id: string): boolean => {
    const { availability, state, traits } = nodeOf(id) ?? {};
    if (availability !== "active" || state === "down") return false;
    return traits !== undefined && nodeMeets(constraints, traits);
  };
  const owed = (placed.length > 0 ? placed : nodeIds).filter(takesPart);
  // A task on a paused node does not stand in for one that another node lacks.
  return new Set([...owed, ...tasks.filter(isWanted).map(({ node }) => node)]).size;
}

/** False for a slot whose tasks are only history. */
function isOwed(service: ServiceFacts, { task }: Gap, node: NodeFacts | undefined): boolean {
  const { mode, role, constraints } = service;
  if (role === "scheduled") return isWanted(task) && !isTerminal(task.state);
  if (!mode.startsWith("global") || isWanted(task)) return true;
  // The managers stop a global service's task where its node does not take part any more.
  const hasEndedByItself = task.state === "complete" || hasFailed(task);
  if (!hasEndedByItself || node?.availability !== "active" || node.state === "down") return false;
  return mode !== "global" || node.traits === undefined || nodeMeets(constraints, node.traits);
}

function gapOf(
  service: ServiceFacts,
  slot: string,
  tasks: readonly TaskFacts[],
  isAway: (task: TaskFacts) => boolean,
): Gap {
  const { role, update, heldBy } = service;
  const wanted = tasks.filter(isWanted);
  const task =
    wanted.findLast((one) => !isAway(one)) ?? wanted.at(-1) ?? (tasks.at(-1) as TaskFacts);
  const gap = (kind: GapKind, before?: TaskFacts): Gap => ({ kind, slot, task, before });
  if (task.state === "complete" && (role === "command" || role === "one-off")) return gap("done");
  if (!isWanted(task)) {
    // The managers write the end of a task and its replacement together, unless an update follows.
    const isUpdating = update?.state === "updating" || update?.state === "rollback_started";
    if (isUpdating || heldBy !== undefined) return gap("starting");
    return gap(task.state === "complete" ? "ended" : "abandoned");
  }
  if (task.state === "complete" && role === "periodic") return gap("resting");
  if (isTerminal(task.state) || (task.state === "running" && !runsWell(task))) return gap("failed");
  if (isAway(task)) return gap("blocked");
  if (fails(task)) return gap("starting");
  // The completed task of a schedule's earlier run stays wanted.
  const isOver = (one: TaskFacts): boolean => !isWanted(one) || one.state === "complete";
  const earlier = tasks.filter((one) => isOver(one) && wasPlaced(one) && !isAway(one));
  // The task that stops may hold what its successor lacks.
  const stopping = earlier.find(({ state }) => !isTerminal(state));
  if (stopping !== undefined) return gap("starting", stopping);
  const before = earlier.at(-1);
  const kind = waitOf(service, task);
  if (kind === "blocked" || before === undefined) return gap(kind);
  if (before.state === "complete" && role === "periodic")
    return gap(task.desired === "ready" ? "resting" : "starting");
  const isRetry = before.version === task.version && before.state !== "shutdown";
  return isRetry && !isWanted(before) ? gap("failed", before) : gap(kind);
}

function waitOf({ waitsFor, heldBy }: ServiceFacts, task: TaskFacts): GapKind {
  const { state } = task;
  if (isTerminal(state)) return "failed";
  const isAwaiting = (waitsFor ?? heldBy) !== undefined && state === "pending";
  const { reason } = task;
  // These waits of a task that has not started end without a person.
  const passes = reason === undefined || isPull(reason) || isHandover(reason) || awaitsMove(reason);
  const isInTurn = state === "ready" && reason?.kind === "services";
  return passes || isAwaiting || isInTurn || state === "starting" ? "starting" : "blocked";
}

/** Like "its task waits for a node". */
export function describeGap({ kind, task, before, away }: Gap, nodeOf: NodeOf): string {
  if (isUnseen({ away }, nodeOf))
    return `skepd on ${nodeOf(away?.node ?? "")?.name} does not answer, and its task may still run`;
  const node = nodeOf(task.node);
  const hostname = node?.name ?? task.node;
  if (kind === "abandoned" || kind === "ended")
    return `its task ${describeEnd(task)}, and is not restarted`;
  if (task.state === "running" && task.reason?.kind === "node-shutdown")
    return `its task stops, because ${hostname} shuts down`;
  if (task.unhealthy) return `its task fails its health check on ${hostname}`;
  if (isTerminal(task.state)) {
    const pause = node?.availability === "pause" ? `, and its node ${hostname} is paused` : "";
    return `its task ${describeEnd(task)}${pause}`;
  }
  if (task.node !== "" && (node?.state ?? "down") === "down") return `its node ${hostname} is down`;
  if (fails(task) && task.check?.isUnfit)
    return `its task on ${hostname} neither serves (${task.check.detail}) nor passes its standby check`;
  if (fails(task)) return `its task fails its traffic check on ${hostname} (${task.check?.detail})`;
  if (task.state === "ready" && task.reason?.kind === "services") return `its task ${task.message}`;
  if (kind === "failed" && before !== undefined)
    return `its task ${describeEnd(before)}, and starts again`;
  if (before !== undefined && task.desired === "ready" && !isPull(task.reason))
    return `its last task still stops on ${nodeOf(before.node)?.name ?? before.node}`;
  const text = describeWait(task, hostname);
  return task.message === undefined || isPredicate(task.reason) ? `its task ${text}` : text;
}

function fails({ state, check }: TaskFacts): boolean {
  return state === "running" && check?.passes === false;
}

/** True if the slot's task may still serve, because the machine of its node answers. */
export function isUnseen({ away }: Pick<Gap, "away">, nodeOf: NodeOf): boolean {
  return away !== undefined && nodeOf(away.node)?.isAnswering === true;
}

/** True if the slot's task is healthy, and only its traffic check fails. */
export function isHeldByCheck({ kind, task }: Gap): boolean {
  return kind === "starting" && fails(task);
}

/** A task that is being removed says nothing of its service. */
function isKept({ desired }: TaskFacts): boolean {
  return desired !== "remove";
}

function isWanted({ desired }: TaskFacts): boolean {
  return desired !== "shutdown" && desired !== "remove";
}

/** A task that is given up before it has a place never reaches a final state. */
function wasPlaced({ state }: TaskFacts): boolean {
  return state !== "new" && state !== "pending";
}

function hasArrived({ state }: TaskFacts): boolean {
  return state === "running" || state === "complete";
}

function hasFailed({ state }: TaskFacts): boolean {
  return state === "failed" || state === "rejected" || state === "orphaned";
}

function byAge(a: TaskFacts, b: TaskFacts): number {
  return a.createdMs - b.createdMs || (a.id < b.id ? -1 : 1);
}

/** Decides which running replicas move, and says why some stay. */

import { passesCheck } from "../../../shared/domain/labels/check-labels.ts";
import { labelOf } from "../../../shared/domain/labels/label-values.ts";
import { hasFixedAddress } from "../../../shared/domain/network/fixed-addresses.ts";
import { isUnreachable } from "../../../shared/domain/nodes/node-absence.ts";
import { sicknessOf } from "../../../shared/domain/nodes/node-sickness.ts";
import type { ChosenMove, Node, Rebalance, Service, Task } from "../../../shared/domain/objects.ts";
import { isTerminal, isWanted } from "../../../shared/domain/task-state.ts";
import { succeeds, takesPlaceOf } from "../../../shared/domain/tasks/successor.ts";
import type { Instant } from "../../../shared/util/clock.ts";
import type { TaskId } from "../../../shared/util/ids.ts";
import type { Rng } from "../../../shared/util/rng.ts";
import { isOutOfTouch } from "../../orchestrator/failover.ts";
import { newTask } from "../../orchestrator/new-task.ts";
import { modeOf, restartRulesOf } from "../../orchestrator/policy.ts";
import type { SlotMove } from "../../orchestrator/slot-move.ts";
import { isUpToDate } from "../../orchestrator/up-to-date.ts";
import { type Movable, type Move, planMoves } from "../../scheduler/rebalance.ts";
import { SchedulerView } from "../../scheduler/scheduler-view.ts";
import type { ReadTx, WriteTx } from "../../store/types.ts";
import { isKeeper } from "../../volumes/claim.ts";
import { clusterWaits, hasFollowingVolumes, staysAtHome } from "../../volumes/policy.ts";
import { staysAtFolder } from "../../volumes/shared-folders.ts";
import { beginVolumeMove, isWorthVolumeMove, movingWithVolumes } from "./following-volumes.ts";
import { REBALANCE_LABEL } from "./labels.ts";

/** The leader plans this many moves to choose the next few, so that these are no detour. */
const LOOK_AHEAD = 200;

/** @param moves Without them, the leader chooses the moves as it goes. */
export function newRebalance(now: Instant, moves?: readonly ChosenMove[]): Rebalance {
  const chosen = moves && { chosen: { moves } };
  return { state: "moving", startedMs: now, moved: 0, message: "", ...chosen };
}

export function takesTasks(node: Node | undefined): boolean {
  if (sicknessOf(node) !== undefined) return false;
  return node?.status.state === "ready" && (node.spec.Availability ?? "active") === "active";
}

export function isAutomatic({ spec }: Service): boolean {
  return labelOf(spec, REBALANCE_LABEL) === "auto";
}

export function obstacleOf(tx: ReadTx, service: Service): string | undefined {
  const { spec } = service;
  if (modeOf(spec) !== "replicated") return "only replicated services can be rebalanced";
  if (restartRulesOf(spec).condition === "none") return "its tasks must run only once";
  if (staysAtFolder(tx, service)) return "its tasks run where their folders are";
  // A move stops the old task first.
  if (hasFollowingVolumes(service)) return updateObstacleOf(service);
  if (staysAtHome(service, clusterWaits(tx))) return "its tasks run where their volumes are";
  if (hasFixedAddress(spec)) return "a second task cannot start with its fixed address";
  return updateObstacleOf(service);
}

function updateObstacleOf({ updateStatus }: Service): string | undefined {
  const state = updateStatus?.state ?? "completed";
  // During an update, the scheduler places the tasks again anyway.
  return state.endsWith("completed") ? undefined : "its update has not ended";
}

/** A move leaves the volume behind, so only people who know the service may ask for it. */
function keepsData({ spec }: Service): boolean {
  return spec.TaskTemplate?.ContainerSpec?.Mounts?.some(({ Type }) => Type === "volume") === true;
}

/** @param isNamed true if the user has named the service */
export function whyUnmoved(tx: ReadTx, service: Service, isNamed: boolean): string | undefined {
  const obstacle = obstacleOf(tx, service);
  if (obstacle !== undefined || isNamed || isAutomatic(service)) return obstacle;
  return keepsData(service) ? "it keeps data in a volume: name it to move it too" : undefined;
}

/** Returns the moves that have begun and whose old task has not ended. */
export function openMoves(tx: ReadTx): readonly SlotMove[] {
  const open: SlotMove[] = [];
  tx.each("task", (next) => {
    const old = next.replaces === undefined ? undefined : tx.get("task", next.replaces);
    if (old === undefined || !isWanted(next) || isTerminal(old.status.state)) return;
    if (takesPlaceOf(next, old) || succeeds(next, old)) return;
    if (!isUnreachable(tx.get("node", old.nodeId))) open.push({ old, next });
  });
  return open;
}

/** Reads the whole store, which takes some microseconds for each task. */
export function planRebalance(
  tx: ReadTx,
  services: Iterable<Service>,
  limit: number,
  now: Instant,
  stays: (service: Service, task: Task) => boolean = () => false,
): readonly Move[] {
  const view = SchedulerView.of(tx, now);
  const busy = new Set<TaskId>();
  for (const { old, next } of openMoves(tx)) {
    busy.add(old.id).add(next.id);
    // The view counts the move as over, but the old task still holds its resources.
    view.putTask({ ...old, desiredState: "shutdown" }, now);
    const status = { ...next.status, state: "assigned" } as const;
    if (next.status.state === "new" || next.status.state === "pending") {
      view.putTask({ ...next, status }, now);
    }
  }
  for (const { task, to } of movingWithVolumes(tx)) {
    busy.add(task.id);
    view.removeTask(task.id);
    view.putTask({ ...task, nodeId: to, status: { ...task.status, state: "assigned" } }, now);
  }
  const movable = [...services].map((service): Movable => {
    const tasks = runningTasks(tx, service);
    const isFree = (task: Task): boolean =>
      !busy.has(task.id) && !stays(service, task) && !isKeeper(view.volumes, task);
    // A node gives its last task first.
    return { service, tasks: tasks.filter(isFree).sort((a, b) => servingLast(b, a)) };
  });
  return planMoves(view, movable, limit, now).filter((move) => isWorthVolumeMove(tx, move));
}

/** Returns the next moves of services that are being rebalanced: first those that clients chose. */
export function nextMoves(
  tx: ReadTx,
  services: readonly Service[],
  limit: number,
  now: Instant,
): readonly Move[] {
  const first = (moves: readonly Move[]): readonly Move[] =>
    moves.toSorted((a, b) => servingLast(a.task, b.task)).slice(0, limit);
  const chosen = first(services.flatMap((service) => chosenMoves(tx, service)));
  const others = services.filter(({ rebalance }) => rebalance?.chosen === undefined);
  if (chosen.length > 0 || others.length === 0) return chosen;
  return first(planRebalance(tx, others, LOOK_AHEAD, now, hasMoved));
}

function servingLast(a: Task, b: Task): number {
  return Number(passesCheck(a)) - Number(passesCheck(b));
}

/** Leaves out a move whose task has been replaced, or whose node takes no tasks. */
function chosenMoves(tx: ReadTx, service: Service): readonly Move[] {
  const moves = service.rebalance?.chosen?.moves ?? [];
  if (moves.length === 0) return [];
  const tasks = new Map(runningTasks(tx, service).map((task) => [task.id, task]));
  const wanted = tx.by("task", "service", service.id).filter(isWanted);
  const busySlots = new Set(
    wanted.flatMap(({ replaces, slot }) => (replaces && tasks.has(replaces) ? [slot] : [])),
  );
  for (const { task } of movingWithVolumes(tx)) tasks.delete(task.id);
  return moves.flatMap(({ taskId, nodeId }): Move[] => {
    const [task, to] = [tasks.get(taskId), tx.get("node", nodeId)];
    if (task === undefined || busySlots.has(task.slot)) return [];
    return to !== undefined && takesTasks(to) ? [{ service, task, to }] : [];
  });
}

/** True if the service's current rebalance has made the task. */
function hasMoved({ rebalance }: Service, { replaces, meta }: Task): boolean {
  return replaces !== undefined && rebalance !== undefined && meta.createdMs >= rebalance.startedMs;
}

/** Returns the tasks that run the service's spec, in slots whose nodes are all in touch. */
function runningTasks(tx: ReadTx, service: Service): readonly Task[] {
  const all = tx.by("task", "service", service.id);
  const away = all.filter((task) => isOutOfTouch(task, tx.get("node", task.nodeId)));
  const inGap = new Set(away.map(({ slot }) => slot));
  return all.filter((task) => {
    const runs = task.status.state === "running" && isWanted(task);
    return runs && !inGap.has(task.slot) && isUpToDate(tx, service, task);
  });
}

/** Does nothing if the task has changed since the decision; the next plan has it again. */
export function beginMove(
  tx: WriteTx,
  { service: decidedOn, task, to }: Move,
  context: { readonly now: Instant; readonly rng: Rng },
): void {
  const service = tx.get("service", decidedOn.id);
  if (service?.rebalance?.state !== "moving" || tx.get("task", task.id) !== task) return;
  const { rebalance, specVersion } = service;
  if (specVersion !== decidedOn.specVersion) return;
  if (rebalance.startedMs !== decidedOn.rebalance?.startedMs) return;
  if (hasFollowingVolumes(service)) {
    const message = beginVolumeMove(tx, { service, task, to }, context);
    if (message !== undefined) {
      const { chosen: _, ...rest } = rebalance;
      tx.update("service", { ...service, rebalance: { ...rest, state: "failed", message } });
      return;
    }
  } else {
    const next = newTask(service, { slot: task.slot, nodeId: to.id }, "running", context);
    tx.create("task", { ...next, replaces: task.id });
  }
  const moves = rebalance.chosen?.moves.filter(({ taskId }) => taskId !== task.id);
  const after = { ...rebalance, moved: rebalance.moved + 1, ...(moves && { chosen: { moves } }) };
  tx.update("service", { ...service, rebalance: after });
}

/** @param decidedOn A rebalance that has begun since then goes on. */
export function endRebalance(tx: WriteTx, decidedOn: Service, message: string): void {
  const service = tx.get("service", decidedOn.id);
  if (service?.rebalance?.state !== "moving") return;
  const { chosen: _, ...rebalance } = service.rebalance;
  if (rebalance.startedMs !== decidedOn.rebalance?.startedMs) return;
  const state = message === "" ? "done" : "stopped";
  tx.update("service", { ...service, rebalance: { ...rebalance, state, message } });
}

/**
 * Stops a slot's old task only when its successor is prepared: the successor's node has the image,
 * has checked mounts and devices, and has created the container. A successor that can't get there is
 * rejected, and the old task runs on.
 *
 * Each stop-first update makes successors. So does the scheduler, of a start-first task that fits
 * only in the old task's place (../scheduler/in-place.ts).
 */

import { labelOf } from "../../shared/domain/labels/label-values.ts";
import { hasFixedAddress } from "../../shared/domain/network/fixed-addresses.ts";
import { mustStop } from "../../shared/domain/nodes/node-absence.ts";
import type { Service, Task } from "../../shared/domain/objects.ts";
import type { ServiceSpec } from "../../shared/domain/spec.ts";
import { asksToStartFirst } from "../../shared/domain/specs/update-order.ts";
import { withoutEmptyStart } from "../../shared/domain/task-reasons/last-resorts.ts";
import {
  awaitsMove,
  isHandover,
  isPull,
  lacksMemory,
  lacksRoom,
  type TaskReason,
} from "../../shared/domain/task-reasons/reason.ts";
import { errorOf, reasonOf } from "../../shared/domain/task-reasons/reason-of.ts";
import { REJECTIONS, type TaskError } from "../../shared/domain/task-reasons/words.ts";
import { isTerminal, isWanted } from "../../shared/domain/task-state.ts";
import { predecessorIdOf, succeeds, takesPlaceOf } from "../../shared/domain/tasks/successor.ts";
import type { Instant } from "../../shared/util/clock.ts";
import { writesAlone } from "../volumes/ties.ts";
import type { Plan } from "./context.ts";
import { lastWorking } from "./fallback.ts";
import { UPDATE_TIMEOUT_LABEL } from "./labels.ts";
import { changeTask, desire } from "./orchestrator-actions.ts";
import { isPaused } from "./policy.ts";
import type { Slot } from "./service-view.ts";
import { sickObstacle } from "./slot-sick.ts";
import { takeTurn } from "./turns.ts";

/** A script may still be labelling a node, or an agent restarting. */
export const REFUSAL_MS = 20_000;
/** The longest wait for something that another task is about to give up. */
const MAX_ROOM_WAIT_MS = 600_000;
const LOOK_AGAIN_MS = 5_000;

/** True if the task's container may be running, and should be. */
export function isAtWork({ desiredState, status: { state } }: Task): boolean {
  const isToRun = desiredState === "running" || desiredState === "complete";
  return isToRun && (state === "starting" || state === "running");
}

/** A replica that waits for memory did so before its update too, and must not hold up the others. */
export function hasNoRoom({ status }: Task): boolean {
  return status.state === "pending" && lacksMemory(reasonOf(status));
}

/** The one of `tasks` that stops for `next`, and has neither been told so nor ended. */
export function holderFor(next: Task, tasks: readonly Task[]): Task | undefined {
  if (next.replaces === undefined) return undefined;
  return tasks.find((old) => succeeds(next, old) && !isTerminal(old.status.state));
}

/** For a held task whose delay is over. */
export function planTakeover(plan: Plan, service: Service, next: Task, old: Task): void {
  const { nodes } = plan.context;
  // After a rollback it is the new task that goes.
  if (plan.view.isDirty(next, nodes)) return;
  if (!plan.view.isDirty(old, nodes)) {
    // No update asks for its end. `planGap` gives it a replacement, and keeps it until that runs.
    if (plan.isGivenUp(old)) plan.act(desire(next, "remove"));
    return;
  }
  // The old task's turn may come long after the pause. A resumed update makes another successor.
  if (isPaused(service) && plan.view.serve === "one") {
    plan.act(desire(next, "remove"));
    return;
  }
  if (isPreparedFor(plan, next, old) && takeTurn(plan, [old])) plan.act(desire(old, "shutdown"));
}

export function isPreparedFor(plan: Plan, next: Task, old: Task): boolean {
  const isPrepared = next.status.state === "ready" && sickObstacle(plan, next, old) === undefined;
  return isPrepared && plan.context.nodes.get(next.nodeId)?.status.state === "ready";
}

/** True if the task must wait for the end of its predecessor, however long that takes. */
export function excludesPredecessor(plan: Plan, service: Service, next: Task, slot: Slot): boolean {
  const { view, context } = plan;
  if (hasFixedAddress(view.specOf(next.specVersion) ?? {})) return true;
  const old = slot.tasks.find(({ id }) => id === next.replaces);
  if (old === undefined || !mustStop(old, context.nodes)) return false;
  const addresses = old.networks.flatMap((network) => network.addresses);
  return (
    takesPlaceOf(next, old) ||
    writesAlone(service, context) ||
    next.networks.some((network) => network.addresses.some((one) => addresses.includes(one)))
  );
}

/** Why the task gets no node, or why its node does not prepare it. */
function obstacleOf({ status }: Task): TaskError | undefined {
  if (!["new", "pending", "preparing"].includes(status.state)) return undefined;
  const error = errorOf(status);
  return isPull(error?.reason) || awaitsMove(error?.reason) ? undefined : error;
}

function isHeldByTask(reason: TaskReason): boolean {
  if (reason.kind === "home") return reason.filter === "hostPort";
  return lacksRoom(reason) || isHandover(reason) || reason.kind === "address-in-use";
}

/**
 * Rejects an update's task that stays unable to start where the old task worked, so that the update
 * fails with the reason. The label `skep.update.timeout` sets another time for that.
 * @returns whether the task is rejected
 */
export function maybeRefuse(plan: Plan, service: Service, slot: Slot, next: Task): boolean {
  const { nodes } = plan.context;
  const holder = holderFor(next, slot.tasks);
  const obstacle = obstacleOf(next) ?? (holder && sickObstacle(plan, next, holder));
  const old = obstacle === undefined ? undefined : lastWorking(plan, slot.key);
  if (old === undefined || plan.view.isDirty(next, nodes)) return false;
  const node = nodes.get(old.nodeId);
  // The old task's node may be what the new task waits for. Its return leads to another plan.
  if (node?.status.state !== "ready") return false;
  if (labelOf(service.spec, UPDATE_TIMEOUT_LABEL) !== undefined && !isPaused(service)) return false;
  // The old task's end may have freed the room, and the scheduler has yet to see that.
  const endedMs = isTerminal(old.status.state) ? old.meta.updatedMs : 0;
  const times = [next.meta.createdMs, node.meta.updatedMs, endedMs];
  return maybeReject(plan, next, times, REFUSAL_MS, obstacle);
}

/** Rejects a task that has met an obstacle for `waitMs` since the last of `times`, and returns whether it did. */
export function maybeReject(
  plan: Plan,
  next: Task,
  times: readonly Instant[],
  waitMs: number,
  obstacle: TaskError | undefined = obstacleOf(next),
): boolean {
  if (obstacle === undefined) return false;
  const { now, leadingSince, isRoomComing } = plan.context;
  const key = plan.view.slotKey(next);
  const since = plan.waitingSince(...times, leadingSince);
  if (now < since + waitMs) {
    plan.wake(since + waitMs, key);
    return false;
  }
  if (
    isHeldByTask(obstacle.reason) &&
    now < since + MAX_ROOM_WAIT_MS &&
    isRoomComing?.() === true
  ) {
    plan.wake(now + LOOK_AGAIN_MS, key);
    return false;
  }
  const status = {
    state: "rejected",
    timestampMs: now,
    message: REJECTIONS["cannot-take-over"],
    // A start without the data is no way out while the old task serves them.
    err: withoutEmptyStart(obstacle.err),
    reason: { kind: "cannot-take-over", obstacle: obstacle.reason },
  } as const;
  plan.act(changeTask(next, { status }));
  return true;
}

/** True if the task is stopping, or is a successor on its way to stop another. */
export function freesRoom(task: Task, nodes: Plan["context"]["nodes"]): boolean {
  if (!mustStop(task, nodes)) return false;
  if (!isWanted(task)) return true;
  return predecessorIdOf(task) !== undefined && obstacleOf(task) === undefined;
}

/** For what a spec alone tells. Reservations depend on the nodes. */
export function inPlaceWarnings(spec: ServiceSpec): readonly string[] {
  const { Name, EndpointSpec, TaskTemplate, Mode } = spec;
  if (!asksToStartFirst(spec)) return [];
  const port = EndpointSpec?.Ports?.find((one) => one.PublishMode === "host" && one.PublishedPort);
  const most = TaskTemplate?.Placement?.MaxReplicas ?? 0;
  if (port === undefined && most === 0) return [];
  const where = Mode?.Global === undefined ? " where no other node is free" : "";
  const reason =
    port === undefined
      ? `a node takes at most ${most} of its tasks`
      : `two tasks can't share host-mode port ${port.PublishedPort}`;
  return [`${Name}: start-first runs as stop-first${where}, because ${reason}`];
}

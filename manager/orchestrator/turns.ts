/**
 * Decides when a service with a traffic check may lose a task. Where all tasks serve, a successor
 * must pass first. Where one serves, the tasks stop one at a time while the others are healthy, and
 * the serving one goes last, so that a database switches over once.
 */

import {
  failsCheck,
  isUnfit,
  passesCheck,
  serveOf,
} from "../../shared/domain/labels/check-labels.ts";
import { isUnreachable } from "../../shared/domain/nodes/node-absence.ts";
import type { Node, Service, Task } from "../../shared/domain/objects.ts";
import { nodeMeets } from "../../shared/domain/specs/constraint.ts";
import { isOnNode, isWanted } from "../../shared/domain/task-state.ts";
import type { Plan } from "./context.ts";

type NodeOf = (id: Task["nodeId"]) => Node | undefined;

/** True if the task runs, and can do the work of the task that it replaces. */
export function hasArrived({ spec }: Service, task: Task): boolean {
  return task.status.state === "running" && !(failsCheck(task) && serveOf(spec) === "all");
}

export function isHealthy(task: Task, nodeOf: NodeOf): boolean {
  const { state, withdrawn } = task.status;
  return isWanted(task) && state === "running" && !withdrawn && !isUnreachable(nodeOf(task.nodeId));
}

/** Slots lose their tasks in this order: 0 has no healthy task, 1 is unfit, 2 stands by, 3 serves. */
export function rankOf({ view, context }: Plan, key: string): number {
  const { tasks = [] } = view.slots.get(key) ?? {};
  const healthy = tasks.filter((task) => isHealthy(task, (id) => context.nodes.get(id)));
  return Math.max(0, ...healthy.map((task) => (passesCheck(task) ? 3 : isUnfit(task) ? 1 : 2)));
}

/**
 * Where one task serves: returns the task that `task` must wait for before it stops.
 * @param tasks all of the service
 * @param isDue true for a task that is about to stop for another reason than a drain
 */
export function awaitedBefore(
  task: Task,
  tasks: readonly Task[],
  nodeOf: NodeOf,
  isDue: (other: Task) => boolean,
): Task | undefined {
  if (!isHealthy(task, nodeOf)) return undefined;
  const slotOf = ({ slot, nodeId }: Task): number | string => slot || nodeId;
  const healthy = tasks.filter((other) => isHealthy(other, nodeOf));
  // Unfit tasks don't wait for each other, or no update could fix them.
  const sound = new Set(healthy.filter((other) => isUnfit(task) || !isUnfit(other)).map(slotOf));
  // A replica that is not restarted keeps its slot.
  const isMissing = (other: Task): boolean =>
    (other.slot > 0 ? other.desiredState !== "remove" : isWanted(other)) &&
    !sound.has(slotOf(other));
  const isStopping = (other: Task): boolean =>
    !isWanted(other) && isOnNode(other) && !isUnreachable(nodeOf(other.nodeId));
  const goesFirst = (other: Task): boolean =>
    !passesCheck(other) && (nodeOf(other.nodeId)?.spec.Availability === "drain" || isDue(other));
  return (
    tasks.find((other) => isMissing(other) || isStopping(other)) ??
    (passesCheck(task) ? healthy.find(goesFirst) : undefined)
  );
}

/**
 * True if these tasks of one slot may stop now. The caller must stop them then, because a plan has
 * one turn. After a no, any change of the service's tasks leads to a plan of all its slots.
 */
export function takeTurn(plan: Plan, stopping: readonly Task[]): boolean {
  if (plan.view.serve !== "one") return true;
  if (!stopping.some((task) => isHealthy(task, (id) => plan.context.nodes.get(id)))) return true;
  if (plan.isTurnTaken) return false;
  plan.isTurnTaken = awaitedBy(plan, stopping) === undefined;
  return plan.isTurnTaken;
}

/** Where one task serves: returns the task that these tasks of one slot must wait for. */
export function awaitedBy(plan: Plan, stopping: readonly Task[]): Task | undefined {
  const all = [...plan.view.slots.values()].flatMap(({ tasks }) => tasks);
  const nodeOf: NodeOf = (id) => plan.context.nodes.get(id);
  const isDue = (other: Task): boolean => !stopping.includes(other) && isNext(plan, other);
  return stopping.flatMap((task) => awaitedBefore(task, all, nodeOf, isDue) ?? [])[0];
}

export function waitsForTurnOf(slot: string): string {
  return `waits for ${slot}, because the service stops one task at a time`;
}

/** True if an update, a move or a global service's constraints are about to stop the task. */
function isNext({ view, context }: Plan, task: Task): boolean {
  const key = view.slotKey(task);
  const node = context.nodes.get(task.nodeId);
  const constraints = view.service?.spec.TaskTemplate?.Placement?.Constraints;
  const state = view.service?.updateStatus?.state;
  // A new leader plans the slots before it takes the update up.
  const isQueued = view.update
    ? view.update.queue.includes(key) || view.update.inFlight.has(key)
    : state === "updating" || state === "rollback_started";
  if (isQueued && view.isDirty(task, context.nodes)) return true;
  if (view.mode === "global") return node !== undefined && !nodeMeets(constraints, node);
  const { tasks = [] } = view.slots.get(key) ?? {};
  return tasks.some((next) => next.replaces === task.id && next.desiredState === "running");
}

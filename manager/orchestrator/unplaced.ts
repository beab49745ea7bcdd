/**
 * Lets an update pass the replicas that have no node, as when a machine is off and no other may
 * take its task. Their workers stay, so the update completes only when these replicas run too.
 */

import { mustStop } from "../../shared/domain/nodes/node-absence.ts";
import type { Service, Task } from "../../shared/domain/objects.ts";
import { errorOf } from "../../shared/domain/task-reasons/reason-of.ts";
import { isOnNode } from "../../shared/domain/task-state.ts";
import type { TaskId } from "../../shared/util/ids.ts";
import type { Plan } from "./context.ts";
import { NEVER } from "./failover.ts";
import { hasArrived, isHealthy } from "./turns.ts";
import type { UpdateRun } from "./update-run.ts";

export function hasNode({ view, context }: Plan, key: string): boolean {
  return view.slots.get(key)?.tasks.some((task) => mustStop(task, context.nodes)) === true;
}

/** Counts the workers that don't count towards `parallelism`. */
export function countUnplaced(plan: Plan, { inFlight }: UpdateRun): number {
  return [...inFlight].filter(([key, id]) => isUnplaced(plan, key, id)).length;
}

/** True if the slot has no old task to lose, and its new one waits for a node, with no end in sight. */
function isUnplaced(plan: Plan, key: string, id: TaskId): boolean {
  const { tasks = [] } = plan.view.slots.get(key) ?? {};
  const next = tasks.find((task) => task.id === id);
  if (next === undefined) return false;
  if (tasks.some((task) => task !== next && mustStop(task, plan.context.nodes))) return false;
  if (!isOnNode(next)) return errorOf(next.status) !== undefined;
  return next.desiredState === "ready" && plan.blockedUntil(key) === NEVER;
}

/** True if the slot has a task that serves, and no other slot has one that the update leaves alone. */
export function servesAlone(plan: Plan, service: Service, run: UpdateRun, key: string): boolean {
  const { view, context } = plan;
  const serves = (task: Task): boolean =>
    isHealthy(task, (id) => context.nodes.get(id)) && hasArrived(service, task);
  if (view.slots.get(key)?.tasks.some(serves) !== true) return false;
  const stays = (other: string): boolean =>
    other !== key && (!run.inFlight.has(other) || run.resting.has(other));
  return !view.slots.values().some((slot) => stays(slot.key) && slot.tasks.some(serves));
}

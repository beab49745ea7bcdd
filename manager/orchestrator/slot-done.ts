/**
 * Keeps a command ended that exited with 0 under the restart policy `on-failure`. A slot's newest
 * task tells whether the slot restarts, so the completed one must become the newest.
 */
import type { Task } from "../../shared/domain/objects.ts";
import { isWanted } from "../../shared/domain/task-state.ts";
import type { Instant } from "../../shared/util/clock.ts";
import type { Change } from "../store/types.ts";
import type { Plan } from "./context.ts";
import { keptUntil } from "./failover.ts";
import { desire } from "./orchestrator-actions.ts";
import type { RestartRules } from "./policy.ts";
import type { Slot } from "./service-view.ts";

export function hasDoneTheWork({ status }: Task, { condition }: RestartRules): boolean {
  return condition === "on-failure" && status.state === "complete";
}

/**
 * Returns when the slot's tasks on lost nodes may be told to stop. A server's replacement may exit
 * with 0 because the first task still works, so that exit does not shorten the time.
 */
export function lastKeptUntil(plan: Plan, slot: Slot): Instant {
  const mayRun = (task: Task): boolean =>
    isWanted(task) && task.status.state === "running" && plan.isOutOfTouch(task);
  return Math.max(0, ...slot.tasks.filter(mayRun).map((task) => keptUntil(task, plan.context)));
}

/**
 * Ends the slot's other tasks for the same work: the one on a lost node that `done` replaced, or the
 * replacement that `done` got while its own node was away. A task that is known to run goes on.
 */
export function endStandIns(plan: Plan, slot: Slot, done: Task): readonly Change[] {
  const isDirty = (task: Task): boolean => plan.view.isDirty(task, plan.context.nodes);
  const doneAt = slot.tasks.indexOf(done);
  return slot.tasks.flatMap((task, at) => {
    const { desiredState, status } = task;
    if (desiredState === "remove" || status.state === "complete") return [];
    if (isDirty(task) !== isDirty(done)) return [];
    if (isWanted(task) && status.state === "running" && !plan.isOutOfTouch(task)) return [];
    if (at > doneAt) return desire(task, "remove");
    return isWanted(task) ? desire(task, "shutdown") : [];
  });
}

/**
 * A successor is a task that an update prepares while the slot's old task still runs. It names that
 * task in `replaces`, and is held (desired state READY) until that task has ended.
 */
import type { Task } from "../objects.ts";
import { isWanted } from "../task-state.ts";

/** Returns the task that a held task is to follow. A rebalance's new task is never held. */
export function predecessorIdOf({ desiredState, replaces }: Task): Task["replaces"] {
  return desiredState === "ready" ? replaces : undefined;
}

/** True if `old` has not been told to stop, and stops once `next` is prepared. */
export function succeeds(next: Task, old: Task): boolean {
  return predecessorIdOf(next) === old.id && isWanted(old);
}

/** True if `next` may have the room of `old`, because it follows that task on its node. */
export function takesPlaceOf(next: Task, old: Task): boolean {
  return next.replaces === old.id && next.nodeId === old.nodeId;
}

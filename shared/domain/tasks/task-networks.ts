/** Decides how long a task keeps its addresses. */
import type { Task } from "../objects.ts";
import { compareTaskStates, isTerminal, isWanted } from "../task-state.ts";

/**
 * INVARIANT: a task owns its addresses while this is true, even if its node doesn't answer. An
 * unwanted task that never got a node holds none, because it will never run.
 */
export function holdsAddresses(task: Task): boolean {
  const { state } = task.status;
  if (isTerminal(state)) return false;
  return isWanted(task) || compareTaskStates(state, "assigned") >= 0;
}

/** Stands for a container that no service started; no agent runs it. */
export function isNetworkAttachment(task: Task): boolean {
  return task.ownSpec?.NetworkAttachmentSpec !== undefined;
}

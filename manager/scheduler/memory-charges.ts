/** Says on which nodes a slot counts with its memory. `memory-ledger.ts` adds that up. */

import type { Task } from "../../shared/domain/objects.ts";
import { lacksMemory } from "../../shared/domain/task-reasons/reason.ts";
import { reasonOf } from "../../shared/domain/task-reasons/reason-of.ts";
import { isOnNode, isTerminal, isWanted } from "../../shared/domain/task-state.ts";
import { predecessorIdOf } from "../../shared/domain/tasks/successor.ts";
import type { NodeId } from "../../shared/util/ids.ts";
import { byLatestEnd, hasLeftRoom } from "./places.ts";
import type { Size } from "./task-size.ts";

export interface Charge {
  readonly nodeId: NodeId;
  readonly bytes: number;
  readonly guessBytes: number;
  /** The task that has the memory. Absent if the memory is kept for the slot's next task. */
  readonly task?: Task;
}

/**
 * |   | the slot has                           | counts with                                   |
 * |---|----------------------------------------|-----------------------------------------------|
 * | A | a task on a node, or made for one      | that task's size, also while the task stops   |
 * | B | a successor beside the task it follows | the larger size, because only one of them runs |
 * | C | no such task, but is about to get one  | the size of its last task, on that one's node |
 *
 * Without C, a waiting replica would take the room of one that restarts.
 *
 * @param tasks all tasks of one slot
 */
export function chargesOf(tasks: readonly Task[], sizeOf: (task: Task) => Size): readonly Charge[] {
  const holders = tasks.filter((task) => isOnNode(task) || isAboutToBeConfirmed(task));
  if (holders.length === 0) {
    const [last] = tasks.filter(hasLeftRoom).sort(byLatestEnd);
    if (last === undefined || !tasks.some(promisesStart)) return [];
    const { bytes, guessBytes } = sizeOf(last);
    return [{ nodeId: last.nodeId, bytes, guessBytes }];
  }
  return holders.map((task) => {
    const { nodeId, status } = task;
    const size = sizeOf(task);
    const bytes = status.state === "running" ? size.bytes : size.startBytes;
    const old = holders.find((one) => one.id === predecessorIdOf(task) && one.nodeId === nodeId);
    return old === undefined
      ? { nodeId, bytes, guessBytes: size.guessBytes, task }
      : { nodeId, bytes: Math.max(0, bytes - sizeOf(old).bytes), guessBytes: 0, task };
  });
}

function isAboutToBeConfirmed(task: Task): boolean {
  const { state, err } = task.status;
  return task.nodeId !== "" && isWanted(task) && !isTerminal(state) && !err;
}

/** A task that has ended is wanted until the orchestrator has replaced it. A job's stays wanted. */
function promisesStart(task: Task): boolean {
  if (!isWanted(task)) return false;
  if (isTerminal(task.status.state)) return task.desiredState !== "complete";
  const reason = reasonOf(task.status);
  return lacksMemory(reason) || (reason?.kind !== "no-node" && reason?.kind !== "node-refuses");
}

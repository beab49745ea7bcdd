/** Counts why the nodes refuse a task. */

import type { Task } from "../../shared/domain/objects.ts";
import { type TaskError, taskError } from "../../shared/domain/task-reasons/words.ts";
import { tally } from "../../shared/util/tally.ts";
import { type Rejection, refusalsOf, rejectionOf } from "./filters.ts";
import type { Requirements } from "./requirements.ts";
import type { SchedulerNode } from "./scheduler-node.ts";
import type { SchedulerView } from "./scheduler-view.ts";
import type { TasksByNode } from "./service-load.ts";

/** @param extra a task that waits if no node has measured room for it */
export function noNodeError(
  view: SchedulerView,
  requirements: Requirements,
  tasks: TasksByNode,
  extra: Task | undefined,
): TaskError {
  const counts = new Map<Rejection, number>();
  let least: number | undefined;
  for (const node of view.nodes) {
    if (node === undefined) continue;
    const ours = tasks.get(node.slot) ?? 0;
    const rejection = rejectionOf(requirements.class, node, ours, requirements.maxReplicas);
    const missing = rejection || !extra ? 0 : missingOn(view, extra, node);
    if (missing > 0) least = Math.min(missing, least ?? missing);
    if (rejection || missing > 0) tally(counts, rejection ?? "memory", 1);
  }
  const memory = extra &&
    least && { neededBytes: view.memory.sizeOf(extra).startBytes, missingBytes: least };
  return taskError({ kind: "no-node", refusals: refusalsOf(counts), ...(memory && { memory }) });
}

/** How much measured room the node lacks for the task. It is 0 if either is not measured. */
export function missingOn({ memory }: SchedulerView, task: Task, node: SchedulerNode): number {
  const { isMeasured, startBytes } = memory.sizeOf(task);
  return isMeasured ? Math.max(0, startBytes - memory.roomOn(node, memory.creditsOf(task))) : 0;
}

/**
 * Decides how many successors of a service start at once, by the memory that the nodes have
 * measured, and which old task stays in reserve meanwhile.
 */

import type { Service, Task } from "../../shared/domain/objects.ts";
import { nodeMeets } from "../../shared/domain/specs/constraint.ts";
import { maxJointStarts } from "../../shared/domain/specs/joint-start.ts";
import { isWanted } from "../../shared/domain/task-state.ts";
import { isHeldBack } from "./canary.ts";
import type { Plan } from "./context.ts";
import { isLost } from "./policy.ts";
import type { Slot } from "./service-view.ts";

/** A starting program may need more than one that has run for a while, and so may a new version. */
const HEADROOM = 2;

/**
 * The scheduler may put all successors on one node, so they must fit on each. The services that are
 * being updated share a node's free memory equally. Without a measurement, the answer is 1.
 *
 * @param tasks that the update replaces
 */
export function jointStartsOf({ context }: Plan, service: Service, tasks: number): number {
  const { usage, countUpdates, nodes, now } = context;
  const samples = usage?.ofService(service.id, now) ?? [];
  const usedBytes = samples.reduce((most, { memoryBytes }) => Math.max(most, memoryBytes), 0);
  if (usedBytes === 0 || isHeldBack(service)) return 1;
  const constraints = service.spec.TaskTemplate?.Placement?.Constraints;
  const neededBytes = HEADROOM * usedBytes * Math.max(1, countUpdates?.() ?? 1);
  let count = maxJointStarts(tasks);
  for (const node of nodes.values()) {
    if (isLost(node) || !nodeMeets(constraints, node)) continue;
    count = Math.min(count, Math.floor((usage?.freeBytesOn(node.id, now) ?? 0) / neededBytes));
  }
  return Math.max(1, count);
}

/**
 * True if the slot has the last old task that runs. Successors that start together also crash
 * together, so that task stays until its successor has been watched. It gets no new connections
 * while its successor serves: see ../dispatcher/serving-tasks.ts.
 */
export function hasLastOldTask(plan: Plan, slot: Slot): boolean {
  const { view, context } = plan;
  const isOld = (task: Task): boolean =>
    isWanted(task) &&
    task.status.state === "running" &&
    !isLost(context.nodes.get(task.nodeId)) &&
    view.isDirty(task, context.nodes);
  // This plan may have stopped the old task of a slot that it changes.
  const keepsOne = (key: string): boolean =>
    key !== slot.key && !plan.changed.has(key) && view.slots.get(key)?.tasks.some(isOld) === true;
  return slot.tasks.some(isOld) && !view.stale.values().some(keepsOne);
}

/**
 * Places tasks before they are stored, so that one write creates a task and assigns it. That saves
 * every manager a third of the changes that start a task.
 */

import type { Task } from "../../shared/domain/objects.ts";
import type { Instant } from "../../shared/util/clock.ts";
import type { TaskId } from "../../shared/util/ids.ts";
import type { ReadTx } from "../store/types.ts";
import type { Placer, TaskPlacement } from "./placer.ts";
import type { SchedulerView } from "./scheduler-view.ts";

/** Returns the task as it is to be created: with a node, or as it was. */
export type WithNode = (tx: ReadTx, task: Task) => Task;

export interface NewTaskPlacer {
  /** The room of the placed tasks is taken at once, and is free again unless `write` creates them. */
  placeNew<R>(tasks: readonly Task[], write: (withNode: WithNode) => Promise<R>): Promise<R>;
}

/**
 * Leaves only the placed tasks in the view.
 *
 * INVARIANT: no task takes room out of turn. So none is placed while a stored task waits, or
 * beside a new one that needs addresses, a certain node or its volumes. A task that only a sick
 * node would take is stored first.
 */
export function decideNew(
  view: SchedulerView,
  placer: Placer,
  tasks: readonly Task[],
  now: Instant,
): readonly TaskPlacement[] {
  const goesAnywhere = ({ status, nodeId, serviceId }: Task): boolean =>
    status.state === "pending" && nodeId === "" && !view.volumes.follows(serviceId);
  if (view.pending.size > 0 || view.preassigned.size > 0 || !tasks.every(goesAnywhere)) return [];
  for (const task of tasks) view.putTask(task, now);
  view.refresh();
  const placements = [...view.pending].flatMap(
    (group) => placer.placeInFreeRoom(group, tasks.length, now, false).placements,
  );
  const left = [...view.pending].flatMap((group) => [...group.tasks.values()]);
  for (const { task } of left) view.removeTask(task.id);
  return placements;
}

/** A task whose node has changed since the decision is created without one, and waits as usual. */
export function withNodeOf(placements: readonly TaskPlacement[]): WithNode {
  const byTask = new Map<TaskId, TaskPlacement>();
  for (const placement of placements) byTask.set(placement.before.id, placement);
  return (tx, task) => {
    const placement = byTask.get(task.id);
    if (placement === undefined) return task;
    return tx.get("node", placement.node.id) === placement.node ? placement.after : task;
  };
}

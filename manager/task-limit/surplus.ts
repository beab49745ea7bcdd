/** Chooses the tasks to delete from a store that has more than its managers can hold. */
import type { Task } from "../../shared/domain/objects.ts";
import { compareTaskStates } from "../../shared/domain/task-state.ts";
import type { ServiceId, TaskId } from "../../shared/util/ids.ts";
import type { ReadTx } from "../store/types.ts";
import { heldServices } from "./demand.ts";
import type { TaskLimit } from "./limit.ts";

/**
 * Tasks that a node has but has not started count too, because 100,000 of them would exhaust that
 * node's agent. Ordered by id.
 */
export function surplusOf(tx: ReadTx, { max, smallest }: TaskLimit): readonly TaskId[] {
  // A low limit that an operator has set is no emergency.
  if (tx.count("task") <= Math.max(max, smallest?.tasks ?? 0)) return [];
  const held = heldServices(tx, max);
  const isBeyondShare = ({ serviceId, slot, jobIteration }: Task): boolean => {
    const share = held.get(serviceId as ServiceId)?.share ?? Number.POSITIVE_INFINITY;
    // A job's slots count from 0.
    return jobIteration === undefined ? slot > share : slot >= share;
  };
  // The earlier leader died while it scaled down or removed a service.
  const isLeftOver = ({ serviceId, nodeId, desiredState }: Task): boolean =>
    nodeId === "" &&
    serviceId !== "" &&
    (desiredState === "remove" || tx.get("service", serviceId) === undefined);
  const surplus: TaskId[] = [];
  tx.each("task", (task) => {
    if (compareTaskStates(task.status.state, "starting") >= 0) return;
    if (isBeyondShare(task) || isLeftOver(task)) surplus.push(task.id);
  });
  return surplus.sort();
}

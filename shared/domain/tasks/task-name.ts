/** Names tasks and their containers. */
import type { Task } from "../objects.ts";

/** SERVICE.SLOT, or SERVICE.NODE without a slot (global, or slot 0 of a job). */
export function slotName(task: Pick<Task, "serviceName" | "slot" | "nodeId">): string {
  return `${task.serviceName}.${task.slot === 0 ? task.nodeId : task.slot}`;
}

/** SERVICE.SLOT.TASK, as in Swarm; the id alone without a service. */
export function taskName(task: Pick<Task, "id" | "serviceName" | "slot" | "nodeId">): string {
  return task.serviceName === "" ? task.id : `${slotName(task)}.${task.id}`;
}

/** Names tasks and their containers. */
import type { Task } from "../objects.ts";

/** SERVICE.SLOT, or SERVICE.NODE without a slot (global, or slot 0 of a job). */
export function slotName(task: Pick<Task, "serviceName" | "slot" | "nodeId">): string {
  return `${task.serviceName}.${task.slot === 0 ? task.nodeId : task.slot}`;
}

/** An engine makes this the container's host name, unless it is given one. */
export function shortContainerId(containerId = ""): string | undefined {
  return /^[0-9a-f]{12}/.exec(containerId)?.[0];
}

/** SERVICE.SLOT.TASK, as in Swarm; the id alone without a service. */
export function taskName(task: Pick<Task, "id" | "serviceName" | "slot" | "nodeId">): string {
  return task.serviceName === "" ? task.id : `${slotName(task)}.${task.id}`;
}

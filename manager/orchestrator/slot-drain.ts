/**
 * Moves the tasks of a drained node as a start-first update would: a new task runs elsewhere before
 * the old one stops, so that the service never has too few. A lost node's tasks can't wait.
 */
import type { Service, Task } from "../../shared/domain/objects.ts";
import { isTerminal, isWanted } from "../../shared/domain/task-state.ts";
import { hasOneWriter } from "../volumes/policy.ts";
import { serviceForTask } from "./canary-plan.ts";
import type { Plan } from "./context.ts";
import { desire } from "./orchestrator-actions.ts";
import { endedByItself, furthest, isLost, isUnreachable, restartRulesOf } from "./policy.ts";
import type { Slot } from "./service-view.ts";

/** Whether the task, on a lost or drained node, stays until the slot's next one runs. */
export function runsUntilReplaced({ view, context }: Plan, service: Service, task: Task): boolean {
  return (
    view.mode === "replicated" &&
    service.spec.UpdateConfig?.Order === "start-first" &&
    !hasOneWriter(service, context.waitsForVolumes) &&
    task.status.state === "running" &&
    !isUnreachable(context.nodes.get(task.nodeId)) &&
    restartRulesOf(service.spec).condition !== "none"
  );
}

export function planHandover(plan: Plan, service: Service, slot: Slot, task: Task): void {
  const others = slot.tasks.filter((other) => other.id !== task.id && isWanted(other));
  if (others.some(({ status }) => status.state === "running")) {
    plan.act(desire(task, "shutdown"));
    return;
  }
  const newest = slot.tasks.at(-1) ?? task;
  // The service's restart policy decides whether a failed task restarts.
  if (others.length > 0 || endedByItself(newest)) return;
  const after = plan.newTask(serviceForTask(plan, service, task), slot.key, "running");
  plan.act({ table: "task", kind: "create", after });
}

/** Whether another task of the slot will run instead. */
export function hasSuccessor(plan: Plan, slot: Slot, task: Task): boolean {
  return stayingTasks(plan, slot).some((other) => other.id !== task.id);
}

/** A node may be back before the new task runs. The slot then has two tasks of one spec. */
export function planSurplus(plan: Plan, slot: Slot): void {
  const staying = stayingTasks(plan, slot);
  if (staying.length < 2) return;
  const isDirty = (task: Task): boolean => plan.view.isDirty(task, plan.context.nodes);
  for (const alike of [staying.filter(isDirty), staying.filter((task) => !isDirty(task))]) {
    const kept = furthest(alike);
    for (const task of alike) if (task !== kept) plan.act(desire(task, "shutdown"));
  }
}

function stayingTasks({ context }: Plan, slot: Slot): readonly Task[] {
  return slot.tasks.filter(
    (task) =>
      isWanted(task) &&
      !isTerminal(task.status.state) &&
      (task.nodeId === "" || !isLost(context.nodes.get(task.nodeId))),
  );
}

/**
 * Moves the tasks of a drained node as a start-first update would: a new task runs elsewhere before
 * the old one stops, so that the service never has too few.
 */

import { hasFixedAddress } from "../../shared/domain/network/fixed-addresses.ts";
import { isUnreachable } from "../../shared/domain/nodes/node-absence.ts";
import { rebootOf } from "../../shared/domain/nodes/node-reboot.ts";
import type { Service, Task } from "../../shared/domain/objects.ts";
import { orderOf } from "../../shared/domain/specs/update-order.ts";
import { isTerminal, isWanted } from "../../shared/domain/task-state.ts";
import { writesAlone } from "../volumes/ties.ts";
import { serviceForTask } from "./canary-plan.ts";
import type { Goal, Plan } from "./context.ts";
import { isOnTrial, isUnsureSuccessor } from "./fallback.ts";
import { desire } from "./orchestrator-actions.ts";
import { endedByItself, furthest, isLost, restartRulesOf } from "./policy.ts";
import type { Slot } from "./service-view.ts";
import { needsRescue } from "./slot-rescue.ts";
import { hasArrived, takeTurn } from "./turns.ts";

/** Whether the task, on a lost or drained node, stays until the slot's next one runs. */
export function runsUntilReplaced({ view, context }: Plan, service: Service, task: Task): boolean {
  return (
    view.mode === "replicated" &&
    orderOf(service.spec, "UpdateConfig") === "start-first" &&
    !writesAlone(service, context) &&
    !hasFixedAddress(service.spec) &&
    task.status.state === "running" &&
    !isUnreachable(context.nodes.get(task.nodeId)) &&
    rebootOf(context.nodes.get(task.nodeId)?.spec)?.step !== "stopping" &&
    restartRulesOf(service.spec).condition !== "none"
  );
}

export function planHandover(plan: Plan, service: Service, slot: Slot, task: Task): void {
  const others = slot.tasks.filter((other) => other.id !== task.id && isWanted(other));
  if (others.some((other) => hasArrived(service, other) && !plan.isOutOfTouch(other))) {
    if (takeTurn(plan, [task])) plan.act(desire(task, "shutdown"));
    return;
  }
  const newest = slot.tasks.at(-1) ?? task;
  // The service's restart policy decides whether a failed task restarts.
  if (others.length > 0 || endedByItself(newest)) return;
  const after = plan.newTask(serviceForTask(plan, service, task), slot.key, "running");
  plan.act({ table: "task", kind: "create", after });
}

/** Whether another task of the slot will run instead. */
export function hasSuccessor(plan: Plan, service: Service, slot: Slot, task: Task): boolean {
  const isAwaited = (other: Task): boolean => plan.isOutOfTouch(other) && !plan.isGivenUp(other);
  const counts = (other: Task): boolean =>
    (stays(plan, other) || isAwaited(other)) && !isUnsureSuccessor(plan, service, other, task);
  return slot.tasks.some((other) => other !== task && counts(other));
}

/**
 * Ends a replacement whose slot has two tasks of one spec, because the first one's node is back.
 * The older task stays, unless the newer one has come further. Of two outdated specs, one that was
 * only on trial goes.
 * @returns whether a task goes
 */
export function planSurplus(plan: Plan, service: Service, slot: Slot, goal: Goal): boolean {
  if (slot.tasks.length < 2) return false;
  const isDone = (task: Task): boolean =>
    goal === "complete" && isWanted(task) && task.status.state === "complete";
  const staying = slot.tasks.filter((task) => stays(plan, task) || isDone(task));
  if (staying.length < 2) return false;
  const isDirty = (task: Task): boolean => plan.view.isDirty(task, plan.context.nodes);
  const hasWorked = (task: Task): boolean =>
    slot.tasks.some((one) => one.specVersion === task.specVersion && plan.hasWorked(one));
  const isDoubtful = (task: Task): boolean =>
    isDirty(task) && isOnTrial(plan, service, task) && !hasWorked(task);
  const surplus = [staying.filter(isDirty), staying.filter((task) => !isDirty(task))].flatMap(
    (alike) => {
      const kept = furthest(alike.filter((task) => !isDoubtful(task))) ?? furthest(alike);
      return alike.filter((task) => task !== kept);
    },
  );
  // A task that no node has seen is no part of the slot's history.
  for (const task of surplus) plan.act(desire(task, task.nodeId === "" ? "remove" : "shutdown"));
  return surplus.length > 0;
}

function stays(plan: Plan, task: Task): boolean {
  return (
    isWanted(task) &&
    !isTerminal(task.status.state) &&
    !needsRescue(plan, task) &&
    (task.nodeId === "" || !isLost(plan.context.nodes.get(task.nodeId)))
  );
}

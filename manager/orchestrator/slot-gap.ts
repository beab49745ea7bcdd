/**
 * Plans a task whose node is down. The task stays wanted, because the desired state never goes
 * back: its replacement stands beside it, and goes if the node returns in time (`planSurplus`).
 */
import type { Service, Task } from "../../shared/domain/objects.ts";
import { isWanted } from "../../shared/domain/task-state.ts";
import { serviceForTask } from "./canary-plan.ts";
import type { Goal, Plan } from "./context.ts";
import { keptUntil } from "./failover.ts";
import { isUnsureSuccessor } from "./fallback.ts";
import { desire } from "./orchestrator-actions.ts";
import { endedByItself, isPerNode, shouldRestart } from "./policy.ts";
import { heldForOrder } from "./restart-order.ts";
import type { Slot } from "./service-view.ts";
import { hasArrived } from "./turns.ts";

export function planGap(plan: Plan, service: Service, slot: Slot, task: Task, goal: Goal): void {
  const { context, view } = plan;
  const others = slot.tasks.filter((other) => other !== task && isWanted(other));
  const failsAt = plan.givesUpAt(task);
  const endsAt = keptUntil(task, context);
  const hasTakenOver = (other: Task): boolean =>
    hasArrived(service, other) || (goal === "complete" && other.status.state === goal);
  if (others.some((other) => hasTakenOver(other) && !plan.isOutOfTouch(other))) {
    if (context.now < endsAt) plan.wake(endsAt, slot.key);
    else plan.act(desire(task, "shutdown"));
    return;
  }
  if (context.now < failsAt) {
    plan.wake(failsAt, slot.key);
    return;
  }
  // Of several tasks on lost nodes the newest decides, so that the slot gets one replacement.
  const counts = (other: Task): boolean =>
    isWanted(other) && (plan.isOutOfTouch(other) || !isUnsureSuccessor(plan, service, other, task));
  const isNewest = slot.tasks.findLast(counts) === task;
  const isAlone = isNewest && others.filter(counts).every((one) => plan.isGivenUp(one));
  // A task of one node has no other place, and a scheduled run must not start twice.
  if (!isAlone || isPerNode(view.mode) || service.schedule !== undefined) return;
  if (!mayReplace(plan, service, slot, task)) return;
  // Not `fill`: the slot is occupied, so the limit on tasks has counted it already.
  const seen = serviceForTask(plan, service, task);
  const after = plan.newTask(seen, slot.key, goal, heldForOrder(plan, service));
  plan.act({ table: "task", kind: "create", after });
}

/** Replacements that fail use up the restart policy's attempts. */
function mayReplace({ view, context }: Plan, service: Service, slot: Slot, task: Task): boolean {
  const rules = view.restartRules(service, task);
  const downSince = context.nodes.get(task.nodeId)?.downSinceMs ?? 0;
  const newest = slot.tasks.at(-1) ?? task;
  const hasFailed = endedByItself(newest) && newest.meta.createdMs >= downSince;
  return shouldRestart(hasFailed ? newest : task, slot.tasks, rules);
}

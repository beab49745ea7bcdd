/**
 * Keeps an update's last old task until its successor has been watched. The reserve gets no new
 * connections while its successor serves: see ../dispatcher/serving-tasks.ts.
 */

import type { Service, Task } from "../../shared/domain/objects.ts";
import { isWanted } from "../../shared/domain/task-state.ts";
import type { Plan } from "./context.ts";
import { isLost, monitorMs, type UpdateRules } from "./policy.ts";
import { isSuspected, LOOK_MS } from "./request-verdict.ts";
import type { Slot } from "./service-view.ts";
import type { UpdateRun } from "./update-run.ts";

interface Update {
  readonly service: Service;
  readonly rules: UpdateRules;
  readonly run: UpdateRun;
}

/** True while the slot's old task stays beside `next`, which has arrived. */
export function keepsOldTask(plan: Plan, update: Update, slot: Slot, next: Task): boolean {
  const { service, rules, run } = update;
  const { now } = plan.context;
  // A rollback may find a task of its spec beside a later one, which would keep all connections.
  const isLatest = slot.tasks.every((one) => !isWanted(one) || one.specVersion <= next.specVersion);
  if (!rules.keepsReserve || !isLatest) return false;
  if (isSuspected(plan, service)) {
    plan.wake(now + LOOK_MS, slot.key);
    return true;
  }
  if (!hasLastOldTask(plan, slot)) return false;
  const until = plan.waitingSince(run.made.get(next.id) ?? next.meta.updatedMs) + monitorMs(rules);
  if (now < until) plan.wake(until, slot.key);
  return now < until;
}

function hasLastOldTask(plan: Plan, slot: Slot): boolean {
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

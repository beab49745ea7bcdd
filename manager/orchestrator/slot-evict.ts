/**
 * Stops a stop-first task on a drained node as an update would: once its successor is prepared
 * elsewhere. The drain is an order, so the task also stops after a minute, or if no node can take
 * the successor.
 */

import { rebootOf } from "../../shared/domain/nodes/node-reboot.ts";
import type { Node, Service, Task } from "../../shared/domain/objects.ts";
import { pinnedNodeOf } from "../../shared/domain/specs/migration-stage.ts";
import { errorOf } from "../../shared/domain/task-reasons/reason-of.ts";
import { isOnNode, isTerminal, isWanted } from "../../shared/domain/task-state.ts";
import { succeeds } from "../../shared/domain/tasks/successor.ts";
import { localDataOf } from "../../shared/domain/volumes/plain-folders.ts";
import type { Instant } from "../../shared/util/clock.ts";
import type { Change } from "../store/types.ts";
import { serviceForTask } from "./canary-plan.ts";
import type { Plan } from "./context.ts";
import { desire } from "./orchestrator-actions.ts";
import { isLost, shouldRestart } from "./policy.ts";
import type { Slot } from "./service-view.ts";
import { runsUntilReplaced } from "./slot-drain.ts";
import { maybeLeave } from "./slot-sick.ts";
import { isPreparedFor } from "./slot-successor.ts";
import { isHeldInDrain } from "./stop-order.ts";
import { isHealthy, takeTurn } from "./turns.ts";

const MAX_WAIT_MS = 60_000;
/** A registry may be away for a moment. */
const RETRY_MS = 5_000;

/** Returns false for a slot without such a task. */
export function planEviction(plan: Plan, service: Service, slot: Slot): boolean {
  const old = slot.tasks.find((task) => waitsForSuccessor(plan, service, slot, task));
  if (old === undefined) return false;
  const [next, ...others] = slot.tasks.filter((task) => task !== old && isWanted(task));
  const { nodes, now } = plan.context;
  if (next === undefined) {
    plan.act(newSuccessor(plan, service, old, now));
    return true;
  }
  if (others.length > 0 || !succeeds(next, old)) return false;
  // Each further successor has the time of the first.
  const sinceMs = next.startAfterMs ?? next.meta.createdMs;
  const endsAt = plan.waitingSince(sinceMs) + MAX_WAIT_MS;
  const isGone = next.nodeId !== "" && isLost(nodes.get(next.nodeId));
  const hasEnded = isTerminal(next.status.state);
  const hasNoPlace = !hasEnded && !isOnNode(next) && errorOf(next.status) !== undefined;
  const retryAt = isGone ? now : plan.waitingSince(next.meta.updatedMs) + RETRY_MS;
  // An earlier successor on a lost node may keep this one from starting.
  const startsAt = plan.blockedUntil(slot.key);
  const canStart = !isGone && now >= startsAt && isPreparedFor(plan, next, old);
  if (canStart || hasNoPlace || now >= endsAt) {
    if (!isHeldInDrain(plan, service, old) && takeTurn(plan, [old]))
      plan.act(desire(old, "shutdown"));
    return true;
  }
  plan.wake(now < startsAt ? Math.min(startsAt, endsAt) : endsAt, slot.key);
  if (!isGone && !hasEnded) maybeLeave(plan, service, slot, next, "running");
  else if (now < retryAt) plan.wake(retryAt, slot.key);
  // With REMOVE, the attempt uses up no restart.
  else plan.act(desire(next, "remove"), newSuccessor(plan, service, old, sinceMs));
  return true;
}

/** True if a move of its volumes stops the task later, or the reboot of its node does. */
export function outlastsDrain({ context }: Plan, service: Service, { spec }: Node): boolean {
  return rebootOf(spec)?.keeps.includes(service.id) ?? context.leavesByMove?.(service) === true;
}

function waitsForSuccessor(plan: Plan, service: Service, slot: Slot, task: Task): boolean {
  const { view, context } = plan;
  const node = context.nodes.get(task.nodeId);
  if (node?.spec.Availability !== "drain" || view.mode !== "replicated") return false;
  return (
    isHealthy(task, () => node) &&
    rebootOf(node.spec)?.step !== "stopping" &&
    !outlastsDrain(plan, service, node) &&
    !runsUntilReplaced(plan, service, task) &&
    shouldRestart(task, slot.tasks, view.restartRules(service, task)) &&
    pinnedNodeOf(service, task.slot) === undefined &&
    // A successor must not get its node while the old task may still write data that tie the slot.
    localDataOf(service.spec, service.id, task.slot).length === 0
  );
}

function newSuccessor(plan: Plan, service: Service, old: Task, sinceMs: Instant): Change {
  const seen = serviceForTask(plan, service, old);
  const task = plan.newTask(seen, plan.view.slotKey(old), "running", sinceMs);
  return { table: "task", kind: "create", after: { ...task, replaces: old.id } };
}

/**
 * Replaces a running replica on a node whose engine's disk fails. The old task stays wanted until
 * its replacement is healthy. If the disk recovers first, the replacement goes (`planSurplus`).
 */

import { FAILOVER_LABEL } from "../../shared/domain/labels/failover-label.ts";
import { labelOf } from "../../shared/domain/labels/label-values.ts";
import { hasFixedAddress } from "../../shared/domain/network/fixed-addresses.ts";
import { hasFailingEngineDisk } from "../../shared/domain/nodes/node-sickness.ts";
import type { Service, Task } from "../../shared/domain/objects.ts";
import { pinnedNodeOf } from "../../shared/domain/specs/migration-stage.ts";
import { writesData } from "../../shared/domain/specs/writes-data.ts";
import { isWanted } from "../../shared/domain/task-state.ts";
import type { Instant } from "../../shared/util/clock.ts";
import type { DutyView } from "../topics/duty-views.ts";
import { serviceForTask } from "./canary-plan.ts";
import type { Plan } from "./context.ts";
import { AT_ONCE, NEVER } from "./failover.ts";
import { desire } from "./orchestrator-actions.ts";
import { endedByItself, isLost, shouldRestart } from "./policy.ts";
import type { Slot } from "./service-view.ts";
import { hasArrived, takeTurn } from "./turns.ts";

/**
 * True if the task's container has no volume, not even one of its image. Undefined until its node
 * has reported to this leader, which meanwhile neither continues nor undoes a replacement.
 */
export const LACKS_VOLUMES: DutyView<(task: Task) => boolean | undefined> = {
  name: "lacks-volumes",
};

/** No change of the slot tells that the node has reported, or that another node has got room. */
const LOOK_AGAIN_MS = 5_000;

export function runsOnFailingDisk({ context }: Plan, task: Task): boolean {
  return task.status.state === "running" && hasFailingEngineDisk(context.nodes.get(task.nodeId));
}

/** True if the task runs on a failing disk, and another task may start beside it now. */
export function needsRescue(plan: Plan, task: Task): boolean {
  if (!runsOnFailingDisk(plan, task)) return false;
  const { view, context } = plan;
  const { service } = view;
  const spec = view.specOf(task.specVersion);
  if (view.mode !== "replicated" || service === undefined || spec === undefined) return false;
  const hasData = writesData(spec) || context.lacksVolumes?.(task) === false;
  const isBound = hasFixedAddress(spec) || pinnedNodeOf(service, task.slot) !== undefined;
  const { condition, mayBeCommand } = view.restartRules(service, task);
  const runsOnce = condition === "none" || mayBeCommand;
  return !hasData && !isBound && !runsOnce && context.now >= endOfWait(plan, service, task);
}

/** `skep.failover` counts from the node's last change, which is never before it became sick. */
function endOfWait(plan: Plan, { spec }: Service, task: Task): Instant {
  const waitMs = labelOf(spec, FAILOVER_LABEL) ?? 0;
  const node = plan.context.nodes.get(task.nodeId);
  if (waitMs === "never" || node === undefined) return NEVER;
  const newest = plan.view.slots.get(plan.view.slotKey(task))?.tasks.findLast(isWanted) ?? task;
  // A later change of the node must not undo a replacement that has begun.
  if (newest !== task && newest.specVersion === task.specVersion && isWanted(task)) return AT_ONCE;
  return plan.waitingSince(node.meta.updatedMs) + waitMs;
}

/** For a wanted task that runs on a failing disk. */
export function planRescue(plan: Plan, service: Service, slot: Slot, task: Task): void {
  const { context } = plan;
  plan.wake(context.now + LOOK_AGAIN_MS, slot.key);
  if (!needsRescue(plan, task) || context.lacksVolumes?.(task) === undefined) return;
  const others = slot.tasks.filter((other) => other !== task && isWanted(other));
  if (others.some((other) => takesOver(plan, service, other, task))) {
    if (takeTurn(plan, [task])) plan.act(desire(task, "shutdown"));
  } else if (others.length === 0 && hasAttempts(plan, service, slot) && context.hasRefuge?.(task)) {
    const after = plan.newTask(serviceForTask(plan, service, task), slot.key, "running");
    plan.act({ table: "task", kind: "create", after });
  }
}

/** A task that a drain or an update is about to stop for `old` does not count, or both would stop. */
function takesOver(plan: Plan, service: Service, next: Task, old: Task): boolean {
  const { nodes } = plan.context;
  const isOutdated = plan.view.isDirty(next, nodes) && !plan.view.isDirty(old, nodes);
  const isLeaving = isOutdated || next.status.withdrawn === true || isLost(nodes.get(next.nodeId));
  return hasArrived(service, next) && !isLeaving && !runsOnFailingDisk(plan, next);
}

/** Replacements that fail use up the restart policy's attempts. */
function hasAttempts({ view }: Plan, service: Service, { tasks }: Slot): boolean {
  const newest = tasks.at(-1);
  if (newest === undefined || !endedByItself(newest)) return true;
  return shouldRestart(newest, tasks, view.restartRules(service, newest));
}

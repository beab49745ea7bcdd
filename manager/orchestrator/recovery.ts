/**
 * Completes an update of `skep up` that has paused for a failed task, once every replica has run the
 * new spec for a while. Any later restart would otherwise look like that update's failure.
 * Other services stay paused, as in a Swarm.
 */

import { labelOf } from "../../shared/domain/labels/label-values.ts";
import { isInStack } from "../../shared/domain/labels/service-labels.ts";
import { START_TIMEOUT_LABEL } from "../../shared/domain/labels/start-timeout.ts";
import type { Service } from "../../shared/domain/objects.ts";
import { isUpdateFailure } from "../../shared/domain/specs/update-reason.ts";
import { isWanted } from "../../shared/domain/task-state.ts";
import type { Plan } from "./context.ts";
import { hasFailedByRequests } from "./policy.ts";
import { hasArrived } from "./turns.ts";
import { putService, withStatus } from "./update-status.ts";

/** Longer than the runs of most crash loops. */
const PROVEN_MS = 60_000;

const CALM_LOOK_MS = 5_000;

/** With no old task left, the errors may have had another cause. The update completes when they end. */
function planCalming(plan: Plan, service: Service): void {
  const { now, requestVerdicts } = plan.context;
  if (requestVerdicts?.hasCalmed(service, now) !== true) plan.wake(now + CALM_LOOK_MS);
  else putService(plan, service, withStatus(service, "completed", "update completed", now));
}

/** @param service is paused */
export function planRecovery(plan: Plan, service: Service): void {
  const { spec, canary, updateStatus } = service;
  const { slots, stale } = plan.view;
  if (hasFailedByRequests(service)) {
    if (canary === undefined && stale.size === 0) planCalming(plan, service);
    return;
  }
  if (labelOf(spec, START_TIMEOUT_LABEL) === undefined || !isInStack(spec)) return;
  if (canary !== undefined || stale.size > 0 || slots.size === 0) return;
  if (!isUpdateFailure(updateStatus?.reason)) return;
  let sinceMs = 0;
  for (const { tasks } of slots.values()) {
    const task = tasks.find((one) => isWanted(one) && hasArrived(service, one));
    if (task === undefined) return;
    sinceMs = Math.max(sinceMs, task.meta.updatedMs);
  }
  const provenAt = plan.waitingSince(sinceMs) + PROVEN_MS;
  const { now } = plan.context;
  if (now < provenAt) plan.wake(provenAt);
  else if (updateStatus?.state === "paused")
    putService(plan, service, withStatus(service, "completed", "update completed", now));
  else
    putService(plan, service, withStatus(service, "rollback_completed", "rollback completed", now));
}

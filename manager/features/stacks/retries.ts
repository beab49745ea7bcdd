/**
 * Decides what a deploy does for a service whose spec stays. Such a service gets no new version,
 * but a user who deploys the same file again expects another try of what has failed. The jobs that
 * other services await are up to ../start-order.
 */

import { isTimeReset, withTimeOf } from "../../../shared/domain/labels/start-timeout.ts";
import { ownerOfStep } from "../../../shared/domain/labels/step-label.ts";
import type { Service } from "../../../shared/domain/objects.ts";
import { isTerminal, isWanted } from "../../../shared/domain/task-state.ts";
import type { Instant } from "../../../shared/util/clock.ts";
import { placeOf } from "../../orchestrator/hold.ts";
import { isOneOffJob } from "../../orchestrator/policy.ts";
import { resumed } from "../../orchestrator/update-status.ts";
import type { ReadTx, WriteTx } from "../../store/types.ts";
import { isUnchanged, type WantedService } from "./service-writes.ts";

/** Returns the service with another run or a resumed update, or undefined if it needs neither. */
export function retried(
  tx: ReadTx,
  service: Service,
  now: Instant,
  rerunsJobs: boolean,
): Service | undefined {
  const isRefused = service.updateStatus?.state === "paused" && service.hold === undefined;
  if (isOneOffJob(service.spec) && !isRefused) {
    const jobIteration = (service.jobIteration ?? 0) + 1;
    return (rerunsJobs && ownerOfStep(service.spec) === undefined) || hasFailed(tx, service)
      ? { ...service, jobIteration, jobLastExecutionMs: now }
      : undefined;
  }
  const { updateStatus } = service;
  if (updateStatus?.state !== "paused" || service.canary?.phase === "waiting") return undefined;
  // A hold that is stuck ends its pause by itself.
  if (service.hold?.isStuck) return undefined;
  return resumed(service, "updating", "resumed by a deploy", now);
}

/**
 * Leaves a short time to start as it is, unless the service changes anyway or may need more time
 * now. The reset alone would be a version, which a rollback would undo instead of the last change.
 */
export function withShortTimeKept(tx: ReadTx, wanted: WantedService): WantedService {
  const { spec, stored } = wanted;
  if (stored === undefined || !isTimeReset(stored.spec, spec)) return wanted;
  const kept = { ...wanted, spec: withTimeOf(stored.spec, spec) };
  return isUnchanged(kept) && !mayNeedTime(tx, stored) ? kept : wanted;
}

function mayNeedTime(tx: ReadTx, { id, spec, updateStatus }: Service): boolean {
  // A new spec would end the update's watch over its tasks, and so its automatic rollback.
  if (updateStatus?.state === "updating") return false;
  if (updateStatus?.state === "paused") return true;
  const byAge = tx
    .by("task", "service", id)
    .toSorted((a, b) => a.meta.createdMs - b.meta.createdMs);
  const newest = [...new Map(byAge.map((task) => [placeOf(task), task])).values()];
  const completed = newest.filter(({ status }) => status.state === "complete");
  const others = byAge.filter((task) => isWanted(task) && !completed.includes(task));
  const isWhole = completed.length + others.length >= (spec.Mode?.Replicated?.Replicas ?? 1);
  return !isWhole || others.some(({ status }) => status.state !== "running");
}

/**
 * A person has asked for the specs that these services went back to by themselves, so their failed
 * updates are no news any more.
 */
export function acceptRollbacks(tx: WriteTx, unchanged: readonly WantedService[]): void {
  for (const { stored } of unchanged) {
    const service = stored && tx.get("service", stored.id);
    if (service === undefined || service.previousSpec !== undefined) continue;
    const { updateStatus, ...rest } = service;
    if (updateStatus?.state === "rollback_completed") tx.update("service", rest);
  }
}

function hasFailed(tx: ReadTx, { id, spec, jobIteration }: Service): boolean {
  const tasks = tx.by("task", "service", id).filter((task) => task.jobIteration === jobIteration);
  const goesOn = tasks.some((task) => isWanted(task) && !isTerminal(task.status.state));
  if (goesOn) return false;
  const places = new Set(tasks.map(({ slot, nodeId }) => (spec.Mode?.GlobalJob ? nodeId : slot)));
  const completed = tasks.filter(({ status }) => status.state === "complete").length;
  return completed < places.size;
}

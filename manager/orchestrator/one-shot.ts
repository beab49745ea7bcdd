/**
 * Rules for services that run to an end, such as migrations: jobs, and services whose restart
 * policy lets a task rest after exit code 0.
 */

import { NOT_RUN_AGAIN } from "../../shared/domain/labels/start-condition.ts";
import type { Service } from "../../shared/domain/objects.ts";
import type { ServiceSpec } from "../../shared/domain/spec.ts";
import type { Instant } from "../../shared/util/clock.ts";
import { isScheduled } from "../features/cron/labels.ts";
import { compareSpecs } from "./dirty.ts";
import { withVersion } from "./history.ts";
import { isJob, modeOf, replicasOf, restartRulesOf } from "./policy.ts";

export function runsToAnEnd(spec: ServiceSpec): boolean {
  return restartRulesOf(spec).condition !== "any" && !isScheduled(spec);
}

/** True if the present spec gets no tasks, because it had completed before a rollback to it. */
export function isSkipped({ spentVersion, specVersion }: Service): boolean {
  return spentVersion === specVersion;
}

/** Ends a rollback without running the service's spec again. */
export function skipped(service: Service, now: Instant): Service {
  const { specVersion } = service;
  const why = { message: NOT_RUN_AGAIN, reason: { kind: "ran-before" } } as const;
  return {
    ...service,
    spentVersion: specVersion,
    history: withVersion(service, specVersion),
    // Docker's CLI waits for running tasks in every other state.
    updateStatus: { state: "completed", startedMs: now, completedMs: now, ...why },
  };
}

/** A change that needs no new tasks does not start a run that a rollback has skipped. */
export function staysSkipped(service: Service, next: ServiceSpec): boolean {
  const { spec } = service;
  if (!isSkipped(service) || isJob(modeOf(next))) return false;
  const isSameCount = replicasOf({ spec }, 0) === replicasOf({ spec: next }, 0);
  return compareSpecs(spec, next) !== "task" && isSameCount;
}

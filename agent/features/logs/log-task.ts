/** Says which tasks have a log, and what is recorded about them. */

import { runOf, stackOrRunsStack } from "../../../shared/domain/labels/run-label.ts";
import { isBeingRemoved, keepsNoLog } from "../../../shared/features/logs/engine-errors.ts";
import type { LogTask } from "../../../shared/features/logs/search.ts";
import { ClusterError, messageOf } from "../../../shared/util/errors.ts";
import type { KnownTask } from "../../task/worker-loop.ts";

/** The output of an attached run belongs to its client, and may be the dump of a database. */
export function hasLog({ task, spec }: KnownTask): boolean {
  if (runOf(spec)?.End === "client") return false;
  return task.serviceId !== "" && spec.TaskTemplate?.LogDriver?.Name !== "none";
}

export function logTaskOf({ task, spec }: KnownTask): LogTask {
  return {
    id: task.id,
    service: task.serviceName,
    serviceId: task.serviceId,
    runOf: runOf(spec)?.Service ?? "",
    stack: stackOrRunsStack(spec) ?? "",
    slot: task.slot,
    version: task.specVersion,
    createdMs: task.meta.createdMs,
  };
}

export function isWithoutLog(error: unknown): boolean {
  return keepsNoLog(messageOf(error));
}

export function isContainerGone(error: unknown): boolean {
  const isMissing = error instanceof ClusterError && error.code === "NOT_FOUND";
  return isMissing || isBeingRemoved(messageOf(error));
}

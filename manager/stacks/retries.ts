/**
 * Decides what a deploy does for a service whose spec stays. Such a service gets no new version,
 * but a user who deploys the same file again expects another try of what has failed.
 */
import type { Instant } from "../../shared/clock.ts";
import type { Service } from "../../shared/domain/objects.ts";
import type { ServiceSpec } from "../../shared/domain/spec.ts";
import { isTerminal, isWanted } from "../../shared/domain/task-state.ts";
import { keepUnchanged } from "../../shared/stacks/same-spec.ts";
import { isScheduled } from "../cron/labels.ts";
import { compareSpecs } from "../orchestrator/dirty.ts";
import { isJob, modeOf, replicasOf } from "../orchestrator/policy.ts";
import { withStatus } from "../orchestrator/update-status.ts";
import { dependenciesOf } from "../start-order/start-order.ts";
import { nameKey } from "../store/schema.ts";
import type { ReadTx } from "../store/types.ts";
import { nameOf } from "./members.ts";
import type { WantedService } from "./service-writes.ts";

/** A new spec starts such a job. */
export function isOneOffJob(spec: ServiceSpec): boolean {
  return isJob(modeOf(spec)) && !isScheduled(spec);
}

/** Returns the keys of the names of the jobs that must complete before new tasks of these start. */
export function awaitedJobs(changed: readonly WantedService[]): ReadonlySet<string> {
  const renewed = changed.filter(
    ({ spec, stored }) =>
      stored !== undefined &&
      compareSpecs(stored.spec, keepUnchanged(stored.spec, spec)) === "task",
  );
  const dependencies = renewed.flatMap(({ spec }) => dependenciesOf(spec));
  const jobs = dependencies.filter(({ condition }) => condition === "completed");
  return new Set(jobs.map(({ service }) => nameKey(service)));
}

/** Returns the service with another run or a resumed update, or undefined if it needs neither. */
export function retried(
  tx: ReadTx,
  service: Service,
  awaited: ReadonlySet<string>,
  now: Instant,
): Service | undefined {
  if (isOneOffJob(service.spec)) {
    const state = runOf(tx, service);
    const isDue = state === "failed" || (state === "done" && awaited.has(nameKey(nameOf(service))));
    const jobIteration = (service.jobIteration ?? 0) + 1;
    return isDue ? { ...service, jobIteration, jobLastExecutionMs: now } : undefined;
  }
  const { updateStatus, ...rest } = service;
  if (updateStatus?.state !== "paused" || service.canary?.phase === "waiting") return undefined;
  return withStatus(rest, "updating", "resumed by a deploy", now);
}

function runOf(tx: ReadTx, { id, spec, jobIteration }: Service): "open" | "failed" | "done" {
  const tasks = tx.by("task", "service", id).filter((task) => task.jobIteration === jobIteration);
  const goesOn = tasks.some((task) => isWanted(task) && !isTerminal(task.status.state));
  if (goesOn || tasks.length === 0) return "open";
  const places = new Set(tasks.map(({ slot, nodeId }) => (spec.Mode?.GlobalJob ? nodeId : slot)));
  const completed = tasks.filter(({ status }) => status.state === "complete").length;
  if (completed < places.size) return "failed";
  return completed < replicasOf(spec, places.size) ? "open" : "done";
}

/** Reads policies from specs, with Swarm's defaults. Times are in milliseconds. */

import { failsCheck } from "../../shared/domain/labels/check-labels.ts";
import { labelOf } from "../../shared/domain/labels/label-values.ts";
import { hasFixedAddress } from "../../shared/domain/network/fixed-addresses.ts";
import type { Node, Service, Task } from "../../shared/domain/objects.ts";
import { DEFAULTS, type ServiceSpec } from "../../shared/domain/spec.ts";
import { mayStartJointly } from "../../shared/domain/specs/joint-start.ts";
import { wantedReplicas } from "../../shared/domain/specs/replica-range.ts";
import { mayKeepReserve } from "../../shared/domain/specs/reserve.ts";
import { orderOf } from "../../shared/domain/specs/update-order.ts";
import { compareTaskStates } from "../../shared/domain/task-state.ts";
import { hasUnseenExit, isOwnFailure } from "../../shared/domain/tasks/interrupted.ts";
import { isConnectedTo, roleOf } from "../../shared/domain/verdict/role.ts";
import { NS_PER_MS } from "../../shared/util/time-units.ts";
import { isScheduled } from "../features/cron/labels.ts";
import { type TieFacts, writesAlone } from "../volumes/ties.ts";
import { UPDATE_TIMEOUT_LABEL } from "./labels.ts";

const DEFAULT_HISTORY_LIMIT = 5;
/** Of a scheduled run. Without an end it would keep out all later ones. */
const DEFAULT_RUN_RESTARTS = 3;

export type Mode = "replicated" | "global" | "replicated-job" | "global-job";

export function modeOf(spec: ServiceSpec): Mode {
  const mode = spec.Mode;
  if (mode?.Global !== undefined) return "global";
  if (mode?.ReplicatedJob !== undefined) return "replicated-job";
  if (mode?.GlobalJob !== undefined) return "global-job";
  return "replicated";
}

/** @param tasks that the service wants now: as many as nodes for a global one */
export function replicasOf(service: Pick<Service, "scale" | "spec">, tasks: number): number {
  const { Mode: mode } = service.spec;
  if (mode?.Global !== undefined || mode?.GlobalJob !== undefined) return tasks;
  if (mode?.ReplicatedJob !== undefined) {
    const { TotalCompletions, MaxConcurrent } = mode.ReplicatedJob;
    return TotalCompletions ?? MaxConcurrent ?? DEFAULTS.job.MaxConcurrent;
  }
  return wantedReplicas(service);
}

export function isPerNode(mode: Mode): boolean {
  return mode === "global" || mode === "global-job";
}

export function isJob(mode: Mode): boolean {
  return mode === "replicated-job" || mode === "global-job";
}

/** A new spec starts such a job. */
export function isOneOffJob(spec: ServiceSpec): boolean {
  return isJob(modeOf(spec)) && !isScheduled(spec);
}

export interface RestartRules {
  readonly condition: "none" | "on-failure" | "any";
  readonly delayMs: number;
  /** 0: no limit. */
  readonly maxAttempts: number;
  /** 0: all restarts count. */
  readonly windowMs: number;
  /** An exit with 0 may be the end of its work. False for a server, whose second run does no harm. */
  readonly mayBeCommand: boolean;
}

/** @param isAwaited another service waits for this one to complete */
export function restartRulesOf(spec: ServiceSpec, isAwaited = false): RestartRules {
  const policy = spec.TaskTemplate?.RestartPolicy;
  const condition = policy?.Condition ?? DEFAULTS.restart.Condition;
  const isAJob = isJob(modeOf(spec));
  return {
    condition: condition === "any" && isAJob ? "on-failure" : condition,
    delayMs: (policy?.Delay ?? DEFAULTS.restart.Delay) / NS_PER_MS,
    maxAttempts: policy?.MaxAttempts ?? (isScheduled(spec) ? DEFAULT_RUN_RESTARTS : 0),
    windowMs: (policy?.Window ?? 0) / NS_PER_MS,
    mayBeCommand: isAJob || (condition !== "any" && (isAwaited || !isConnectedTo(spec))),
  };
}

/** True if a replacement could repeat a command that has succeeded. Only a person can tell. */
export function mayHaveDoneTheWork({ status }: Task, rules: RestartRules): boolean {
  return rules.mayBeCommand && hasUnseenExit(status);
}

export function endedByItself({ status }: Task): boolean {
  return status.state === "complete" || isOwnFailure(status);
}

/**
 * Counts the slot's earlier failures of the same spec version. A drain, a lost node or a power cut
 * is no failure, and needs no attempt.
 */
export function shouldRestart(task: Task, slot: readonly Task[], rules: RestartRules): boolean {
  if (rules.condition === "none" || mayHaveDoneTheWork(task, rules)) return false;
  if (rules.condition === "on-failure" && task.status.state === "complete") return false;
  if (rules.maxAttempts === 0 || !endedByItself(task)) return true;
  const since = rules.windowMs === 0 ? 0 : task.status.timestampMs - rules.windowMs;
  const attempts = slot.filter(
    (other) =>
      other.id !== task.id &&
      other.desiredState !== "remove" &&
      other.specVersion === task.specVersion &&
      other.jobIteration === task.jobIteration &&
      endedByItself(other) &&
      other.status.timestampMs >= since,
  );
  return attempts.length < rules.maxAttempts;
}

export interface UpdateRules {
  /** 0: all at once. */
  readonly parallelism: number;
  /** Then joint-starts.ts decides in place of `parallelism`. */
  readonly mayStartJointly: boolean;
  /** The last old task stays until its successor has been watched. */
  readonly keepsReserve: boolean;
  readonly delayMs: number;
  readonly failureAction: "pause" | "continue" | "rollback";
  readonly monitorMs: number;
  readonly maxFailureRatio: number;
  readonly startFirst: boolean;
  /** Without a new task that begins to run, the update fails. */
  readonly timeoutMs: number | undefined;
}

/** @param ties they can turn start-first into stop-first */
export function updateRulesOf(
  service: Service,
  ties: TieFacts = { waitsForVolumes: false },
): UpdateRules {
  const field =
    service.updateStatus?.state === "rollback_started" ? "RollbackConfig" : "UpdateConfig";
  const config = service.spec[field] ?? DEFAULTS.service[field];
  const startFirst =
    orderOf(service.spec, field) === "start-first" &&
    !writesAlone(service, ties) &&
    !hasFixedAddress(service.spec);
  return {
    parallelism: config.Parallelism ?? DEFAULTS.update.Parallelism,
    mayStartJointly: startFirst && field === "UpdateConfig" && mayStartJointly(service.spec),
    keepsReserve: startFirst && field === "UpdateConfig" && mayKeepReserve(service.spec),
    delayMs: (config.Delay ?? 0) / NS_PER_MS,
    failureAction: config.FailureAction ?? DEFAULTS.update.FailureAction,
    monitorMs: (config.Monitor || DEFAULTS.update.Monitor) / NS_PER_MS,
    maxFailureRatio: config.MaxFailureRatio ?? DEFAULTS.update.MaxFailureRatio,
    startFirst,
    timeoutMs: labelOf(service.spec, UPDATE_TIMEOUT_LABEL),
  };
}

/** How long an update watches a new task. */
export function monitorMs(rules: UpdateRules): number {
  return rules.delayMs >= rules.monitorMs ? rules.delayMs + 1_000 : rules.monitorMs;
}

export function isPaused({ updateStatus }: Service): boolean {
  return updateStatus?.state === "paused" || updateStatus?.state === "rollback_paused";
}

export function hasFailedByRequests({ updateStatus }: Service): boolean {
  return updateStatus?.state === "paused" && updateStatus.reason?.kind === "more-errors";
}

/** How many tasks a slot keeps. */
export function historyLimitOf(
  spec: ServiceSpec,
  clusterLimit: number = DEFAULT_HISTORY_LIMIT,
): number {
  const attempts = restartRulesOf(spec).maxAttempts;
  const limit = clusterLimit < 0 ? Number.POSITIVE_INFINITY : clusterLimit;
  // The last task tells whether a periodic command rests or has crashed.
  if (attempts === 0) return limit < 2 && roleOf(spec) === "periodic" ? 2 : limit;
  // Restarts are counted from the kept tasks. A schedule's earlier runs are kept as well.
  return isScheduled(spec) ? Math.max(attempts + 1, limit) : attempts + 1;
}

export function isLost(node: Node | undefined): boolean {
  return node === undefined || node.status.state === "down" || node.spec.Availability === "drain";
}

/** Returns the task whose state is the most advanced. Among equals, one that serves comes first. */
export function furthest(tasks: readonly Task[]): Task | undefined {
  return tasks.toSorted(
    (a, b) =>
      compareTaskStates(b.status.state, a.status.state) ||
      Number(failsCheck(a)) - Number(failsCheck(b)),
  )[0];
}

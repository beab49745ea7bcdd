/** Counts a slot's failures in a row, and says when they are a loop and when that is over. */

import type { Task } from "../../../../shared/domain/objects.ts";
import type { ServiceSpec } from "../../../../shared/domain/spec.ts";
import { isPerNode } from "../../../../shared/domain/specs/service-mode.ts";
import type { TaskReason } from "../../../../shared/domain/task-reasons/reason.ts";
import { reasonOf } from "../../../../shared/domain/task-reasons/reason-of.ts";
import type { TaskState } from "../../../../shared/domain/task-state.ts";
import { isOwnFailure } from "../../../../shared/domain/tasks/interrupted.ts";
import { SHORT_DELAY_MS } from "../../../../shared/domain/verdict/facts.ts";
import { cached } from "../../../../shared/util/cached.ts";
import type { Instant } from "../../../../shared/util/clock.ts";
import type { NodeId, TaskId } from "../../../../shared/util/ids.ts";
import { hashOf } from "../../../checks/wording.ts";
import { restartRulesOf } from "../../../orchestrator/policy.ts";

/** What is kept of a task that ended, because the store prunes such tasks. */
export interface Failure {
  readonly taskId: TaskId;
  readonly nodeId: NodeId;
  readonly specVersion: number;
  readonly template: string;
  readonly createdMs: Instant;
  readonly atMs: Instant;
  /** Absent if the task never ran. */
  readonly upMs?: number;
  readonly state: TaskState;
  readonly err: string;
  readonly reason?: TaskReason | undefined;
  readonly exitCode?: number;
}

export interface Streak {
  readonly slot: string;
  readonly count: number;
  readonly sinceMs: Instant;
  /** The longest that one of these tasks ran, without the first of a loop. Absent if none did. */
  readonly longestMs?: number;
  readonly last: Failure;
  /** The slot seems well again. Its next failure still continues the streak. */
  readonly isQuiet: boolean;
}

/** A task that has run this long is no part of a loop, however it ends. */
const UNRELATED_MS = 600_000;
const MIN_STABLE_MS = 20_000;
/** A task proves this soon that a deploy has helped, or that the service can start. */
const PROOF_MS = 8_000;
const MAX_ERROR = 1_000;
/** A command that runs for longer is restarted on purpose. */
const SHORT_RUN_MS = 60_000;
const RUNNING_MILESTONE = 5;

export function slotOf({ slot, nodeId }: Task, spec: ServiceSpec): string {
  return isPerNode(spec) ? nodeId : String(slot);
}

const templates: WeakMap<ServiceSpec, string> = new WeakMap();

/** Stays the same through a scaling and a forced update, which mend nothing. */
export function templateOf(spec: ServiceSpec): string {
  return cached(templates, spec, () =>
    hashOf(JSON.stringify({ ...spec.TaskTemplate, ForceUpdate: 0 })),
  );
}

/** Of a task whose last write was its end. Undefined if it never ran. */
export function upMsOf({ meta, milestonesMs }: Task): number | undefined {
  const startedMs = milestonesMs?.[RUNNING_MILESTONE];
  if (startedMs === undefined) return undefined;
  return Math.max(0, meta.updatedMs - meta.createdMs - startedMs);
}

/** A success counts if the service starts its command again and again. */
export function isCrash(task: Task, spec: ServiceSpec): boolean {
  if (task.status.state !== "complete") return isOwnFailure(task.status);
  const { condition, delayMs } = restartRulesOf(spec);
  return condition === "any" && delayMs <= SHORT_DELAY_MS && (upMsOf(task) ?? 0) < SHORT_RUN_MS;
}

export function failureOf(task: Task, spec: ServiceSpec): Failure {
  const { state, err = "", container } = task.status;
  const upMs = upMsOf(task);
  const exitCode = state === "complete" ? 0 : container?.exitCode || undefined;
  return {
    taskId: task.id,
    nodeId: task.nodeId,
    specVersion: task.specVersion,
    template: templateOf(spec),
    createdMs: task.meta.createdMs,
    atMs: task.meta.updatedMs,
    ...(upMs !== undefined && { upMs }),
    state,
    err: err.slice(0, MAX_ERROR),
    reason: reasonOf(task.status),
    ...(exitCode !== undefined && { exitCode }),
  };
}

export function withFailure(before: Streak | undefined, slot: string, last: Failure): Streak {
  const streak = before && afterRun(before, last.template, last.upMs);
  // The first task may have run for minutes before the fault began, which says nothing of the loop.
  const earlierMs = streak?.count === 1 ? undefined : streak?.longestMs;
  const runs = [earlierMs, last.upMs].filter((ms) => ms !== undefined);
  // A loop that seemed over begins anew. A first failure alone was never a problem.
  const goesOn = streak !== undefined && (!streak.isQuiet || streak.count === 1);
  return {
    slot,
    count: (streak?.count ?? 0) + 1,
    sinceMs: goesOn ? streak.sinceMs : last.atMs,
    ...(runs.length > 0 && { longestMs: Math.max(...runs) }),
    last,
    isQuiet: false,
  };
}

/**
 * The streak after a later task of the slot has run for `upMs`. Undefined if the streak is over.
 *
 * |   | the streak      | the task                                     | result |
 * |---|-----------------|----------------------------------------------|--------|
 * | a | one failure     | runs                                         | quiet  |
 * | b | one failure     | has run for ten minutes                      | over   |
 * | c | a loop          | has run for twice the longest run, and more  | over   |
 * | d | a loop          | has another template, and has run for 8 s    | quiet  |
 * | e | none ever ran   | has run for 8 s                              | quiet  |
 */
export function afterRun(
  streak: Streak,
  template: string,
  upMs: number | undefined,
): Streak | undefined {
  if (upMs === undefined) return streak;
  const { count, longestMs, last } = streak;
  const stableMs = count === 1 ? UNRELATED_MS : 2 * (longestMs ?? 0) + MIN_STABLE_MS;
  if (upMs >= stableMs) return undefined;
  const isProof = upMs >= PROOF_MS && (template !== last.template || longestMs === undefined);
  return !streak.isQuiet && (count === 1 || isProof) ? { ...streak, isQuiet: true } : streak;
}

/**
 * Decides when a job with the label `skep.cron` runs. A run is an iteration of the job. It is written
 * in one transaction with the next tick, so every tick is decided once, even across failovers.
 */

import { labelOf } from "../../../shared/domain/labels/label-values.ts";
import type { JobRun, JobSchedule, Service } from "../../../shared/domain/objects.ts";
import type { ServiceSpec } from "../../../shared/domain/spec.ts";
import type { Instant } from "../../../shared/util/clock.ts";
import { isSame } from "../../../shared/util/is-same.ts";
import { type CronTimes, parseCron } from "./cron-times.ts";
import { CRON_LABEL, OVERLAP_LABEL, type Overlap, TIMEZONE_LABEL, WINDOW_LABEL } from "./labels.ts";

export const KEPT_RUNS = 20;
const DEFAULT_WINDOW_MS = 3_600_000;
/**
 * If the clock is set back by less than this, all ticks that have passed stay decided. A decision
 * that lies further ahead is from a leader whose clock was wrong, and must not delay the schedule.
 */
const WRONG_CLOCK_MS = 3_600_000;
/** A run is too long at this multiple of the longest earlier run, plus this time for a slow start. */
const TOO_LONG = { factor: 3, marginMs: 30_000 };
/** Without an earlier run to compare with, a run is too long once it has blocked so many ticks. */
const MAX_BLOCKED_TICKS = 3;

export interface ScheduleRules {
  readonly expression: string;
  readonly timezone: string;
  readonly overlap: Overlap;
  /** How late a run may start. */
  readonly windowMs: number;
}

export function scheduleRulesOf(spec: ServiceSpec): ScheduleRules | undefined {
  const expression = labelOf(spec, CRON_LABEL);
  if (expression === undefined) return undefined;
  return {
    expression,
    // An unknown time zone is kept, because in UTC the job would run at the wrong times.
    timezone: spec.Labels?.[TIMEZONE_LABEL.name] ?? "UTC",
    overlap: labelOf(spec, OVERLAP_LABEL) ?? "skip",
    windowMs: labelOf(spec, WINDOW_LABEL) ?? DEFAULT_WINDOW_MS,
  };
}

/** Returns undefined if this machine does not know the time zone. */
function timesOf(spec: ServiceSpec): CronTimes | undefined {
  const rules = scheduleRulesOf(spec);
  return rules && parseCron(rules.expression, rules.timezone);
}

export function hasSameTimes(a: ServiceSpec, b: ServiceSpec): boolean {
  return [CRON_LABEL, TIMEZONE_LABEL].every(({ name }) => a.Labels?.[name] === b.Labels?.[name]);
}

/** Returns the schedule for a job's new spec. A change of times forgets the ticks before `now`. */
export function scheduleOf(service: Service, now: Instant): JobSchedule {
  const { spec, previousSpec, schedule, jobLastExecutionMs: startedMs } = service;
  if (schedule !== undefined && hasSameTimes(spec, previousSpec ?? {})) return schedule;
  // A job that had no schedule may still run.
  const runs: readonly JobRun[] = startedMs === undefined ? [] : [{ startedMs, result: "running" }];
  return scheduledFrom({ paused: false, runs, ...schedule }, spec, now);
}

/** Skips the ticks before `now`. */
export function scheduledFrom(
  schedule: Omit<JobSchedule, "decidedMs">,
  spec: ServiceSpec,
  now: Instant,
): JobSchedule {
  const { nextMs: _, ...kept } = schedule;
  const times = timesOf(spec);
  let nextMs = times?.next(now);
  // If a clock was ahead, the next tick's run may have started before its time.
  const isStarted = ({ tickMs, startedMs }: JobRun): boolean =>
    tickMs === nextMs && startedMs !== undefined;
  while (nextMs !== undefined && schedule.runs.some(isStarted)) nextMs = times?.next(nextMs);
  return { ...kept, decidedMs: now, ...(nextMs !== undefined && { nextMs }) };
}

/** Returns the runs that started, ended or did not take place, oldest first. */
export function changedRuns(before: Service | undefined, after: Service): readonly JobRun[] {
  const known = before?.schedule?.runs ?? [];
  return (after.schedule?.runs ?? []).filter((run) => !known.some((one) => isSame(one, run)));
}

export function currentRun(schedule: JobSchedule): JobRun | undefined {
  return schedule.runs.find(({ result }) => result === "running");
}

/** The tasks of a run that has timed out must stop, and get no replacement. */
export function hasTimedOut(schedule: JobSchedule | undefined): boolean {
  return (
    schedule?.runs.findLast(({ startedMs }) => startedMs !== undefined)?.result === "timed-out"
  );
}

export interface BlockingRun {
  readonly startedMs: Instant;
  /** Of the earlier runs that have succeeded. */
  readonly longestMs: number | undefined;
}

/** Returns the current run if it is too long, and has kept another from starting. */
export function blockingRun({ spec, schedule }: Service, now: Instant): BlockingRun | undefined {
  const { startedMs } = (schedule && currentRun(schedule)) ?? {};
  if (schedule === undefined || schedule.paused || startedMs === undefined) return undefined;
  if (scheduleRulesOf(spec)?.overlap === "replace") return undefined;
  const { runs, nextMs } = schedule;
  const skipped = runs.filter(
    ({ result, tickMs = 0 }) => result === "skipped" && tickMs >= startedMs,
  );
  // With `queue`, the ticks wait without a record.
  const due =
    nextMs !== undefined && nextMs <= now
      ? timesOf(spec)
          ?.last(MAX_BLOCKED_TICKS, now)
          .filter((tick) => tick >= nextMs)
      : [];
  const blocked = skipped.length + (due?.length ?? 0);
  const times = runs.flatMap((run) =>
    run.result === "complete" ? (run.endedMs ?? 0) - (run.startedMs ?? 0) : [],
  );
  const longestMs = times.length === 0 ? undefined : Math.max(...times);
  const isTooLong =
    longestMs === undefined
      ? blocked >= MAX_BLOCKED_TICKS
      : blocked > 0 && now - startedMs > TOO_LONG.factor * longestMs + TOO_LONG.marginMs;
  return isTooLong ? { startedMs, longestMs } : undefined;
}

/** Starts a run in place of the current one. */
export function startedJob(
  service: Service,
  schedule: JobSchedule,
  now: Instant,
  tickMs?: Instant,
): Service {
  const { runs } = endedRun(schedule, "replaced", now);
  const run = {
    ...(tickMs !== undefined && { tickMs }),
    startedMs: now,
    result: "running",
  } as const;
  return {
    ...service,
    jobIteration: (service.jobIteration ?? -1) + 1,
    jobLastExecutionMs: now,
    schedule: { ...schedule, runs: lastRuns([...runs, run]) },
  };
}

export function endedRun(
  schedule: JobSchedule,
  result: "complete" | "failed" | "lost" | "timed-out" | "replaced" | "stopped",
  endedMs: Instant,
): JobSchedule {
  const end = (run: JobRun): JobRun =>
    run.result === "running" ? { ...run, endedMs, result } : run;
  const runs = schedule.runs.map(end);
  return { ...schedule, runs, ...(result === "complete" && { lastSuccessMs: endedMs }) };
}

/** Says what to write now, or else when to decide again. */
export type TickPlan =
  | { readonly kind: "write"; readonly service: Service }
  | { readonly kind: "wait"; readonly until: Instant | undefined };

export function planTick(service: Service, schedule: JobSchedule, now: Instant): TickPlan {
  const { nextMs, decidedMs, paused } = schedule;
  const { spec } = service;
  if (decidedMs > now + WRONG_CLOCK_MS) return write(service, scheduledFrom(schedule, spec, now));
  if (paused || nextMs === undefined || now < nextMs) {
    return { kind: "wait", until: paused ? undefined : nextMs };
  }
  const rules = scheduleRulesOf(spec);
  const times = timesOf(spec);
  if (rules === undefined || times === undefined) return { kind: "wait", until: undefined };
  const isOnly = (times.next(nextMs) ?? now + 1) > now;
  const ticks = isOnly ? [nextMs] : times.last(KEPT_RUNS, now).filter((tick) => tick >= nextMs);
  const latest = ticks.at(-1) ?? nextMs;
  const isLate = now - latest > rules.windowMs;
  const run = currentRun(schedule);
  if (run !== undefined && rules.overlap === "queue" && !isLate) {
    return { kind: "wait", until: latest + rules.windowMs + 1 };
  }
  const starts = !isLate && (run === undefined || rules.overlap === "replace");
  const passed = (starts ? ticks.slice(0, -1) : ticks).map((tickMs) =>
    passedTick(schedule, tickMs),
  );
  const runs = lastRuns([...schedule.runs, ...passed]);
  const next = scheduledFrom({ ...schedule, runs }, spec, now);
  return starts
    ? { kind: "write", service: startedJob(service, next, now, latest) }
    : write(service, next);
}

function write(service: Service, schedule: JobSchedule): TickPlan {
  return { kind: "write", service: { ...service, schedule } };
}

function passedTick({ runs }: JobSchedule, tickMs: Instant): JobRun {
  const wasBusy = runs.some(
    ({ startedMs = Number.POSITIVE_INFINITY, endedMs = Number.POSITIVE_INFINITY }) =>
      startedMs <= tickMs && tickMs < endedMs,
  );
  return { tickMs, result: wasBusy ? "skipped" : "missed" };
}

/**
 * However many ticks are skipped, keeps the last run that has started, and the last success, which
 * shows how long a run takes.
 */
function lastRuns(runs: readonly JobRun[]): readonly JobRun[] {
  const excess = runs.length - KEPT_RUNS;
  const started = runs.findLast(({ startedMs }) => startedMs !== undefined);
  const success = runs.findLast(({ result }) => result === "complete");
  return runs.filter((run, i) => i >= excess || run === started || run === success);
}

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

const KEPT_RUNS = 20;
const DEFAULT_WINDOW_MS = 3_600_000;
/**
 * If the clock is set back by less than this, all ticks that have passed stay decided. A decision
 * that lies further ahead is from a leader whose clock was wrong, and must not delay the schedule.
 */
const WRONG_CLOCK_MS = 3_600_000;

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
  result: "complete" | "failed" | "lost" | "replaced" | "stopped",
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

/** Keeps the current run, however many ticks it has skipped. */
function lastRuns(runs: readonly JobRun[]): readonly JobRun[] {
  const excess = runs.length - KEPT_RUNS;
  return runs.filter(({ result }, i) => i >= excess || result === "running");
}

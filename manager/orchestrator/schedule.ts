/**
 * Decides when a job with the label `skep.cron` runs. A run is an iteration of the job. It is written
 * in one transaction with the next tick, so every tick is decided once, even across failovers.
 */
import type { Instant } from "../../shared/clock.ts";
import { type CronTimes, parseCron } from "../../shared/cron.ts";
import { labelOf } from "../../shared/domain/label-values.ts";
import type { JobRun, JobSchedule, Service } from "../../shared/domain/objects.ts";
import type { ServiceSpec } from "../../shared/domain/spec.ts";
import { parseDuration } from "../../shared/duration.ts";
import { isSame } from "../is-same.ts";

const CRON = "skep.cron";
const TIMEZONE = "skep.cron.timezone";
const KEPT_RUNS = 20;
const DEFAULT_WINDOW_MS = 3_600_000;
/**
 * If the clock is set back by less, all ticks that have passed stay decided. By more, the last
 * decision is from a leader whose clock was ahead, and the schedule must not wait that long.
 */
const WRONG_CLOCK_MS = 3_600_000;

export interface ScheduleRules {
  readonly expression: string;
  readonly timezone: string;
  /** What happens to a tick while the run before still goes on. */
  readonly overlap: "skip" | "queue" | "replace";
  /** How late a run may start. */
  readonly windowMs: number;
}

export function scheduleRulesOf(spec: ServiceSpec): ScheduleRules | undefined {
  const expression = labelOf(spec, CRON);
  if (expression === undefined) return undefined;
  return {
    expression,
    // Also one that this machine does not know: in UTC the job would run at the wrong times.
    timezone: spec.Labels?.[TIMEZONE] ?? "UTC",
    overlap: (labelOf(spec, "skep.cron.overlap") ?? "skip") as ScheduleRules["overlap"],
    windowMs: parseDuration(labelOf(spec, "skep.cron.window") ?? "") ?? DEFAULT_WINDOW_MS,
  };
}

/** Undefined if this machine does not know the time zone. */
function timesOf(spec: ServiceSpec): CronTimes | undefined {
  const rules = scheduleRulesOf(spec);
  return rules && parseCron(rules.expression, rules.timezone);
}

export function hasSameTimes(a: ServiceSpec, b: ServiceSpec): boolean {
  return [CRON, TIMEZONE].every((label) => a.Labels?.[label] === b.Labels?.[label]);
}

/** The schedule of a job with a new spec. A change of its times forgets the ticks before `now`. */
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
  // With a clock that was ahead, it may have started before its time.
  const isStarted = ({ tickMs, startedMs }: JobRun): boolean =>
    tickMs === nextMs && startedMs !== undefined;
  while (nextMs !== undefined && schedule.runs.some(isStarted)) nextMs = times?.next(nextMs);
  return { ...kept, decidedMs: now, ...(nextMs !== undefined && { nextMs }) };
}

/** The runs that started, ended or did not take place, oldest first. */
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
  result: "complete" | "failed" | "lost" | "replaced",
  endedMs: Instant,
): JobSchedule {
  const end = (run: JobRun): JobRun =>
    run.result === "running" ? { ...run, endedMs, result } : run;
  const runs = schedule.runs.map(end);
  return { ...schedule, runs, ...(result === "complete" && { lastSuccessMs: endedMs }) };
}

/** What to write now, or else when to decide again. */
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

/**
 * Derives a container's health from its probes, by Docker's rules. Probes start one interval after
 * the last one's end. During the start period the start interval applies and failures don't count.
 * One success means healthy, `retries` failures in a row mean unhealthy.
 */

import type { HealthConfig } from "../../shared/domain/spec.ts";
import type { Instant } from "../../shared/util/clock.ts";
import { NS_PER_MS } from "../../shared/util/time-units.ts";

export interface HealthPlan {
  /** `CMD-SHELL` is already wrapped in `/bin/sh -c`. */
  readonly argv: readonly string[];
  readonly intervalMs: number;
  readonly timeoutMs: number;
  readonly retries: number;
  readonly startPeriodMs: number;
  readonly startIntervalMs: number;
}

export interface HealthState {
  readonly status: "starting" | "healthy" | "unhealthy";
  readonly failingStreak: number;
  readonly startedMs: Instant;
  readonly nextProbeMs: Instant;
}

export interface ProbeResult {
  readonly beganMs: Instant;
  readonly endedMs: Instant;
  /** -1: the probe timed out or could not run. */
  readonly exitCode: number;
}

const DEFAULT_INTERVAL_MS = 30_000;
const DEFAULT_TIMEOUT_MS = 30_000;
export const DEFAULT_RETRIES = 3;
const DEFAULT_START_INTERVAL_MS = 5_000;
const EARLY_INTERVAL_MS = 250;

/** Null without an enabled health check. */
export function planHealth(config: HealthConfig | undefined): HealthPlan | null {
  const [kind, ...rest] = config?.Test ?? [];
  if (config === undefined || kind === undefined || kind === "NONE" || kind === "") return null;
  const argv = kind === "CMD-SHELL" ? ["/bin/sh", "-c", rest.join(" ")] : rest;
  if (argv.length === 0 || (kind !== "CMD" && kind !== "CMD-SHELL")) return null;
  return {
    argv,
    intervalMs: orDefault(config.Interval, DEFAULT_INTERVAL_MS),
    timeoutMs: orDefault(config.Timeout, DEFAULT_TIMEOUT_MS),
    retries: config.Retries === undefined || config.Retries <= 0 ? DEFAULT_RETRIES : config.Retries,
    startPeriodMs: (config.StartPeriod ?? 0) / NS_PER_MS,
    startIntervalMs: orDefault(config.StartInterval, DEFAULT_START_INTERVAL_MS),
  };
}

function orDefault(nanos: number | undefined, defaultMs: number): number {
  return nanos === undefined || nanos <= 0 ? defaultMs : nanos / NS_PER_MS;
}

export function startHealth(plan: HealthPlan, startedMs: Instant): HealthState {
  const state = { status: "starting", failingStreak: 0, startedMs, nextProbeMs: 0 } as const;
  return { ...state, nextProbeMs: nextProbe(plan, state, startedMs) };
}

export function applyProbe(plan: HealthPlan, state: HealthState, probe: ProbeResult): HealthState {
  const judged = judge(plan, state, probe);
  return { ...judged, nextProbeMs: nextProbe(plan, judged, probe.endedMs) };
}

function judge(plan: HealthPlan, state: HealthState, probe: ProbeResult): HealthState {
  if (probe.exitCode === 0) return { ...state, status: "healthy", failingStreak: 0 };
  const forgiven =
    state.status === "starting" && probe.beganMs - state.startedMs < plan.startPeriodMs;
  if (forgiven) return state;
  const failingStreak = state.failingStreak + 1;
  const status = failingStreak >= plan.retries ? "unhealthy" : state.status;
  return { ...state, status, failingStreak };
}

function nextProbe(plan: HealthPlan, state: HealthState, fromMs: Instant): Instant {
  const inStartPeriod =
    state.status === "starting" && fromMs - state.startedMs < plan.startPeriodMs;
  return fromMs + (inStartPeriod ? plan.startIntervalMs : plan.intervalMs);
}

/** The time until a container's first probe, if no start interval shortens it. */
export function firstProbeMs({
  Interval,
  StartPeriod,
  StartInterval,
}: HealthConfig): number | undefined {
  return StartPeriod && StartInterval ? undefined : orDefault(Interval, DEFAULT_INTERVAL_MS);
}

/**
 * Returns the settings that probe a new container every 250 ms, until it passes or its first probe
 * that counts would be due. Failures count from then on, so it turns unhealthy no sooner than
 * without them. Undefined if the container has no check, or a start interval of its own.
 *
 * @param ofImage fills in what `own` leaves open, as the engine does
 */
export function earlyProbes(
  own: HealthConfig = {},
  ofImage: HealthConfig = {},
): Pick<HealthConfig, "StartPeriod" | "StartInterval"> | undefined {
  const plan = planHealth({
    Test: (own.Test?.length ? own.Test : ofImage.Test) ?? [],
    Interval: own.Interval || ofImage.Interval || 0,
    StartPeriod: own.StartPeriod || ofImage.StartPeriod || 0,
  });
  if (plan === null || own.StartInterval || ofImage.StartInterval) return undefined;
  const { intervalMs, startPeriodMs, startIntervalMs } = plan;
  if (intervalMs <= EARLY_INTERVAL_MS && startPeriodMs === 0) return undefined;
  const periodMs = Math.max(intervalMs, startPeriodMs > 0 ? startPeriodMs + startIntervalMs : 0);
  return {
    StartPeriod: Math.ceil(periodMs) * NS_PER_MS,
    StartInterval: EARLY_INTERVAL_MS * NS_PER_MS,
  };
}

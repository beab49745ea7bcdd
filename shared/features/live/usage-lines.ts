/** Turns measurements at any times into lines of a chart with equal steps. */
import type { Instant } from "../../util/clock.ts";
import type { UsageChart, UsageLine } from "./protocol.ts";

export interface UsagePoint {
  readonly id: string;
  readonly atMs: Instant;
  readonly cpu: number;
  readonly memoryBytes: number;
}

export interface ChartRange {
  readonly fromMs: Instant;
  readonly toMs: Instant;
  /** Fewer, if it was measured more rarely. */
  readonly points: number;
}

const MAX_LINES = 100;

/** Averages of each step, from measurements in order. */
export function usageChart(measured: readonly UsagePoint[], range: ChartRange): UsageChart {
  const { fromMs, toMs } = range;
  const inRange = measured.filter(({ atMs }) => atMs >= fromMs && atMs < toMs);
  const byId = Map.groupBy(inRange, ({ id }) => id);
  const count = pointCount([...byId.values()], range);
  const stepMs = (toMs - fromMs) / count;
  const lines = [...byId].map(([id, points]) => lineOf(id, points, { fromMs, stepMs, count }));
  lines.sort((a, b) => total(b) - total(a) || (a.id < b.id ? -1 : 1));
  return {
    timesMs: Array.from({ length: count }, (_, step) => Math.round(fromMs + step * stepMs)),
    lines: lines.slice(0, MAX_LINES),
  };
}

/** Each step should have a measurement, or the lines would have holes. */
function pointCount(
  series: readonly (readonly UsagePoint[])[],
  { fromMs, toMs, points }: ChartRange,
): number {
  const longest = series.reduce((a, b) => (b.length > a.length ? b : a), []);
  const periods = longest.slice(1).map(({ atMs }, at) => atMs - (longest[at]?.atMs ?? atMs));
  const usualMs = periods.sort((a, b) => a - b)[Math.floor(periods.length / 2)] ?? 0;
  if (usualMs <= 0) return points;
  // Timers are a little late.
  return Math.max(1, Math.min(points, Math.floor((toMs - fromMs) / (1.2 * usualMs))));
}

interface Steps {
  readonly fromMs: Instant;
  readonly stepMs: number;
  readonly count: number;
}

function lineOf(id: string, points: readonly UsagePoint[], steps: Steps): UsageLine {
  const sums = Array.from({ length: steps.count }, () => ({ times: 0, cpu: 0, memory: 0 }));
  for (const { atMs, cpu, memoryBytes } of points) {
    const sum = sums[Math.floor((atMs - steps.fromMs) / steps.stepMs)];
    if (sum === undefined) continue;
    sum.times += 1;
    sum.cpu += cpu;
    sum.memory += memoryBytes;
  }
  return {
    id,
    cpu: sums.map(({ times, cpu }) => (times === 0 ? null : round(cpu / times, 1_000))),
    memoryBytes: sums.map(({ times, memory }) => (times === 0 ? null : round(memory / times, 1))),
  };
}

function round(value: number, parts: number): number {
  return Math.round(value * parts) / parts;
}

function total({ cpu }: UsageLine): number {
  return cpu.reduce<number>((sum, one) => sum + (one ?? 0), 0);
}

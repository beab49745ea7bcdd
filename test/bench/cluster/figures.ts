/** This file holds the figures that one run measures, and those that follow from them. */
import type { Figure } from "../beside.ts";
import { quantile } from "../raft/quantile.ts";

/** CPU times are the leader's. The lists have each task's time from its request to RUNNING, sorted. */
export interface Figures {
  readonly joinCpuMs: number;
  readonly burstCpuMs: number;
  readonly burstPauseMs: number;
  readonly leaderMiB: number;
  readonly burstMs: readonly number[];
  /** Single services during the burst. */
  readonly amongMs: readonly number[];
  readonly quietMs: readonly number[];
}

export function tasksPerSecond({ burstMs }: Pick<Figures, "burstMs">): number {
  return Math.round((1_000 * burstMs.length) / quantile(burstMs, 1));
}

export function leaderMsPerTask({ burstCpuMs, burstMs }: Figures): number {
  return burstCpuMs / burstMs.length;
}

export function joinFigure(joinCpuMs: number): Figure {
  return { name: "the leader's CPU for all joins, s", value: joinCpuMs / 1_000, aim: 0.5 };
}

function mean(values: readonly number[]): number {
  return values.reduce((sum, one) => sum + one, 0) / values.length;
}

export function burstFigures(figures: Figures): readonly Figure[] {
  const { burstMs, amongMs, quietMs } = figures;
  return [
    { name: "the burst, s", value: quantile(burstMs, 1) / 1_000 },
    { name: "the leader's CPU for a task, ms", value: leaderMsPerTask(figures) },
    { name: "the leader's longest pause in the burst, ms", value: figures.burstPauseMs },
    { name: "the leader's memory after the burst, MiB", value: figures.leaderMiB },
    { name: "a single service in the burst, mean, ms", value: mean(amongMs) },
    { name: "a single service in the burst, p50, ms", value: quantile(amongMs, 0.5) },
    { name: "a single service in the burst, p99, ms", value: quantile(amongMs, 0.99) },
    { name: "a single service on a quiet cluster, p50, ms", value: quantile(quietMs, 0.5) },
    { name: "a single service on a quiet cluster, p99, ms", value: quantile(quietMs, 0.99) },
  ];
}

/** Networks may double each of these. */
export function networkFigures(figures: Figures): readonly Figure[] {
  return [
    { name: "the leader's CPU for a task, ms", value: leaderMsPerTask(figures) },
    { name: "the burst, s", value: quantile(figures.burstMs, 1) / 1_000 },
    { name: "a single service in the burst, p50, ms", value: quantile(figures.amongMs, 0.5) },
  ].map((figure) => ({ ...figure, aim: 2 }));
}

/** This file holds the figures that one run measures, and those that follow from them. */
import { quantile } from "../raft/quantile.ts";

/** CPU times are the leader's. The lists have each task's time from its request to RUNNING, sorted. */
export interface Figures {
  readonly joinCpuMs: number;
  readonly burstCpuMs: number;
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

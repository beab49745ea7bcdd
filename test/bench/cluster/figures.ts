/** What a run measures of Skep and of SwarmKit alike. */
import { table } from "../../../cli/output.ts";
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

const ROWS: Readonly<Record<string, (figures: Figures) => number>> = {
  "tasks to RUNNING a second": tasksPerSecond,
  "the leader's CPU for a task, ms": leaderMsPerTask,
  "the leader's CPU for all joins, s": ({ joinCpuMs }) => joinCpuMs / 1_000,
  "the leader's memory, MiB": ({ leaderMiB }) => leaderMiB,
  "a single service, p50, ms": ({ quietMs }) => quantile(quietMs, 0.5),
  "a single service, p99, ms": ({ quietMs }) => quantile(quietMs, 0.99),
  "the same in the burst, p50, ms": ({ amongMs }) => quantile(amongMs, 0.5),
  "the same in the burst, p99, ms": ({ amongMs }) => quantile(amongMs, 0.99),
};

export function comparison(ours: Figures, theirs: Figures): string {
  const text = (value: number): string => String(Number(value.toPrecision(3)));
  return table(
    Object.entries(ROWS).map(([name, of]) => ({
      name,
      skep: text(of(ours)),
      swarmKit: text(of(theirs)),
      ratio: text(of(ours) / of(theirs)),
    })),
    { name: "", skep: "SKEP", swarmKit: "SWARMKIT", ratio: "RATIO" },
  );
}

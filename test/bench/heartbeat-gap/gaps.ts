/** The gaps between heartbeats and the elections that managers have seen. */
import { DEFAULT_TIMING, type RaftDetails } from "../../../manager/raft/options.ts";
import type { BenchCluster } from "../raft/cluster.ts";

/** The election timeout lies between these two. */
export const TIMEOUT_MS = DEFAULT_TIMING.electionTicks * DEFAULT_TIMING.tickMs;
export const LONGEST_MS = TIMEOUT_MS + DEFAULT_TIMING.electionSpreadTicks * DEFAULT_TIMING.tickMs;

export interface Seen {
  readonly gapMs: number;
  readonly elections: number;
}

export async function detailsOf(cluster: BenchCluster): Promise<readonly RaftDetails[]> {
  const all = await Promise.all(cluster.managers.map((one) => one.ask("details")));
  return all.map((one) => one.details);
}

export function seenIn(details: readonly RaftDetails[]): Seen {
  return {
    gapMs: Math.max(...details.map((one) => one.leaderGapMs)),
    elections: details.reduce((sum, one) => sum + one.elections, 0),
  };
}

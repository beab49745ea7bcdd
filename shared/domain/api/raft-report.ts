/** The state of Raft on one manager, as the API shows it. */
import type { ApiComparison } from "./state-comparison.ts";

export interface RaftMember {
  readonly NodeID: string;
  /** These three are absent until the node has described itself. */
  readonly Hostname?: string;
  readonly Version?: string;
  readonly Level?: number;
  readonly RaftID: string;
  readonly Addr: string;
  readonly Role: "leader" | "learner" | "follower";
  readonly Reachable: boolean;
  /** The last entry that the member is known to have. Only the leader tells. */
  readonly Match?: number;
  /** How many entries the member lacks. Only the leader tells. */
  readonly Lag?: number;
}

export interface RaftStatus {
  readonly RaftID: string;
  readonly Role: "leader" | "follower" | "candidate" | "learner" | "stopped";
  /** False also for a new leader, while it applies what earlier ones have committed. */
  readonly Leads: boolean;
  /** The leader's node id, or empty. */
  readonly Leader: string;
  readonly Term: number;
  readonly Commit: number;
  readonly Applied: number;
  readonly FirstIndex: number;
  readonly LastIndex: number;
  readonly LogBytes: number;
  readonly SnapshotIndex: number;
  readonly SnapshotBytes: number;
  /** The number of elections that this manager has started. */
  readonly Elections: number;
  readonly LeaderChanges: number;
  /** The leader's longest silence in the last 20 seconds, as a follower has seen it. */
  readonly LeaderGapMs: number;
  /** How often Raft's thread was blocked for more than a tick. */
  readonly Stalls: number;
  readonly DiskFull: boolean;
  readonly Members: readonly RaftMember[];
  /** Null before the first one. */
  readonly Comparison: ApiComparison | null;
}

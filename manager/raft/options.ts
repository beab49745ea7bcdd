/** What a manager needs to take part in consensus, and what it gets back. */
import type { NodeId } from "../../shared/util/ids.ts";
import type { Logger } from "../../shared/util/logger.ts";
import type { Consensus, StateMachine } from "./consensus.ts";
import type { HistogramCounts } from "./histogram.ts";
import type { JoinRequest, JoinResponse } from "./peers/transport.ts";

export interface TlsMaterial {
  readonly certPem: string;
  readonly keyPem: string;
  /** There are two roots during a root rotation. */
  readonly caPem: string;
}

export type StartMode =
  | { readonly kind: "bootstrap" }
  /** Asks these control ports to join. */
  | { readonly kind: "join"; readonly remoteAddrs: readonly string[] }
  /** `forceNewCluster` makes this manager the only member. */
  | { readonly kind: "restart"; readonly forceNewCluster: boolean };

/**
 * Seals the data keys on disk. `local` is a random key in a file beside them (mode 0600). It is not
 * the TLS key: another process renews that one, and a crash between both writes would lose the
 * state.
 */
export type SealingKey =
  { readonly kind: "local" } | { readonly kind: "unlock-key"; readonly key: Uint8Array };

export type KeyChange =
  /** Adds a data key; the previous sealing key still works. */
  | { readonly kind: "rotate"; readonly sealingKey: SealingKey }
  /** The certificate has the new key too, so the previous one stops working. */
  | { readonly kind: "settle" };

/** From SwarmSpec.Raft; can change at run time. */
export interface LogPolicy {
  readonly snapshotInterval: number;
  readonly keepOldSnapshots: number;
  /** Slow followers need no snapshot while these are kept. */
  readonly logEntriesForSlowFollowers: number;
}

export const DEFAULT_LOG_POLICY: LogPolicy = {
  snapshotInterval: 10_000,
  keepOldSnapshots: 0,
  logEntriesForSlowFollowers: 500,
};

/** Followers replace a silent leader after `electionTicks` and up to `electionSpreadTicks` more. */
export interface RaftTiming {
  readonly tickMs: number;
  readonly heartbeatTicks: number;
  readonly electionTicks: number;
  readonly electionSpreadTicks: number;
}

/** 500 to 800 ms. FastFailover settles split votes. */
export const DEFAULT_TIMING: RaftTiming = {
  tickMs: 50,
  heartbeatTicks: 2,
  electionTicks: 10,
  electionSpreadTicks: 6,
};

export interface ConsensusOptions {
  readonly stateDir: string;
  /** host:port of the control port. */
  readonly listenAddr: string;
  /** host:port at which other nodes reach the control port. */
  readonly advertiseAddr: string;
  readonly raftPort: number;
  readonly nodeId: NodeId;
  readonly clusterId: string;
  readonly mode: StartMode;
  readonly tls: TlsMaterial;
  readonly sealingKey: SealingKey;
  readonly machine: StateMachine;
  /** False for state machines that are no store, in tests and benchmarks. */
  readonly storeEntries?: boolean;
  readonly logger: Logger;
  readonly logPolicy?: LogPolicy;
  readonly timing?: RaftTiming;
  readonly signal?: AbortSignal;
}

export interface RaftDetails {
  readonly fsync: HistogramCounts;
  /** From proposal to commit, on the leader. */
  readonly commit: HistogramCounts;
  readonly snapshot: HistogramCounts;
  readonly applyLag: number;
  readonly logBytes: number;
  readonly firstIndex: number;
  readonly lastIndex: number;
  /** Like `lastIndex`, but with the entries that are not on the disk yet. */
  readonly appendedIndex: number;
  readonly snapshotIndex: number;
  /** Of the newest snapshot's file, or 0. */
  readonly snapshotBytes: number;
  /** Each member's last matching index; empty unless this manager leads. */
  readonly matches: readonly { readonly raftId: number; readonly match: number }[];
  readonly elections: number;
  readonly leaderChanges: number;
  /** The leader's longest silence in the last 20 s; followers only. */
  readonly leaderGapMs: number;
  /** Counts how often the raft thread was blocked for more than a tick. */
  readonly stalls: number;
  readonly diskFull: boolean;
  readonly diskHangs: boolean;
  readonly messagesSent: number;
  readonly messagesReceived: number;
  readonly messagesDropped: number;
}

export type StopCause =
  | { readonly kind: "stopped" }
  /** This node was demoted or removed. */
  | { readonly kind: "removed" }
  /** The process must end. */
  | { readonly kind: "failed"; readonly error: Error };

export interface RunningConsensus extends Consensus {
  readonly raftId: number;
  readonly stopped: Promise<StopCause>;
  stop(): Promise<void>;
  /** Leader only: admits a manager, or notes its new address. */
  join(request: JoinRequest): Promise<JoinResponse>;
  /** Open connections keep the old certificate. */
  updateTls(tls: TlsMaterial): Promise<void>;
  changeKeys(change: KeyChange): Promise<void>;
  setLogPolicy(policy: LogPolicy): void;
  details(): RaftDetails;
}

export function sealingKeyOf(unlockKey: Uint8Array): SealingKey {
  return unlockKey.length === 0 ? { kind: "local" } : { kind: "unlock-key", key: unlockKey };
}

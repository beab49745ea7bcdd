/** What the rest of a manager sees of Raft: a worker thread in production, a loopback in tests. */
import type { LogIndex, NodeId, Term } from "../../shared/util/ids.ts";

export interface CommittedEntry {
  readonly index: LogIndex;
  readonly term: Term;
  /** Empty for entries that only Raft itself uses. */
  readonly data: Uint8Array;
}

/** Frozen at `index`; its chunks may be produced later. */
export interface StateImage {
  readonly index: LogIndex;
  chunks(): Iterable<Uint8Array>;
}

export interface StateMachine {
  /** Gets entries in log order, each exactly once; they are applied when it returns. */
  apply(entries: readonly CommittedEntry[]): void;
  /** Freezes an image without copying the state. */
  image(): StateImage;
  restore(index: LogIndex, chunks: AsyncIterable<Uint8Array>): Promise<void>;
}

export interface RaftMember {
  readonly raftId: number;
  readonly nodeId: NodeId;
  /** host:port of its control port. */
  readonly addr: string;
  readonly learner: boolean;
  readonly reachable: boolean;
  readonly leader: boolean;
}

export interface RaftStatus {
  readonly raftId: number;
  readonly role: "leader" | "follower" | "candidate" | "learner" | "stopped";
  readonly term: Term;
  readonly leader: RaftMember | undefined;
  readonly commit: LogIndex;
  readonly applied: LogIndex;
  readonly members: readonly RaftMember[];
  /** This manager's disk went back in time, and the manager has not caught up yet. */
  readonly hasLostEntries?: true;
}

export interface Leadership {
  readonly term: Term;
  /** Aborts when leadership is lost. */
  readonly signal: AbortSignal;
}

export interface Consensus {
  status(): RaftStatus;
  /**
   * Raft reports its status after a change, and once a second. A listener gets each new status, and
   * an unchanged one every ten seconds, unless it asks for `each-report`.
   */
  onStatus(listener: (status: RaftStatus) => void, when?: "each-report"): { close(): void };
  /** Undefined until this manager has applied everything that earlier leaders committed. */
  leadership(): Leadership | undefined;
  onLeadership(listener: (leadership: Leadership | undefined) => void): { close(): void };
  /**
   * Resolves when the entry is applied here. Rejects with ABORTED if this manager does not lead
   * (try again), and with UNAVAILABLE if the outcome is unknown.
   */
  propose(data: Uint8Array, signal?: AbortSignal): Promise<LogIndex>;
  /** Resolves when a local read is linearizable. Rejects with UNAVAILABLE without a quorum. */
  readBarrier(signal?: AbortSignal): Promise<LogIndex>;
  /** Leader only. Rejects with FAILED_PRECONDITION if the quorum would be lost. */
  removeMember(raftId: number): Promise<void>;
  canRemoveMember(raftId: number): boolean;
  /** @param to a voter's raft id; default: the one that is least behind */
  transferLeadership(to?: number): Promise<void>;
}

/** A cluster of one without disk or network, for plans and tests. */
import { ClusterError } from "../../../shared/util/errors.ts";
import type { LogIndex, NodeId, Term } from "../../../shared/util/ids.ts";
import type {
  CommittedEntry,
  Consensus,
  RaftMember,
  RaftStatus,
  StateMachine,
} from "../consensus.ts";
import { survivesRemoval } from "../membership.ts";
import { WatchedConsensus } from "./watched-consensus.ts";

interface Waiting {
  readonly data: Uint8Array;
  readonly resolve: (index: LogIndex) => void;
  readonly reject: (error: Error) => void;
}

export interface LoopbackOptions {
  readonly nodeId?: NodeId;
  readonly addr?: string;
  readonly raftId?: number;
  readonly follower?: boolean;
  /** The state machine's last entry. */
  readonly index?: number;
  /** Reported as the cluster's members instead of this one. */
  readonly members?: readonly RaftMember[];
}

export class LoopbackConsensus extends WatchedConsensus implements Consensus {
  readonly #machine: StateMachine;
  readonly #self: { readonly raftId: number; readonly nodeId: NodeId; readonly addr: string };
  readonly #members: readonly RaftMember[] | undefined;
  readonly #queue: Waiting[] = [];
  #flushing = false;
  #index = 0;
  #term = 0;

  constructor(machine: StateMachine, options: LoopbackOptions = {}) {
    super();
    this.#machine = machine;
    this.#self = {
      raftId: options.raftId ?? 1,
      nodeId: options.nodeId ?? ("loopback" as NodeId),
      addr: options.addr ?? "127.0.0.1:2377",
    };
    this.#members = options.members;
    this.#index = options.index ?? 0;
    if (options.follower !== true) this.becomeLeader();
  }

  status(): RaftStatus {
    const leader = this.leadership() !== undefined;
    const self: RaftMember = { ...this.#self, learner: false, reachable: true, leader };
    return {
      raftId: self.raftId,
      role: leader ? "leader" : "follower",
      term: this.#term as Term,
      leader: leader ? self : undefined,
      commit: this.#index as LogIndex,
      applied: this.#index as LogIndex,
      members: this.#members ?? [self],
    };
  }

  propose(data: Uint8Array, signal?: AbortSignal): Promise<LogIndex> {
    if (this.leadership() === undefined) return Promise.reject(notLeader());
    if (signal?.aborted === true) return Promise.reject(cancelled(signal));
    return new Promise((resolve, reject) => {
      this.#queue.push({ data, resolve, reject });
      if (this.#flushing) return;
      this.#flushing = true;
      queueMicrotask(() => this.#flush());
    });
  }

  readBarrier(signal?: AbortSignal): Promise<LogIndex> {
    if (this.leadership() === undefined) return Promise.reject(notLeader());
    if (signal?.aborted === true) return Promise.reject(cancelled(signal));
    return Promise.resolve(this.#index as LogIndex);
  }

  removeMember(raftId: number): Promise<void> {
    const message =
      raftId === this.#self.raftId
        ? "can't remove member from the raft: this would result in a loss of quorum"
        : `raft member ${raftId} not found`;
    return Promise.reject(new ClusterError("FAILED_PRECONDITION", message));
  }

  canRemoveMember(raftId: number): boolean {
    const members = this.status().members.map((member) => ({ ...member, raftPort: 0 }));
    const reachable = (id: number): boolean =>
      members.some((member) => member.raftId === id && member.reachable);
    return survivesRemoval({ members, removed: [] }, raftId, reachable);
  }

  transferLeadership(): Promise<void> {
    return Promise.reject(
      new ClusterError("FAILED_PRECONDITION", "there is no other manager to take the lead"),
    );
  }

  becomeLeader(): void {
    this.loseLead();
    this.#term++;
    // Real leaders commit an empty entry first, too.
    this.#apply([new Uint8Array(0)]);
    this.beginLead(this.#term);
    this.announceStatus();
  }

  loseLead(): void {
    if (this.leadership() === undefined) return;
    const waiting = this.#queue.splice(0);
    this.endLead(notLeader());
    for (const one of waiting) one.reject(notLeader());
    this.announceStatus();
  }

  #flush(): void {
    this.#flushing = false;
    const batch = this.#queue.splice(0);
    if (batch.length === 0) return;
    const first = this.#index + 1;
    this.#apply(batch.map((one) => one.data));
    batch.forEach((one, i) => {
      one.resolve((first + i) as LogIndex);
    });
  }

  #apply(payloads: readonly Uint8Array[]): void {
    const entries: CommittedEntry[] = payloads.map((data) => ({
      index: ++this.#index as LogIndex,
      term: this.#term as Term,
      data,
    }));
    this.#machine.apply(entries);
  }
}

function notLeader(): ClusterError {
  return new ClusterError("UNAVAILABLE", "this manager does not lead; outcome unknown", {
    reason: { kind: "outcome-unknown" },
  });
}

function cancelled(signal: AbortSignal): ClusterError {
  return new ClusterError("CANCELLED", "the wait was cancelled", { cause: signal.reason });
}

/** The main thread's side of consensus: talks to a RaftLoop and drives the state machine. */

import { noLeader } from "../../../shared/domain/api/refusals.ts";
import { sourceStack } from "../../../shared/node/source-stack.ts";
import { untilAborted } from "../../../shared/node/until-aborted.ts";
import { ClusterError, messageOf } from "../../../shared/util/errors.ts";
import type { LogIndex, NodeId, Term } from "../../../shared/util/ids.ts";
import type { Logger } from "../../../shared/util/logger.ts";
import type { Consensus, RaftMember, RaftStatus, StateMachine } from "../consensus.ts";
import {
  type FromLoop,
  type Handlers,
  handleWith,
  type Operation,
  pack,
  type ToLoop,
  unpack,
  type WireError,
  type WireStatus,
} from "../loop-protocol.ts";
import { survivesRemoval } from "../membership.ts";
import { NO_DETAILS } from "../node/loop-counters.ts";
import type { KeyChange, LogPolicy, RaftDetails, StopCause, TlsMaterial } from "../options.ts";
import type { JoinRequest, JoinResponse } from "../peers/transport.ts";
import { ChunkQueue } from "./chunk-queue.ts";
import { WatchedConsensus } from "./watched-consensus.ts";

/** Other messages wait until a snapshot is restored. */
const DURING_RESTORE: ReadonlySet<FromLoop["kind"]> = new Set([
  "lead-lost",
  "ping",
  "restore-chunk",
  "stopped",
]);

/** The group removed this member, perhaps while it was down. Its state on disk is useless. */
export class RemovedError extends ClusterError {}

interface Waiter {
  readonly resolve: (value: never) => void;
  readonly reject: (error: Error) => void;
}

/** The proposals of one turn of the event loop. */
interface ProposalBatch {
  readonly parts: Uint8Array[];
  readonly firstIndex: Promise<LogIndex>;
}

export interface HostConsensusOptions {
  readonly machine: StateMachine;
  /** Sends a message to the loop. */
  readonly post: (message: ToLoop) => void;
  readonly logger: Logger;
  /** For the message about a full or hanging disk. */
  readonly stateDir?: string;
}

export class HostConsensus extends WatchedConsensus implements Consensus {
  readonly #options: HostConsensusOptions;
  readonly #waiters = new Map<number, Waiter>();
  readonly #stopped: PromiseWithResolvers<StopCause> = Promise.withResolvers();
  readonly #started: PromiseWithResolvers<void> = Promise.withResolvers();
  /** These messages wait until a snapshot is restored. */
  #inbox: FromLoop[] = [];
  #restore: ChunkQueue | undefined;
  #reads: { readonly id: number; readonly index: number }[] = [];
  #batch: ProposalBatch | undefined;
  #image: Iterator<Uint8Array> | undefined;
  #nextId = 1;
  #raftId = 0;
  #applied = 0;
  #commit = 0;
  #wire: WireStatus = { role: "follower", term: 0, leader: 0, commit: 0, members: [] };
  #details: RaftDetails = NO_DETAILS;
  /** Leaderships that ended while their `lead` message was in the inbox. */
  #lostInInbox = 0;
  #over: StopCause | undefined;

  constructor(options: HostConsensusOptions) {
    super();
    this.#options = options;
    // Avoids an unhandled rejection.
    this.#started.promise.catch(() => {});
  }

  get raftId(): number {
    return this.#raftId;
  }

  get stopped(): Promise<StopCause> {
    return this.#stopped.promise;
  }

  get started(): Promise<void> {
    return this.#started.promise;
  }

  // ---- Consensus ----

  status(): RaftStatus {
    const { role, term, leader, members } = this.#wire;
    const seen = members.map((member) => ({
      raftId: member.raftId,
      nodeId: member.nodeId as NodeId,
      addr: member.addr,
      learner: member.learner,
      reachable: member.reachable,
      leader: member.raftId === leader,
    })) satisfies RaftMember[];
    return {
      raftId: this.#raftId,
      role,
      term: term as Term,
      leader: seen.find((member) => member.leader),
      commit: this.#commit as LogIndex,
      applied: this.#applied as LogIndex,
      members: seen,
      ...(this.#wire.hasLostEntries === true && { hasLostEntries: true }),
    };
  }

  propose(data: Uint8Array, signal?: AbortSignal): Promise<LogIndex> {
    return cancellable(signal, () => {
      this.#batch ??= this.#openBatch();
      const offset = this.#batch.parts.push(data) - 1;
      return this.#batch.firstIndex.then((first) => (first + offset) as LogIndex);
    });
  }

  readBarrier(signal?: AbortSignal): Promise<LogIndex> {
    return cancellable(signal, () => this.#request((id) => ({ kind: "read", id })));
  }

  async removeMember(raftId: number): Promise<void> {
    await this.#operate({ kind: "remove-member", raftId });
  }

  canRemoveMember(raftId: number): boolean {
    const { members } = this.#wire;
    const reachable = (id: number): boolean =>
      members.some((member) => member.raftId === id && member.reachable);
    return survivesRemoval({ members, removed: [] }, raftId, reachable);
  }

  async transferLeadership(to?: number): Promise<void> {
    await this.#operate({ kind: "transfer-leadership", to });
  }

  // ---- RunningConsensus ----

  async stop(): Promise<void> {
    if (this.#over === undefined) {
      await this.#operate({ kind: "stop" }).catch((error: unknown) => {
        if (this.#over === undefined) throw error;
      });
    }
    await this.#stopped.promise;
  }

  join(request: JoinRequest): Promise<JoinResponse> {
    return this.#operate<JoinResponse>({ kind: "join", request });
  }

  async updateTls(tls: TlsMaterial): Promise<void> {
    await this.#operate({ kind: "update-tls", tls });
  }

  async changeKeys(change: KeyChange): Promise<void> {
    await this.#operate({ kind: "change-keys", change });
  }

  setLogPolicy(policy: LogPolicy): void {
    this.#post({ kind: "log-policy", policy });
  }

  details(): RaftDetails {
    return this.#details;
  }

  // ---- to the loop ----

  #post(message: ToLoop): void {
    this.#options.post(message);
  }

  #operate<Result = LogIndex>(operation: Operation): Promise<Result> {
    return this.#request<Result>((id) => ({ kind: "operation", id, operation }));
  }

  #request<Result = LogIndex>(message: (id: number) => ToLoop): Promise<Result> {
    if (this.#over !== undefined) return Promise.reject(gone(this.#over));
    const id = this.#nextId++;
    return new Promise((resolve, reject) => {
      this.#waiters.set(id, { resolve, reject });
      this.#post(message(id));
    });
  }

  #openBatch(): ProposalBatch {
    const parts: Uint8Array[] = [];
    const firstIndex = Promise.resolve().then(() => {
      this.#batch = undefined;
      return this.#request((id) => ({ kind: "propose", id, data: pack(parts) }));
    });
    return { parts, firstIndex };
  }

  /** Removes it from the table. */
  #waiter(id: number): Waiter | undefined {
    const waiter = this.#waiters.get(id);
    this.#waiters.delete(id);
    return waiter;
  }

  #resolve(id: number, result: unknown): void {
    this.#waiter(id)?.resolve(result as never);
  }

  // ---- from the loop ----

  receive(message: FromLoop): void {
    if (this.#over !== undefined) return;
    if (this.#restore === undefined || DURING_RESTORE.has(message.kind)) this.#take(message);
    else this.#inbox.push(message);
  }

  #take(message: FromLoop): void {
    handleWith(this.#handlers, message);
  }

  readonly #handlers: Handlers<FromLoop> = {
    started: ({ raftId }) => {
      this.#raftId = raftId;
    },
    status: ({ status }) => this.#onStatus(status),
    details: ({ details }) => {
      this.#details = details;
      this.#answerReads();
    },
    committed: (message) => this.#onCommitted(message),
    refused: ({ ids, error }) => {
      for (const id of ids) this.#waiter(id)?.reject(toError(error));
    },
    "read-at": ({ ids, index }) => {
      for (const id of ids) this.#reads.push({ id, index });
      this.#answerReads();
    },
    done: ({ id, result }) => this.#resolve(id, result),
    lead: ({ term }) => this.#onLead(term),
    "lead-lost": () => this.#onLeadLost(),
    ping: () => this.#post({ kind: "pong" }),
    "image-wanted": () => this.#onImageWanted(),
    "image-pull": () => this.#onImagePull(),
    "image-dropped": () => {
      this.#image = undefined;
    },
    restore: ({ index }) => this.#onRestore(index),
    "restore-chunk": ({ chunk }) => this.#restore?.push(chunk),
    stopped: (message) => this.#onStopped(message),
  };

  #onStatus(status: WireStatus): void {
    this.#wire = status;
    this.#commit = Math.max(this.#commit, status.commit);
    this.#started.resolve();
    this.announceStatus();
  }

  #onCommitted(message: FromLoop & { kind: "committed" }): void {
    const { firstIndex, terms, proposals, commit } = message;
    const entries = unpack(message.data).map((data, i) => ({
      index: (firstIndex + i) as LogIndex,
      term: (terms[i] ?? 0) as Term,
      data,
    }));
    try {
      this.#options.machine.apply(entries);
    } catch (error) {
      this.#hostFailed("the state machine could not apply an entry", error);
      return;
    }
    this.#applied = firstIndex + entries.length - 1;
    this.#commit = Math.max(this.#commit, commit);
    this.#post({ kind: "applied", index: this.#applied });
    for (const [id, index] of proposals) this.#resolve(id, index);
    this.#answerReads();
  }

  #answerReads(): void {
    if (this.#reads.length === 0) return;
    const due = this.#reads.filter((read) => read.index <= this.#applied);
    this.#reads = this.#reads.filter((read) => read.index > this.#applied);
    for (const read of due) this.#resolve(read.id, this.#applied);
    const { diskFull, diskHangs } = this.#details;
    if (!diskFull && !diskHangs) return;
    // The entries that the others wait for are applied only when they are on the disk.
    const { stateDir = "the raft log" } = this.#options;
    const refusal = diskFull
      ? new ClusterError(
          "RESOURCE_EXHAUSTED",
          `the disk of this manager is full (${stateDir}), so its state is out of date. Make room there, or ask another manager`,
        )
      : new ClusterError(
          "UNAVAILABLE",
          `the disk of this manager does not answer (${stateDir}), so its state is out of date. Ask another manager`,
        );
    for (const { id } of this.#reads.splice(0)) this.#waiter(id)?.reject(refusal);
  }

  #onLead(term: number): void {
    if (this.#lostInInbox > 0) this.#lostInInbox--;
    else this.beginLead(term);
  }

  #onLeadLost(): void {
    if (this.leadership() !== undefined) {
      this.endLead(noLeader("this manager no longer leads"));
    } else if (this.#inbox.some((message) => message.kind === "lead")) {
      this.#lostInInbox++;
    }
  }

  #onImageWanted(): void {
    const image = this.#options.machine.image();
    this.#image = image.chunks()[Symbol.iterator]();
    this.#post({ kind: "image", index: image.index });
  }

  #onImagePull(): void {
    if (this.#image === undefined) return;
    try {
      const { done, value } = this.#image.next();
      // The machine keeps its buffer, which may be larger than the chunk.
      const chunk = done === true ? undefined : Uint8Array.from(value);
      if (chunk === undefined) this.#image = undefined;
      this.#post({ kind: "image-chunk", chunk });
    } catch (error) {
      this.#hostFailed("the state machine could not be written out", error);
    }
  }

  #onRestore(index: number): void {
    const queue = new ChunkQueue(() => this.#post({ kind: "restore-pull" }));
    this.#restore = queue;
    this.#options.machine.restore(index as LogIndex, queue).then(
      () => {
        this.#applied = index;
        this.#commit = Math.max(this.#commit, index);
        this.#restore = undefined;
        this.#post({ kind: "applied", index });
        this.#answerReads();
        this.#takeInbox();
      },
      (error: unknown) => this.#hostFailed("the state machine could not be restored", error),
    );
  }

  #takeInbox(): void {
    while (this.#restore === undefined && this.#over === undefined) {
      const message = this.#inbox.shift();
      if (message === undefined) return;
      this.#take(message);
    }
  }

  #hostFailed(what: string, error: unknown): void {
    const why = messageOf(error);
    this.#post({ kind: "host-failed", message: `${what}: ${why}` });
    this.#options.logger.error({ err: why, stack: sourceStack(error) }, what);
  }

  #onStopped(message: FromLoop & { kind: "stopped" }): void {
    const error = message.error === undefined ? undefined : toError(message.error);
    this.end(
      message.cause === "failed"
        ? { kind: "failed", error: error ?? new Error("raft failed") }
        : { kind: message.cause },
    );
  }

  end(cause: StopCause): void {
    if (this.#over !== undefined) return;
    this.#onLeadLost();
    this.#over = cause;
    this.#wire = { ...this.#wire, role: "stopped", leader: 0 };
    for (const id of [...this.#waiters.keys()]) this.#waiter(id)?.reject(gone(cause));
    this.announceStatus();
    this.#started.reject(cause.kind === "failed" ? cause.error : gone(cause));
    this.#stopped.resolve(cause);
  }
}

function toError(error: WireError): ClusterError {
  const { code, message, leaderAddr, reason } = error;
  return new ClusterError(code, message, { leaderAddr, reason });
}

function gone({ kind }: StopCause): ClusterError {
  const ErrorClass = kind === "removed" ? RemovedError : ClusterError;
  return new ErrorClass("UNAVAILABLE", "this manager no longer takes part in raft");
}

/** An abort ends the wait, not the request. After one, no request starts. */
function cancellable<T>(signal: AbortSignal | undefined, request: () => Promise<T>): Promise<T> {
  if (signal === undefined) return request();
  if (signal.aborted) return Promise.reject(cancelled(signal));
  return untilAborted(request(), signal, cancelled);
}

function cancelled(signal: AbortSignal): ClusterError {
  const cause: unknown = signal.reason;
  return new ClusterError("CANCELLED", "the wait was cancelled: outcome unknown", {
    reason: { kind: "outcome-unknown" },
    cause,
  });
}

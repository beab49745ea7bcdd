/** One manager's store: Raft's state machine, and the API to read, write and watch it. */

import { BASE_LEVEL } from "../../shared/domain/feature-level.ts";
import type { Label } from "../../shared/domain/labels/service-labels.ts";
import type { Clock } from "../../shared/util/clock.ts";
import { ClusterError } from "../../shared/util/errors.ts";
import type { LogIndex } from "../../shared/util/ids.ts";
import type { CommittedEntry, Consensus, StateImage, StateMachine } from "../raft/consensus.ts";
import { type AppliedEntry, applyBatch } from "./actions.ts";
import { EntryDraft } from "./entry-draft.ts";
import { whyLater } from "./entry-form.ts";
import { raisingEntry } from "./entry-level.ts";
import { imageChunks, readImage } from "./image.ts";
import { type FeaturesByTable, featuresByTable } from "./new-feature.ts";
import { OverlayTx, WriteTooLarge } from "./overlay.ts";
import { State } from "./state.ts";
import type {
  ChangeBatch,
  FrozenTx,
  Origin,
  ReadTx,
  Store,
  Subscription,
  WriteTx,
} from "./types.ts";
import { WriteQueue } from "./write-queue.ts";

/** The last closure in a batch may exceed these. */
const BATCH_BYTES = 1 << 20;
const BATCH_ACTIONS = 8_192;
/** The log's limit. Larger entries would delay heartbeats. */
export const MAX_ENTRY_BYTES: number = 8 << 20;

const UNKNOWN: Origin = { writtenMs: 0, raftId: 0 };

interface Job {
  readonly write: (tx: WriteTx) => unknown;
  readonly signal: AbortSignal | undefined;
  readonly overtakes: boolean;
  readonly resolve: (result: unknown) => void;
  readonly reject: (error: unknown) => void;
}

export interface StoreOptions {
  readonly clock: Clock;
  /** The store refuses a label of services that is above the cluster's level. */
  readonly labels: readonly Label[];
  /** `elapsedMs`: from the proposal until it was applied. */
  readonly onCommit?: (elapsedMs: number) => void;
  /**
   * Resolves when the process has sent what an entry caused, and has read new requests. A backlog
   * waits for that, so that it holds up neither a small write nor the answer to one. A write that
   * overtakes does not wait.
   */
  readonly giveWay?: () => Promise<void>;
  /** No manager applies such an entry. */
  readonly onUnreadable?: (entry: CommittedEntry, error: unknown) => void;
}

export class RaftStore implements Store, StateMachine {
  readonly #clock: Clock;
  readonly #features: FeaturesByTable;
  readonly #onCommit: StoreOptions["onCommit"];
  readonly #giveWay: StoreOptions["giveWay"];
  readonly #onUnreadable: StoreOptions["onUnreadable"];
  readonly #listeners: Set<(batch: ChangeBatch) => void> = new Set();
  #state: State = new State();
  #consensus: Consensus | undefined;
  readonly #queue: WriteQueue<Job> = new WriteQueue();
  #flushing = false;
  #endPause: () => void = () => {};
  #pendingVersion = 0;
  /** Of this manager; it never changes. */
  #raftId = 0;

  constructor(options: StoreOptions) {
    this.#clock = options.clock;
    this.#features = featuresByTable(options.labels);
    this.#onCommit = options.onCommit;
    this.#giveWay = options.giveWay;
    this.#onUnreadable = options.onUnreadable;
  }

  /** Raft needs its state machine first. */
  attach(consensus: Consensus): void {
    this.#consensus = consensus;
  }

  view<R>(read: (tx: ReadTx) => R): R {
    return read(this.#state);
  }

  update<R>(write: (tx: WriteTx) => R, signal?: AbortSignal, overtakes = false): Promise<R> {
    return new Promise<R>((resolve, reject) => {
      if (signal?.aborted) return reject(cancelled(signal));
      const onAbort = (): void => reject(cancelled(signal));
      signal?.addEventListener("abort", onAbort);
      const settle = (how: () => void): void => {
        signal?.removeEventListener("abort", onAbort);
        how();
      };
      this.#queue.add({
        write,
        signal,
        overtakes,
        resolve: (result) => settle(() => resolve(result as R)),
        reject: (error) => settle(() => reject(error)),
      });
      if (overtakes) this.#endPause();
      if (!this.#flushing) void this.#flush();
    });
  }

  dryRun<R>(write: (tx: WriteTx) => R): { readonly result: R; readonly hasChanges: boolean } {
    const entry = new EntryDraft();
    const result = this.#overlay(entry).run(write, MAX_ENTRY_BYTES);
    return { result, hasChanges: entry.actions > 0 };
  }

  watch<R>(
    snapshot: (tx: ReadTx) => R,
    onBatch: (batch: ChangeBatch) => void,
  ): { readonly initial: R; readonly subscription: Subscription } {
    const initial = snapshot(this.#state);
    // Lets the same function subscribe twice.
    const listener = (batch: ChangeBatch): void => onBatch(batch);
    this.#listeners.add(listener);
    return { initial, subscription: { close: () => void this.#listeners.delete(listener) } };
  }

  apply(entries: readonly CommittedEntry[]): void {
    for (const entry of entries) {
      const { index, term, data } = entry;
      const applied = data.length === 0 ? undefined : this.#applyOne(entry);
      this.#state.index = index;
      if (applied !== undefined) this.#tell({ ...applied, index, term, reset: false });
    }
  }

  /**
   * Undefined for an unreadable entry: an error would end every manager. Throws for an entry of a
   * later release, which other managers apply. Raft takes no such entry from a peer.
   */
  #applyOne(entry: CommittedEntry): AppliedEntry | undefined {
    const { index, data } = entry;
    try {
      return applyBatch(this.#state, data, index);
    } catch (error) {
      const later = whyLater(data);
      if (later !== undefined) {
        throw new ClusterError("FAILED_PRECONDITION", `entry ${index} ${later}`, { cause: error });
      }
      this.#onUnreadable?.(entry, error);
      return undefined;
    }
  }

  freeze(): FrozenTx {
    return this.#state.freeze();
  }

  image(): StateImage {
    const frozen = this.#state.freeze();
    return { index: this.#state.index as LogIndex, chunks: () => imageChunks(frozen) };
  }

  async restore(index: LogIndex, chunks: AsyncIterable<Uint8Array>): Promise<void> {
    const state = await readImage(chunks);
    state.index = index;
    this.#state = state;
    this.#tell({ index, term: 0, origin: UNKNOWN, changes: [], reset: true });
  }

  #tell(batch: ChangeBatch): void {
    for (const listener of [...this.#listeners]) listener(batch);
  }

  /**
   * Sends one proposal at a time, and collects the next batch while it waits. Otherwise a dropped
   * proposal could be followed by a proposal that depends on it.
   */
  async #flush(): Promise<void> {
    this.#flushing = true;
    // Collects closures of the same turn.
    await Promise.resolve();
    while (!this.#queue.isEmpty) {
      await this.#commitSome();
      if (this.#giveWay !== undefined && this.#queue.isBacklogNext)
        await this.#pause(this.#giveWay);
    }
    this.#flushing = false;
  }

  #pause(giveWay: () => Promise<void>): Promise<void> {
    return new Promise((resolve) => {
      this.#endPause = resolve;
      void giveWay().then(resolve);
    });
  }

  async #commitSome(): Promise<void> {
    const turn = this.#queue.take();
    const { jobs, maxActions } = turn;
    const consensus = this.#consensus;
    if (consensus?.leadership() === undefined) {
      for (const job of jobs) job.reject(notLeader());
      return;
    }
    const entry = new EntryDraft();
    const overlay = this.#overlay(entry);
    const done: { readonly job: Job; readonly result: unknown }[] = [];
    let at = 0;
    for (; at < jobs.length && entry.actions < maxActions && !isFull(entry); at++) {
      const job = jobs[at];
      if (job === undefined || job.signal?.aborted) continue;
      try {
        const room = MAX_ENTRY_BYTES - entry.bytes;
        done.push({ job, result: overlay.run(job.write, room) });
      } catch (error) {
        if (error instanceof WriteTooLarge && entry.actions > 0) break;
        job.reject(error);
      }
    }
    this.#queue.wrote(turn, at, entry.actions);
    await this.#propose(consensus, entry, overlay.level, done);
  }

  #overlay(entry: EntryDraft): OverlayTx {
    const nextVersion = (): number => --this.#pendingVersion;
    return new OverlayTx(this.#state, entry, this.#clock.now(), nextVersion, this.#features);
  }

  async #propose(
    consensus: Consensus,
    entry: EntryDraft,
    askedLevel: number,
    done: readonly { readonly job: Job; readonly result: unknown }[],
  ): Promise<void> {
    try {
      if (entry.actions > 0 || askedLevel > this.#state.level) {
        const start = this.#clock.now();
        this.#raftId ||= consensus.status().raftId;
        const bytes = entry.finish({ writtenMs: start, raftId: this.#raftId });
        // Any write may use what the base level has, so the first one bars the releases below it.
        const level = Math.max(BASE_LEVEL, askedLevel);
        const raises = level > this.#state.level;
        await consensus.propose(raises ? raisingEntry(level, bytes) : bytes);
        this.#onCommit?.(this.#clock.now() - start);
      }
    } catch (error) {
      for (const { job } of done) job.reject(error);
      return;
    }
    for (const { job, result } of done) job.resolve(result);
  }
}

function isFull(entry: EntryDraft): boolean {
  return entry.bytes >= BATCH_BYTES || entry.actions >= BATCH_ACTIONS;
}

function notLeader(): ClusterError {
  return new ClusterError("ABORTED", "this manager does not lead the cluster");
}

function cancelled(signal: AbortSignal | undefined): ClusterError {
  return new ClusterError("CANCELLED", "the write was cancelled; it may still take effect", {
    reason: { kind: "may-take-effect" },
    cause: signal?.reason,
  });
}

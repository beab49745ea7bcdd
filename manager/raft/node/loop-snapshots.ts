/**
 * Writes snapshots of this manager's state while it works. The main thread sends one chunk per
 * request, so neither thread blocks for long.
 */
import type { Entry, MemoryStorage } from "raft-ts";
import type { LogWriter } from "../log/log-writer.ts";
import type { SnapshotMeta } from "../log/snapshot-file.ts";
import type { SnapshotReader, SnapshotStore, SnapshotWriter } from "../log/snapshot-store.ts";
import { encodeMembership } from "../membership.ts";
import type { LogPolicy } from "../options.ts";
import type { KeyRotation } from "./key-rotation.ts";
import type { LoopContext } from "./loop-context.ts";
import type { MembershipDriver } from "./loop-membership.ts";

const RETRY_MS = 30_000;
/**
 * An entry may hold thousands of changes, so their number bounds neither the log's memory nor the
 * time of a start. A snapshot is also due when the log is larger than this and the last snapshot.
 */
export const SNAPSHOT_AFTER_BYTES: number = 16 << 20;

type Progress =
  | { readonly step: "idle"; readonly notBefore: number }
  | { readonly step: "asked" }
  | { readonly step: "writing"; readonly writer: SnapshotWriter; readonly index: number };

export class SnapshotTaker {
  readonly #loop: LoopContext;
  readonly #members: MembershipDriver;
  readonly #writer: LogWriter;
  readonly #keyRotation: KeyRotation;
  #progress: Progress = { step: "idle", notBefore: 0 };
  #startedMs = 0;
  #wanted = false;
  /** Of the entries since the last snapshot began. */
  #loggedBytes = 0;
  #policy: LogPolicy;

  constructor(
    loop: LoopContext,
    members: MembershipDriver,
    writer: LogWriter,
    keyRotation: KeyRotation,
  ) {
    this.#loop = loop;
    this.#members = members;
    this.#writer = writer;
    this.#keyRotation = keyRotation;
    this.#policy = loop.policy;
  }

  setPolicy(policy: LogPolicy): void {
    this.#policy = policy;
  }

  /** Takes one although few entries came since the last. */
  want(): void {
    this.#wanted = true;
    this.maybeStart();
  }

  committed(entries: readonly Entry[]): void {
    for (const { data } of entries) this.#loggedBytes += data.length;
  }

  maybeStart(): void {
    const { clock, emit } = this.#loop;
    if (this.#progress.step !== "idle") return;
    const now = clock.now();
    if (now < this.#progress.notBefore || !this.#isDue()) return;
    this.#wanted = false;
    this.#loggedBytes = 0;
    this.#progress = { step: "asked" };
    this.#startedMs = now;
    emit({ kind: "image-wanted" });
  }

  #isDue(): boolean {
    const { storage, snapshots, applied } = this.#loop;
    const { snapshotInterval } = this.#policy;
    const since = applied - snapshotIndex(storage);
    const isLarge =
      Number.isFinite(snapshotInterval) &&
      this.#loggedBytes >= Math.max(SNAPSHOT_AFTER_BYTES, snapshots.newestBytes);
    return since > 0 && (this.#wanted || isLarge || since >= snapshotInterval);
  }

  async onImage(index: number): Promise<void> {
    if (this.#progress.step !== "asked") return;
    const { snapshots, emit } = this.#loop;
    const meta = this.#metaAt(index);
    if (meta === undefined) {
      this.#giveUp();
      return;
    }
    try {
      const writer = await snapshots.create(meta);
      this.#progress = { step: "writing", writer, index };
      emit({ kind: "image-pull" });
    } catch (error) {
      this.#retryLater(error);
    }
  }

  async onChunk(chunk: Uint8Array | undefined): Promise<void> {
    if (this.#progress.step !== "writing") return;
    const { writer, index } = this.#progress;
    try {
      if (chunk !== undefined) {
        await writer.write(chunk);
        this.#loop.emit({ kind: "image-pull" });
        return;
      }
      await writer.finish();
    } catch (error) {
      await writer.abort().catch(() => {});
      this.#retryLater(error);
      return;
    }
    await this.#publish(index);
  }

  async #publish(index: number): Promise<void> {
    const { storage, wal, snapshots, clock, counters } = this.#loop;
    const meta = this.#metaAt(index);
    if (meta === undefined) {
      this.#giveUp();
      return;
    }
    await wal.append([{ kind: "snapshot-taken", index, term: meta.term }]);
    storage.createSnapshot(index, meta.confState, encodeMembership(meta.membership));
    const keepFrom = index - this.#policy.logEntriesForSlowFollowers;
    if (keepFrom > 0) {
      storage.compact(keepFrom);
      await wal.releaseThrough(keepFrom);
    }
    await removeOld(snapshots, index, this.#policy.keepOldSnapshots);
    this.#progress = { step: "idle", notBefore: 0 };
    counters.snapshot.recordMs(clock.now() - this.#startedMs);
    this.#keyRotation.retireOldKeys();
  }

  /** Undefined if the leader has sent a newer snapshot. */
  #metaAt(index: number): SnapshotMeta | undefined {
    const { storage } = this.#loop;
    const term = storage.term(index);
    const conf = this.#members.confAt(index);
    const newest = Math.max(snapshotIndex(storage), this.#writer.restoring);
    if (typeof term === "string" || conf === undefined || index <= newest) return undefined;
    return { index, term, confState: conf.confState, membership: conf.membership };
  }

  #retryLater(error: unknown): void {
    const { clock, logger, signal } = this.#loop;
    // A manager that stops has closed the snapshot's file.
    if (signal.aborted) return;
    logger.warn({ error }, "no snapshot could be written, trying later");
    this.#wanted = true;
    this.#giveUp(clock.now() + RETRY_MS);
  }

  #giveUp(notBefore = 0): void {
    this.#progress = { step: "idle", notBefore };
    this.#loop.emit({ kind: "image-dropped" });
  }
}

/** Of the newest snapshot, or 0. */
export function snapshotIndex(storage: MemoryStorage): number {
  const snapshot = storage.snapshot();
  return typeof snapshot === "string" ? 0 : snapshot.meta.index;
}

/** A snapshot newer than `newest` is still being received, so it stays. */
async function removeOld(snapshots: SnapshotStore, newest: number, keep: number): Promise<void> {
  const older = (await snapshots.list()).filter((mark) => mark.index < newest).slice(0, keep);
  const kept = new Set(older.map((mark) => mark.index));
  await snapshots.removeExcept((mark) => mark.index >= newest || kept.has(mark.index));
}

/**
 * Gives the main thread snapshots to restore, one chunk per request.
 *
 * INVARIANT: a snapshot's `restore` comes before later entries, which need its state. So it is sent
 * at once, not when the file is open.
 */
export class RestoreFeed {
  readonly #loop: LoopContext;
  readonly #queue: AsyncGenerator<Uint8Array, void>[] = [];

  constructor(loop: LoopContext) {
    this.#loop = loop;
  }

  add(index: number, opening: Promise<SnapshotReader>): void {
    const { emit, fail } = this.#loop;
    opening.catch(fail);
    this.#queue.push(chunksOf(opening));
    emit({ kind: "restore", index });
  }

  async onPull(): Promise<void> {
    const head = this.#queue[0];
    if (head === undefined) return;
    const { done, value } = await head.next();
    if (done) this.#queue.shift();
    this.#loop.emit({ kind: "restore-chunk", chunk: done ? undefined : Uint8Array.from(value) });
  }
}

async function* chunksOf(opening: Promise<SnapshotReader>): AsyncGenerator<Uint8Array, void> {
  const reader = await opening;
  yield* reader.chunks();
  await reader.close();
}

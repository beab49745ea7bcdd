/**
 * The write-ahead log: appends become durable in order, in groups of one sync each.
 *
 * - Without space, appends wait, and `onFull` reports it.
 * - After a failed sync the log stops for good, and so must the process: the kernel may have
 *   dropped the pages, and a second sync proves nothing.
 * - If the log is damaged, `open` fails and names the place.
 */

import { sleep } from "../../../shared/node/sleep.ts";
import type { Clock } from "../../../shared/util/clock.ts";
import type { Cipher } from "./cipher.ts";
import { type DiskFile, isOutOfSpace, join } from "./disk.ts";
import type { StoredLog } from "./log-replay.ts";
import { resealSegment } from "./segment-reseal.ts";
import {
  type LastBatch,
  readSegments,
  type Segment,
  segmentName,
  type WalFolder,
} from "./wal-reader.ts";
import { encodeRecords, type WalRecord } from "./wal-record.ts";
import {
  encodeFrame,
  encodeHeader,
  frameBytes,
  frameContext,
  HEADER_BYTES,
} from "./wal-segment.ts";

const DEFAULT_SEGMENT_BYTES = 64 << 20;
/** Growing by this many zeros saves most syncs from writing the length. */
const GROWTH_BYTES = 1 << 20;
const MAX_BATCH_BYTES = 8 << 20;
const RETRY_FULL_MS = 500;

export interface WalOptions extends WalFolder {
  readonly clock: Clock;
  readonly segmentBytes?: number;
}

export interface WalObserver {
  onSync(durationMs: number): void;
  onFull(full: boolean): void;
}

interface Pending {
  readonly records: readonly WalRecord[];
  readonly payload: Uint8Array;
  readonly prepare: (() => Promise<void>) | undefined;
  readonly resolve: () => void;
  readonly reject: (error: Error) => void;
}

interface Tail {
  readonly segment: Segment;
  readonly file: DiskFile;
  readonly cipher: Cipher;
  position: number;
  /** The file is zeros from `position` to here. */
  size: number;
}

export class Wal {
  readonly #options: WalOptions;
  readonly #segmentBytes: number;
  readonly #growthBytes: number;
  #closed: Segment[] = [];
  #tail: Tail | undefined;
  #pending: Pending[] = [];
  #pumping: Promise<void> | undefined;
  #failure: Error | undefined;
  #observer: WalObserver | undefined;
  #stopping = false;
  /** A segment must not be removed while it is copied. */
  #tidying: Promise<void> = Promise.resolve();
  #full = false;
  /**
   * A new segment begins with these, so that older ones can be released. INVARIANT: they cover
   * written records only, since a crash may lose pending ones.
   */
  #hardState: WalRecord | undefined;
  #mark: (WalRecord & { readonly kind: "snapshot-taken" }) | undefined;

  private constructor(options: WalOptions) {
    this.#options = options;
    this.#segmentBytes = options.segmentBytes ?? DEFAULT_SEGMENT_BYTES;
    this.#growthBytes = Math.min(GROWTH_BYTES, this.#segmentBytes);
  }

  static async open(options: WalOptions): Promise<{ wal: Wal; log: StoredLog }> {
    const wal = new Wal(options);
    await options.disk.makeDir(options.dir);
    // After an earlier failed sync, a segment's name may not be durable yet.
    await options.disk.syncDir(options.dir);
    const { replay, segments, lastBatch } = await readSegments(options, (record, segment) =>
      wal.#remember(record, segment),
    );
    wal.#closed = segments;
    if (lastBatch !== undefined) await wal.#openTail(lastBatch);
    const log = replay.result();
    if (wal.#tail === undefined) await wal.#createSegment(1, 0);
    return { wal, log };
  }

  observe(observer: WalObserver): void {
    this.#observer = observer;
  }

  get bytes(): number {
    return this.#closed.reduce((sum, one) => sum + one.bytes, this.#tail?.size ?? 0);
  }

  get isWriting(): boolean {
    return this.#pumping !== undefined;
  }

  get keyIds(): ReadonlySet<number> {
    const ids = new Set(this.#closed.map((segment) => segment.keyId));
    if (this.#tail !== undefined) ids.add(this.#tail.segment.keyId);
    return ids;
  }

  /**
   * Resolves when durable, in the order of the calls.
   * @param prepare a write to another file that must be durable first; repeated on a full disk
   */
  append(records: readonly WalRecord[], prepare?: () => Promise<void>): Promise<void> {
    if (this.#failure !== undefined) return Promise.reject(this.#failure);
    if (this.#stopping) return Promise.reject(new Error("the write-ahead log is closed"));
    const payload = encodeRecords(records);
    return new Promise((resolve, reject) => {
      this.#pending.push({ records, payload, prepare, resolve, reject });
      this.#kick();
    });
  }

  /** Removes segments without entries after `index`. */
  releaseThrough(index: number): Promise<void> {
    return this.#tidy(() => this.#releaseThrough(index));
  }

  reseal(): Promise<void> {
    return this.#tidy(async () => {
      const { disk, dir, ciphers } = this.#options;
      for (const segment of [...this.#closed]) {
        const to = ciphers.current();
        if (segment.keyId === to.keyId) continue;
        await resealSegment(disk, join(dir, segmentName(segment.seq)), ciphers, segment.end);
        await disk.syncDir(dir);
        segment.keyId = to.keyId;
        segment.bytes = segment.end;
      }
    });
  }

  #tidy(work: () => Promise<void>): Promise<void> {
    const done = this.#tidying.then(work);
    this.#tidying = done.catch(() => undefined);
    return done;
  }

  async #releaseThrough(index: number): Promise<void> {
    const { disk, dir } = this.#options;
    let removed = false;
    // A later segment may have rewritten low indexes, so no gap is allowed.
    for (;;) {
      const oldest = this.#closed[0];
      if (oldest === undefined || oldest.lastIndex > index) break;
      this.#closed.shift();
      await disk.remove(join(dir, segmentName(oldest.seq)));
      removed = true;
    }
    if (removed) await disk.syncDir(dir);
  }

  async roll(): Promise<void> {
    while (this.#pumping !== undefined) await this.#pumping;
    if (this.#failure !== undefined) throw this.#failure;
    await this.#run(() => this.#roll());
  }

  async close(): Promise<void> {
    this.#stopping = true;
    while (this.#pumping !== undefined) await this.#pumping;
    await this.#tidying;
    await this.#tail?.file.close();
    this.#tail = undefined;
  }

  #kick(): void {
    if (this.#pumping === undefined) void this.#run(() => this.#pump());
  }

  #run(work: () => Promise<void>): Promise<void> {
    this.#pumping = work().finally(() => {
      this.#pumping = undefined;
      if (this.#pending.length > 0) this.#kick();
    });
    return this.#pumping;
  }

  async #pump(): Promise<void> {
    while (this.#pending.length > 0) {
      const batch = this.#takeBatch();
      try {
        await this.#write(batch);
      } catch (error) {
        this.#fail(asError(error), batch);
        return;
      }
      for (const one of batch) one.resolve();
    }
  }

  #takeBatch(): Pending[] {
    let bytes = 0;
    let count = 0;
    for (const one of this.#pending) {
      if (count > 0 && bytes + one.payload.length > MAX_BATCH_BYTES) break;
      bytes += one.payload.length;
      count++;
    }
    return this.#pending.splice(0, count);
  }

  #fail(error: Error, batch: readonly Pending[]): void {
    this.#failure = error;
    const waiting = [...batch, ...this.#pending];
    this.#pending = [];
    for (const one of waiting) one.reject(error);
  }

  async #write(batch: readonly Pending[]): Promise<void> {
    for (const { prepare } of batch) if (prepare !== undefined) await this.#retryWhileFull(prepare);
    const bytes = batch.reduce((sum, one) => sum + one.payload.length + 64, 0);
    const now = this.#tail;
    if (now !== undefined && now.position > HEADER_BYTES) {
      if (now.position + bytes > this.#segmentBytes) await this.#roll();
    }
    const tail = this.#tail;
    if (tail === undefined) throw new Error("the write-ahead log is closed");
    const { segment, cipher } = tail;
    const frames: Uint8Array[] = [];
    let at = tail.position;
    for (const one of batch) {
      const sealed = cipher.seal(one.payload, frameContext(segment.seq, at));
      frames.push(encodeFrame(segment.seq, at, tail.position, sealed));
      at += frameBytes(sealed.length);
    }
    await this.#retryWhileFull(() => extend(tail, frames, at, this.#growthBytes));
    await this.#sync(tail.file);
    tail.position = at;
    for (const one of batch) for (const record of one.records) this.#remember(record, segment);
  }

  #remember(record: WalRecord, segment: Segment): void {
    if (record.kind === "entry") {
      segment.lastIndex = Math.max(segment.lastIndex, record.entry.index);
    } else if (record.kind === "hard-state") this.#hardState = record;
    // A "restored" would delete later entries of earlier segments.
    else if (record.index > (this.#mark?.index ?? 0)) {
      this.#mark = { kind: "snapshot-taken", index: record.index, term: record.term };
    }
  }

  async #sync(file: DiskFile): Promise<void> {
    const { clock } = this.#options;
    const start = clock.now();
    await file.sync();
    this.#observer?.onSync(clock.now() - start);
  }

  async #retryWhileFull(write: () => Promise<void>): Promise<void> {
    for (;;) {
      try {
        await write();
        this.#setFull(false);
        return;
      } catch (error) {
        if (!isOutOfSpace(error) || this.#stopping) throw error;
        this.#setFull(true);
        await sleep(this.#options.clock, RETRY_FULL_MS);
      }
    }
  }

  #setFull(full: boolean): void {
    if (this.#full === full) return;
    this.#full = full;
    this.#observer?.onFull(full);
  }

  async #roll(): Promise<void> {
    const old = this.#tail;
    if (old === undefined) throw new Error("the write-ahead log is closed");
    await this.#retryWhileFull(() => this.#createSegment(old.segment.seq + 1, old.position));
    old.segment.bytes = old.size;
    old.segment.end = old.position;
    this.#closed.push(old.segment);
    await old.file.close();
  }

  async #createSegment(seq: number, previousEnd: number): Promise<void> {
    const { disk, dir, ciphers } = this.#options;
    const cipher = ciphers.current();
    const file = await disk.open(join(dir, segmentName(seq)), "create");
    try {
      const head = encodeHeader({ seq, keyId: cipher.keyId, previousEnd });
      const start = [this.#hardState, this.#mark].filter((record) => record !== undefined);
      const sealed = cipher.seal(encodeRecords(start), frameContext(seq, HEADER_BYTES));
      const frame = encodeFrame(seq, HEADER_BYTES, HEADER_BYTES, sealed);
      await file.write([head, frame], 0);
      await file.sync();
      await disk.syncDir(dir);
      const end = HEADER_BYTES + frame.length;
      const segment = { seq, keyId: cipher.keyId, end: 0, lastIndex: 0, bytes: 0 };
      this.#tail = { segment, file, cipher, position: end, size: end };
    } catch (error) {
      await file.close();
      throw error;
    }
  }

  async #openTail({ start, bytes }: LastBatch): Promise<void> {
    const { disk, dir, ciphers } = this.#options;
    const segment = this.#closed.pop();
    const cipher = segment && ciphers.byId(segment.keyId);
    if (segment === undefined || cipher === undefined) return;
    const file = await disk.open(join(dir, segmentName(segment.seq)), "existing");
    // Frames of a torn batch must not reappear after new ones.
    const end = start + bytes.length;
    await file.truncate(end);
    // After a failed sync the kernel takes the pages for written, so they are written again.
    await file.write([bytes], start);
    await file.sync();
    this.#tail = { segment, file, cipher, position: end, size: end };
  }
}

async function extend(
  tail: Tail,
  frames: readonly Uint8Array[],
  end: number,
  growthBytes: number,
): Promise<void> {
  if (end <= tail.size) {
    await tail.file.write(frames, tail.position);
    return;
  }
  const size = end + growthBytes;
  try {
    await tail.file.write([...frames, new Uint8Array(size - end)], tail.position);
    tail.size = size;
  } catch (error) {
    if (!isOutOfSpace(error)) throw error;
    // Without the zeros, the frames may still fit.
    await tail.file.write(frames, tail.position);
    tail.size = end;
  }
}

function asError(error: unknown): Error {
  return error instanceof Error ? error : new Error(String(error));
}

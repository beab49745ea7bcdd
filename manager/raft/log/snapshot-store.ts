/**
 * Stores snapshots on disk. Each is synced as it grows, since one large sync would delay the log's
 * for seconds, and is named INDEX-TERM.snap when complete.
 */
import { notRunning } from "../../../shared/domain/api/refusals.ts";
import { ClusterError } from "../../../shared/util/errors.ts";
import type { Rng } from "../../../shared/util/rng.ts";
import { crc32 } from "./adapters/crc32.ts";
import type { Cipher, Ciphers } from "./cipher.ts";
import { type Disk, type DiskFile, isMissing, join } from "./disk.ts";
import type { SnapshotMark } from "./log-replay.ts";
import {
  decodeEnd,
  decodeFrameHead,
  decodeMeta,
  decodeSnapshotHeader,
  encodeEnd,
  encodeFrameHead,
  encodeMeta,
  encodeSnapshotHeader,
  FRAME_HEAD_BYTES,
  type FrameKind,
  HEADER_BYTES,
  KIND,
  SALT_BYTES,
  type SnapshotMeta,
  snapshotContext,
} from "./snapshot-file.ts";

const SYNC_EVERY_BYTES = 4 << 20;
const NAME = /^(\d{16})-(\d{16})\.snap$/;
const TEMPORARY = ".tmp";

export interface SnapshotStoreOptions {
  readonly disk: Disk;
  readonly dir: string;
  readonly ciphers: Ciphers;
  readonly rng: Rng;
}

export class SnapshotStore {
  readonly #options: SnapshotStoreOptions;
  readonly #pins = new Map<string, number>();
  readonly #keyIds = new Map<string, number>();
  /** An unfinished snapshot's key must not be deleted. */
  readonly #writers = new Set<SnapshotWriter>();
  readonly #files = new Set<DiskFile>();
  #isClosed = false;
  #temporaries = 0;
  #newestBytes = 0;

  private constructor(options: SnapshotStoreOptions) {
    this.#options = options;
  }

  static async open(options: SnapshotStoreOptions): Promise<SnapshotStore> {
    const { disk, dir } = options;
    await disk.makeDir(dir);
    for (const name of await disk.list(dir)) {
      if (name.endsWith(TEMPORARY)) await disk.remove(join(dir, name));
    }
    return new SnapshotStore(options);
  }

  get newestBytes(): number {
    return this.#newestBytes;
  }

  /**
   * Closes the snapshots that are still being written or read. Node 26 ends the thread if it
   * collects an open file. The next `open` removes unfinished snapshots.
   */
  async close(): Promise<void> {
    this.#isClosed = true;
    const files = [...this.#files];
    this.#files.clear();
    await Promise.all(files.map((file) => file.close()));
  }

  async #open(path: string, how: "create" | "existing"): Promise<DiskFile> {
    const file = await this.#options.disk.open(path, how);
    if (this.#isClosed) {
      await file.close();
      throw notRunning("this manager is stopping");
    }
    this.#files.add(file);
    return file;
  }

  /** Newest first. */
  async list(): Promise<readonly SnapshotMark[]> {
    const names = await this.#options.disk.list(this.#options.dir);
    const marks = names.map(markOf).filter((mark) => mark !== undefined);
    return marks.sort((a, b) => b.index - a.index || b.term - a.term);
  }

  async create(meta: SnapshotMeta): Promise<SnapshotWriter> {
    const { disk, dir, ciphers, rng } = this.#options;
    const path = join(dir, `${nameOf(meta)}.${this.#temporaries++}${TEMPORARY}`);
    const file = await this.#open(path, "create");
    const salt = Uint8Array.from({ length: SALT_BYTES }, () => rng.below(256));
    const publish = async (): Promise<void> => {
      this.#files.delete(file);
      await disk.rename(path, join(dir, nameOf(meta)));
      await disk.syncDir(dir);
      this.#keyIds.set(nameOf(meta), writer.keyId);
      this.#newestBytes = writer.bytes;
      this.#writers.delete(writer);
    };
    const discard = (): Promise<void> => {
      this.#files.delete(file);
      this.#writers.delete(writer);
      return disk.remove(path);
    };
    const cipher = ciphers.current();
    const writer = new SnapshotWriter({ file, path, cipher, salt }, publish, discard);
    this.#writers.add(writer);
    try {
      await writer.begin(meta);
    } catch (error) {
      await writer.abort().catch(() => {});
      throw error;
    }
    return writer;
  }

  /** Throws DATA_LOSS if the file is missing or its beginning is damaged. */
  async read(mark: SnapshotMark): Promise<SnapshotReader> {
    const { dir, ciphers } = this.#options;
    const name = nameOf(mark);
    const path = join(dir, name);
    const file = await this.#open(path, "existing").catch((cause: unknown) => {
      throw isMissing(cause) ? damaged(path, "it is missing", cause) : cause;
    });
    this.#pins.set(name, (this.#pins.get(name) ?? 0) + 1);
    const release = async (): Promise<void> => {
      this.#pins.set(name, (this.#pins.get(name) ?? 1) - 1);
      this.#files.delete(file);
      await file.close();
    };
    try {
      const reader = await SnapshotReader.begin(file, path, ciphers, release);
      this.#keyIds.set(name, reader.keyId);
      return reader;
    } catch (error) {
      await release();
      throw error;
    }
  }

  /** Throws DATA_LOSS if any part is damaged. */
  async verify(mark: SnapshotMark): Promise<SnapshotMeta> {
    const reader = await this.read(mark);
    try {
      for await (const _ of reader.chunks());
      this.#newestBytes = reader.bytes;
      return reader.meta;
    } finally {
      await reader.close();
    }
  }

  /** Keeps snapshots that are being read, too. */
  async removeExcept(keep: (mark: SnapshotMark) => boolean): Promise<void> {
    const { disk, dir } = this.#options;
    for (const mark of await this.list()) {
      const name = nameOf(mark);
      if (keep(mark) || (this.#pins.get(name) ?? 0) > 0) continue;
      await disk.remove(join(dir, name));
      this.#keyIds.delete(name);
      this.#pins.delete(name);
    }
    await disk.syncDir(dir);
  }

  async reseal(): Promise<void> {
    const { keyId } = this.#options.ciphers.current();
    for (const mark of [...(await this.list())].reverse()) {
      const reader = await this.#readIntact(mark);
      if (reader === undefined) continue;
      try {
        if (reader.keyId !== keyId) await this.#copy(reader);
      } finally {
        await reader.close();
      }
    }
  }

  /** Undefined if damaged: the next snapshot replaces it. */
  async #readIntact(mark: SnapshotMark): Promise<SnapshotReader | undefined> {
    try {
      return await this.read(mark);
    } catch (error) {
      if (error instanceof ClusterError && error.code === "DATA_LOSS") return undefined;
      throw error;
    }
  }

  async #copy(reader: SnapshotReader): Promise<void> {
    const writer = await this.create(reader.meta);
    try {
      for await (const chunk of reader.chunks()) await writer.write(chunk);
      await writer.finish();
    } catch (error) {
      await writer.abort().catch(() => {});
      throw error;
    }
  }

  async keyIds(): Promise<ReadonlySet<number>> {
    const ids = new Set([...this.#writers].map((writer) => writer.keyId));
    for (const mark of await this.list()) {
      const known = this.#keyIds.get(nameOf(mark));
      if (known !== undefined) ids.add(known);
      else {
        const reader = await this.#readIntact(mark);
        if (reader !== undefined) ids.add(reader.keyId);
        await reader?.close();
      }
    }
    return ids;
  }
}

interface OpenSnapshot {
  readonly file: DiskFile;
  readonly path: string;
  readonly cipher: Cipher;
  readonly salt: Uint8Array;
}

export class SnapshotWriter {
  readonly #snapshot: OpenSnapshot;
  readonly #publish: () => Promise<void>;
  readonly #discard: () => Promise<void>;
  #position = 0;
  #synced = 0;
  #seq = 0;
  #chunks = 0;
  #crc = 0;

  constructor(snapshot: OpenSnapshot, publish: () => Promise<void>, discard: () => Promise<void>) {
    this.#snapshot = snapshot;
    this.#publish = publish;
    this.#discard = discard;
  }

  get keyId(): number {
    return this.#snapshot.cipher.keyId;
  }

  get bytes(): number {
    return this.#position;
  }

  async begin(meta: SnapshotMeta): Promise<void> {
    const { file, salt } = this.#snapshot;
    const header = encodeSnapshotHeader({ keyId: this.keyId, salt });
    await file.write([header], 0);
    this.#position = header.length;
    await this.#frame(KIND.meta, encodeMeta(meta));
  }

  async write(chunk: Uint8Array): Promise<void> {
    this.#crc = crc32(chunk, this.#crc);
    this.#chunks++;
    await this.#frame(KIND.chunk, chunk);
    if (this.#position - this.#synced < SYNC_EVERY_BYTES) return;
    await this.#snapshot.file.sync();
    this.#synced = this.#position;
  }

  /** Durable and listed when it resolves. */
  async finish(): Promise<void> {
    await this.#frame(KIND.end, encodeEnd(this.#chunks, this.#crc));
    await this.#snapshot.file.sync();
    await this.#snapshot.file.close();
    await this.#publish();
  }

  async abort(): Promise<void> {
    await this.#snapshot.file.close();
    await this.#discard();
  }

  async #frame(kind: FrameKind, plain: Uint8Array): Promise<void> {
    const { file, cipher, salt } = this.#snapshot;
    const sealed = cipher.seal(plain, snapshotContext(salt, this.#seq++, kind));
    const head = encodeFrameHead(kind, sealed);
    await file.write([head, sealed], this.#position);
    this.#position += head.length + sealed.length;
  }
}

export class SnapshotReader {
  readonly #snapshot: OpenSnapshot;
  readonly #release: () => Promise<void>;
  #meta: SnapshotMeta | undefined;
  #position = HEADER_BYTES;
  #seq = 0;
  #closed = false;
  onDamage: () => void = () => {};

  private constructor(snapshot: OpenSnapshot, release: () => Promise<void>) {
    this.#snapshot = snapshot;
    this.#release = release;
  }

  static async begin(
    file: DiskFile,
    path: string,
    ciphers: Ciphers,
    release: () => Promise<void>,
  ): Promise<SnapshotReader> {
    const header = decodeSnapshotHeader(await file.read(0, HEADER_BYTES));
    if (header === undefined) throw damaged(path, "its header");
    const { keyId, salt } = header;
    const cipher = ciphers.byId(keyId);
    if (cipher === undefined) throw damaged(path, `its data key ${keyId} is missing`);
    const reader = new SnapshotReader({ file, path, cipher, salt }, release);
    const frame = await reader.#next();
    reader.#meta = frame.kind === KIND.meta ? decodeMeta(frame.plain) : undefined;
    if (reader.#meta === undefined) throw damaged(path, "its meta");
    return reader;
  }

  get meta(): SnapshotMeta {
    if (this.#meta === undefined) throw new Error("the snapshot's meta was not read");
    return this.#meta;
  }

  get keyId(): number {
    return this.#snapshot.cipher.keyId;
  }

  get bytes(): number {
    return this.#position;
  }

  /** Call once. Throws DATA_LOSS if it finds damage, perhaps only at the end. */
  async *chunks(): AsyncIterable<Uint8Array> {
    try {
      yield* this.#chunks();
    } catch (error) {
      if (error instanceof ClusterError && error.code === "DATA_LOSS") this.onDamage();
      throw error;
    }
  }

  async *#chunks(): AsyncIterable<Uint8Array> {
    let crc = 0;
    for (let count = 0; ; count++) {
      const { kind, plain } = await this.#next();
      if (kind === KIND.chunk) {
        crc = crc32(plain, crc);
        yield plain;
        continue;
      }
      const end = decodeEnd(plain);
      if (kind !== KIND.end || end.chunks !== count || end.crc !== crc) {
        throw damaged(this.#snapshot.path, "its end");
      }
      return;
    }
  }

  async close(): Promise<void> {
    if (this.#closed) return;
    this.#closed = true;
    await this.#release();
  }

  async #next(): Promise<{ kind: FrameKind; plain: Uint8Array }> {
    const { file, path, cipher, salt } = this.#snapshot;
    const at = this.#position;
    const head = decodeFrameHead(await file.read(at, FRAME_HEAD_BYTES));
    const end = at + FRAME_HEAD_BYTES + (head?.length ?? 0);
    if (head === undefined || end > (await file.size())) throw damaged(path, `offset ${at}`);
    const sealed = await file.read(at + FRAME_HEAD_BYTES, head.length);
    const context = snapshotContext(salt, this.#seq++, head.kind);
    const intact = sealed.length === head.length && crc32(sealed) === head.crc;
    const plain = intact ? cipher.open(sealed, context) : undefined;
    if (plain === undefined) throw damaged(path, `offset ${at}`);
    this.#position = end;
    return { kind: head.kind, plain };
  }
}

function nameOf(mark: SnapshotMark): string {
  return `${String(mark.index).padStart(16, "0")}-${String(mark.term).padStart(16, "0")}.snap`;
}

function markOf(name: string): SnapshotMark | undefined {
  const match = NAME.exec(name);
  return match ? { index: Number(match[1]), term: Number(match[2]) } : undefined;
}

function damaged(path: string, what: string, cause?: unknown): ClusterError {
  return new ClusterError("DATA_LOSS", `snapshot ${path} is damaged: ${what}`, { cause });
}

/**
 * Keeps the content of images on disk, in files named by their digest. Several processes may read;
 * only skepd writes.
 */
import { createHash, type Hash, randomUUID } from "node:crypto";
import { EventEmitter, once } from "node:events";
import { createReadStream } from "node:fs";
import {
  type FileHandle,
  link,
  mkdir,
  mkdtemp,
  open,
  readdir,
  rename,
  rm,
  stat,
  statfs,
  utimes,
} from "node:fs/promises";
import { join } from "node:path";
import type { Readable } from "node:stream";
import { ClusterError } from "../../util/errors.ts";
import type { Digest } from "../../util/ids.ts";
import { syncDirectory } from "../atomic-file.ts";
import { unlessMissing } from "../optional-files.ts";

export interface Content {
  /** Of the whole content, in bytes. */
  readonly size: number;
  /** Begins where the reader asked. */
  readonly stream: Readable;
  /** Only known for manifests that come from another node. */
  readonly mediaType?: string;
}

export interface StoredContent {
  readonly digest: Digest;
  readonly size: number;
  readonly usedMs: number;
}

/** @param stateDir of a node: DATA_ROOT/swarm */
export const imagesIn = (stateDir: string): string => join(stateDir, "images");

export type Parts = AsyncIterable<Uint8Array> | Iterable<Uint8Array>;

/** Raft's log is on the same disk. */
const MIN_FREE_BYTES = 1 << 30;
const READ_BYTES = 1 << 20;
/** Engines send 32 KB at a time, and each write is a round trip to another thread. */
const WRITE_BYTES = 1 << 20;
/** The disk works while the rest arrives, so that the last sync is short. */
const SYNC_EACH_BYTES = 8 << 20;
const CHECK_EACH_BYTES = 64 << 20;

export class ContentStore {
  readonly #contents: string;
  readonly #incoming: string;

  constructor(folder: string) {
    this.#contents = join(folder, "sha256");
    this.#incoming = join(folder, "incoming");
  }

  /** Only for the process that writes. Removes what an earlier one did not finish. */
  async prepare(): Promise<void> {
    await rm(this.#incoming, { recursive: true, force: true });
    for (const folder of [this.#contents, this.#incoming]) {
      await mkdir(folder, { recursive: true, mode: 0o700 });
    }
  }

  async sizeOf(digest: Digest): Promise<number | undefined> {
    return (await stat(this.#pathOf(digest)).catch(unlessMissing))?.size;
  }

  async open(digest: Digest, from = 0): Promise<Content | undefined> {
    // The file may be removed at any time; an open one stays readable.
    const file = await open(this.#pathOf(digest), "r").catch(unlessMissing);
    if (file === undefined) return undefined;
    const { size } = await file.stat();
    const start = Math.min(from, size);
    return { size, stream: createReadStream("", { fd: file, start, highWaterMark: READ_BYTES }) };
  }

  async read(digest: Digest): Promise<Uint8Array | undefined> {
    await using file = await open(this.#pathOf(digest), "r").catch(unlessMissing);
    if (file === undefined) return undefined;
    return await file.readFile();
  }

  /** Delays its removal. */
  async touch(digest: Digest, nowMs: number): Promise<void> {
    await utimes(this.#pathOf(digest), nowMs / 1000, nowMs / 1000).catch(unlessMissing);
  }

  async remove(digest: Digest): Promise<void> {
    await rm(this.#pathOf(digest), { force: true });
  }

  async list(): Promise<readonly StoredContent[]> {
    const names = (await readdir(this.#contents).catch(unlessMissing)) ?? [];
    const contents = await Promise.all(
      names.map(async (name) => {
        const facts = await stat(join(this.#contents, name)).catch(unlessMissing);
        const digest = `sha256:${name}` as Digest;
        return facts && { digest, size: facts.size, usedMs: facts.mtimeMs };
      }),
    );
    return contents.filter((content) => content !== undefined);
  }

  /** Makes a folder on the store's disk. `prepare` removes it, unless the caller has. */
  scratch(): Promise<string> {
    return mkdtemp(join(this.#incoming, "scratch-"));
  }

  /** Makes the folder, which must be on this disk, a store with hard links to that content. */
  async linkInto(folder: string, digests: Iterable<Digest>): Promise<void> {
    const other = new ContentStore(folder);
    await mkdir(other.#contents, { recursive: true, mode: 0o700 });
    for (const digest of digests) await link(this.#pathOf(digest), other.#pathOf(digest));
  }

  async begin(): Promise<Upload> {
    const path = join(this.#incoming, randomUUID());
    const file = await open(path, "wx", 0o600);
    return new Upload(file, path, async (digest) => {
      await rename(path, this.#pathOf(digest));
      await syncDirectory(this.#contents);
      return this.#pathOf(digest);
    });
  }

  /**
   * @param digest undefined: whichever the bytes have
   * @throws DATA_LOSS when the bytes do not have this digest
   */
  async add(digest: Digest | undefined, bytes: Parts): Promise<Digest> {
    const upload = await this.begin();
    try {
      await upload.append(bytes);
      return await upload.commit(digest);
    } catch (error) {
      await upload.discard();
      throw error;
    }
  }

  #pathOf(digest: Digest): string {
    return join(this.#contents, digest.slice("sha256:".length));
  }
}

/** Content that arrives in one or more parts. */
export class Upload {
  readonly #file: FileHandle;
  readonly #path: string;
  /** Returns the content's new path. */
  readonly #keep: (digest: Digest) => Promise<string>;
  readonly #hash: Hash = createHash("sha256");
  readonly #changes = new EventEmitter().setMaxListeners(0);
  #size = 0;
  #syncedAt = 0;
  /** The kernel reports a failed write to one sync only, so each one's result counts. */
  #sync: Promise<void> = Promise.resolve();
  #end: { readonly keptAt: string } | "discarded" | undefined;
  #checkedAt = Number.NEGATIVE_INFINITY;

  constructor(file: FileHandle, path: string, keep: (digest: Digest) => Promise<string>) {
    this.#file = file;
    this.#path = path;
    this.#keep = keep;
  }

  get size(): number {
    return this.#size;
  }

  async append(bytes: Parts): Promise<void> {
    let batch: Buffer | undefined;
    let filled = 0;
    for await (const part of bytes) {
      batch ??= Buffer.allocUnsafeSlow(WRITE_BYTES);
      for (let at = 0; at < part.length;) {
        const piece = part.subarray(at, at + WRITE_BYTES - filled);
        batch.set(piece, filled);
        at += piece.length;
        filled = (filled + piece.length) % WRITE_BYTES;
        if (filled === 0) await this.#write(batch);
      }
    }
    if (batch !== undefined && filled > 0) await this.#write(batch.subarray(0, filled));
  }

  async #write(bytes: Uint8Array): Promise<void> {
    if (this.#size - this.#checkedAt >= CHECK_EACH_BYTES) await this.#requireRoom();
    const written = this.#file.writeFile(bytes);
    this.#hash.update(bytes);
    await written;
    this.#size += bytes.length;
    this.#changes.emit("change");
    if (this.#size - this.#syncedAt < SYNC_EACH_BYTES) return;
    // Waits for no sync, since that would hold up the sender. `commit` throws a failure.
    this.#syncedAt = Number.POSITIVE_INFINITY;
    this.#sync = this.#file.datasync().then(() => {
      this.#syncedAt = this.#size;
    });
    this.#sync.catch(() => {});
  }

  async #requireRoom(): Promise<void> {
    this.#checkedAt = this.#size;
    const { bavail, bsize } = await statfs(this.#path);
    if (bavail * bsize >= MIN_FREE_BYTES) return;
    const left = Math.round((bavail * bsize) / 2 ** 20);
    const message = `images: only ${left} MB are free on this node's disk, at least 1024 MB must stay`;
    throw new ClusterError("RESOURCE_EXHAUSTED", message);
  }

  /** Then the content is on disk, also after a power failure. */
  async commit(expected: Digest | undefined): Promise<Digest> {
    const digest = `sha256:${this.#hash.digest("hex")}` as Digest;
    if (expected !== undefined && digest !== expected) {
      throw new ClusterError("DATA_LOSS", `images: received ${digest}: expected ${expected}`);
    }
    await this.#sync;
    await this.#file.sync();
    await this.#file.close();
    this.#end = { keptAt: await this.#keep(digest) };
    this.#changes.emit("change");
    return digest;
  }

  /** Reads the content from its start while it arrives. Ends with the commit, and fails without. */
  async *follow(): AsyncIterable<Uint8Array> {
    let file = await open(this.#path, "r").catch(unlessMissing);
    try {
      for (let at = 0; ;) {
        const end = this.#end;
        if (end === "discarded") throw new ClusterError("CANCELLED", "the upload was given up");
        if (end !== undefined) file ??= await open(end.keptAt, "r");
        if (file !== undefined && at < this.#size) {
          const part = Buffer.allocUnsafe(Math.min(READ_BYTES, this.#size - at));
          const { bytesRead } = await file.read(part, 0, part.length, at);
          if (bytesRead === 0) throw new ClusterError("DATA_LOSS", `${this.#path} was cut short`);
          at += bytesRead;
          yield part.subarray(0, bytesRead);
        } else if (end !== undefined) return;
        else await once(this.#changes, "change");
      }
    } finally {
      await file?.close();
    }
  }

  async discard(): Promise<void> {
    this.#end ??= "discarded";
    this.#changes.emit("change");
    await this.#file.close().catch(() => {
      // Already closed.
    });
    await rm(this.#path, { force: true });
  }
}

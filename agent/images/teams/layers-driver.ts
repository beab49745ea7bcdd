/** Receives the layers of uploads, and knows which layers each stack has sent. */
import { createHash } from "node:crypto";
import { once } from "node:events";
import type { Readable } from "node:stream";
import { finished } from "node:stream/promises";
import { createGunzip } from "node:zlib";
import { parseManifest } from "../../../shared/domain/images/image-manifest.ts";
import type { StackUploads } from "../../../shared/features/access/uploads.ts";
import type { ContentStore, Upload } from "../../../shared/node/images/content-store.ts";
import type { Clock, Instant } from "../../../shared/util/clock.ts";
import { refuse } from "../../../shared/util/document.ts";
import { ClusterError } from "../../../shared/util/errors.ts";
import type { Digest } from "../../../shared/util/ids.ts";
import { formatTrimmedBytes } from "../../../shared/util/size.ts";
import { ARRIVAL_MS } from "../images-driver.ts";
import { type Blob, parseImageConfig } from "./image-config.ts";

/** For each stack, of the layers that belong to no image yet. */
export interface LayerLimits {
  readonly count: number;
  readonly bytes: number;
  /** Of one layer. */
  readonly unpackedBytes: number;
}

const LIMITS: LayerLimits = { count: 512, bytes: 20 * 2 ** 30, unpackedBytes: 64 * 2 ** 30 };
const SILENCE_MS = 60_000;

/** A layer that belongs to no image yet. */
interface Loose {
  readonly owner: string;
  readonly unpacked: Digest;
  /** Undefined while the layer arrives. */
  digest?: Digest;
  size: number;
  usedMs: Instant;
}

/**
 * INVARIANT: a stack has a layer only if this code, on some manager, has unpacked the stack's own
 * bytes to that digest. An engine skips the download of a layer whose unpacked digest it knows, so
 * a mere claim would give the stack another's layer.
 */
export class Layers {
  readonly #store: ContentStore;
  readonly #clock: Clock;
  readonly #limits: LayerLimits;
  readonly #loose = new Set<Loose>();

  constructor(store: ContentStore, clock: Clock, limits: LayerLimits = LIMITS) {
    this.#store = store;
    this.#clock = clock;
    this.#limits = limits;
  }

  /** Stores a gzip stream whose content must have the digest `unpacked`. */
  async receive(owner: string, unpacked: Digest, body: Readable): Promise<void> {
    const { count, bytes } = this.#limits;
    if (this.#looseOf(owner).length >= count) refuseMore(`${count} layers`);
    const layer: Loose = { owner, unpacked, size: 0, usedMs: Number.POSITIVE_INFINITY };
    this.#loose.add(layer);
    const onBytes = (more: number): void => {
      layer.size += more;
      const all = this.#looseOf(owner).reduce((sum, { size }) => sum + size, 0);
      if (all > bytes) refuseMore(formatTrimmedBytes(bytes));
    };
    let upload: Upload | undefined;
    try {
      upload = await this.#store.begin();
      await upload.append(checked(body, unpacked, this.#limits.unpackedBytes, onBytes));
      layer.digest = await upload.commit(undefined);
      layer.usedMs = this.#clock.now();
    } catch (error) {
      this.#loose.delete(layer);
      await upload?.discard();
      throw error;
    }
  }

  /** Returns the wanted layers that the stack has sent and this manager has, by unpacked digest. */
  async find(stack: StackUploads, wanted: readonly Digest[]): Promise<ReadonlyMap<Digest, Blob>> {
    const now = this.#clock.now();
    const loose = this.#looseOf(stack.Owner).filter(({ unpacked }) => wanted.includes(unpacked));
    for (const layer of loose) layer.usedMs = Math.max(layer.usedMs, now);
    const found = new Map<Digest, Blob>();
    for (const { unpacked, digest } of [...(await this.#ofImages(stack)), ...loose]) {
      if (digest === undefined || found.has(unpacked) || !wanted.includes(unpacked)) continue;
      await this.#store.touch(digest, now);
      const size = await this.#store.sizeOf(digest);
      if (size !== undefined) found.set(unpacked, { digest, size });
    }
    return found;
  }

  /** Call it when a recorded image has these layers. */
  settle(owner: string, layers: readonly Digest[]): void {
    for (const layer of this.#looseOf(owner)) {
      if (layer.digest !== undefined && layers.includes(layer.unpacked)) this.#loose.delete(layer);
    }
  }

  /** The store removes a layer without an image after the same time. */
  #looseOf(owner: string): readonly Loose[] {
    const oldestMs = this.#clock.now() - ARRIVAL_MS;
    for (const layer of this.#loose) if (layer.usedMs < oldestMs) this.#loose.delete(layer);
    return [...this.#loose].filter((layer) => layer.owner === owner);
  }

  async #ofImages(stack: StackUploads): Promise<readonly Pick<Loose, "unpacked" | "digest">[]> {
    const all: Pick<Loose, "unpacked" | "digest">[] = [];
    for (const image of new Set(stack.Uploads.map(({ Digest }) => Digest as Digest))) {
      const bytes = await this.#store.read(image);
      const manifest = bytes && parseManifest(bytes);
      const config = manifest?.config && (await this.#store.read(manifest.config));
      for (const [at, unpacked] of (config ? parseImageConfig(config).layers : []).entries()) {
        const digest = manifest?.layers[at];
        if (digest !== undefined) all.push({ unpacked, digest });
      }
    }
    return all;
  }
}

function refuseMore(limit: string): never {
  const message = `the stack's unfinished uploads have more than ${limit}. They are removed after an hour`;
  throw new ClusterError("FAILED_PRECONDITION", message);
}

/** Passes the bytes on, and fails at their end unless they unpack to the expected digest. */
async function* checked(
  body: Readable,
  expected: Digest,
  maxBytes: number,
  onBytes: (count: number) => void,
): AsyncIterable<Uint8Array> {
  const hash = createHash("sha256");
  const gunzip = createGunzip({ chunkSize: 256 << 10 });
  let bytes = 0;
  gunzip.on("data", (part: Buffer) => {
    hash.update(part);
    bytes += part.length;
    if (bytes > maxBytes) gunzip.destroy(new Error(`more than ${formatTrimmedBytes(maxBytes)}`));
  });
  const ended = finished(gunzip).then(
    () => undefined,
    (error: Error) => error.message,
  );
  const silence = setTimeout(() => body.destroy(new Error("the client is silent")), SILENCE_MS);
  try {
    // The request must stay open for a refusal.
    for await (const part of body.iterator({ destroyOnReturn: false })) {
      if (gunzip.destroyed) break;
      silence.refresh();
      onBytes(part.length);
      // `ended` has the error.
      if (!gunzip.write(part)) await once(gunzip, "drain").catch(() => {});
      yield part;
    }
    gunzip.end();
    const failure = await ended;
    if (failure !== undefined) refuse("layer", `${failure}: expected a tar archive as gzip`);
    const digest = `sha256:${hash.digest("hex")}`;
    if (digest !== expected) refuse("layer", `unpacks to ${digest}: expected ${expected}`);
  } finally {
    clearTimeout(silence);
    gunzip.destroy();
  }
}

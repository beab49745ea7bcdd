/** Follows an image's manifests through the content store, and fetches what is missing. */
import {
  type ImagePlatform,
  MAX_MANIFEST_BYTES,
  parseManifest,
  platformOf,
} from "../../shared/domain/images/image-manifest.ts";
import type { ContentPath } from "../../shared/node/images/content-server.ts";
import type { Content, ContentStore, Parts } from "../../shared/node/images/content-store.ts";
import type { Clock } from "../../shared/util/clock.ts";
import { refuse } from "../../shared/util/document.ts";
import { ClusterError } from "../../shared/util/errors.ts";
import type { Digest } from "../../shared/util/ids.ts";
import type { Arrivals } from "./arrivals-driver.ts";

/** What a client needs to pin an image and to choose nodes for it. */
export interface ImageDescription {
  readonly mediaType: string;
  readonly size: number;
  readonly platforms: readonly ImagePlatform[];
}

export type Read = (path: ContentPath, signal: AbortSignal) => Promise<Content | undefined>;

/** Where the missing content of an image comes from. */
export interface Source {
  readonly name: string;
  readonly read: Read;
  readonly signal: AbortSignal;
}

type Digested = readonly { readonly digest: Digest }[];

export class ImageContents {
  readonly #store: ContentStore;
  readonly #arrivals: Arrivals;
  readonly #clock: Clock;

  constructor(store: ContentStore, arrivals: Arrivals, clock: Clock) {
    this.#store = store;
    this.#arrivals = arrivals;
    this.#clock = clock;
  }

  async isWhole(digest: Digest, signal: AbortSignal): Promise<boolean> {
    try {
      await this.complete(digest, { name: "", read: async () => undefined, signal });
      return true;
    } catch (error) {
      if (error instanceof ClusterError && error.code === "NOT_FOUND") return false;
      throw error;
    }
  }

  /** Reads what is missing from the source. */
  async complete(digest: Digest, source: Source): Promise<void> {
    await this.#fetch({ kind: "manifests", digest }, source);
    const { manifests, config, layers } = await this.#manifest(digest);
    let missing: unknown;
    let found = 0;
    for (const child of manifests) {
      try {
        await this.#fetch({ kind: "manifests", digest: child.digest }, source);
      } catch (error) {
        // Engines keep only the platforms that they have used.
        if (!(error instanceof ClusterError && error.code === "NOT_FOUND")) throw error;
        missing = error;
        continue;
      }
      found++;
      await this.complete(child.digest, source);
    }
    if (missing !== undefined && found === 0) throw missing;
    const blobs = config === undefined ? layers : [config, ...layers];
    for (const blob of blobs) await this.#fetch({ kind: "blobs", digest: blob }, source);
  }

  async #fetch(path: ContentPath, { name, read, signal }: Source): Promise<void> {
    const { digest } = path;
    const open = async (): Promise<Parts> => {
      const content = await read(path, signal);
      if (content === undefined) throw new ClusterError("NOT_FOUND", `no node has ${digest}`);
      return content.stream;
    };
    const mayBeArriving = path.kind === "blobs" && (await this.#store.sizeOf(digest)) === undefined;
    if (mayBeArriving) await this.#arrivals.received(name, signal);
    await this.#arrivals.ensure({ name, digest }, open, signal);
    await this.#store.touch(digest, this.#clock.now());
  }

  async #manifest(digest: Digest): Promise<ReturnType<typeof parseManifest>> {
    const size = await this.#store.sizeOf(digest);
    if (size === undefined) throw new ClusterError("NOT_FOUND", `${digest} is not here`);
    if (size > MAX_MANIFEST_BYTES) refuse("manifest", `${size} bytes: expected at most 4 MB`);
    return parseManifest((await this.#store.read(digest)) ?? new Uint8Array());
  }

  /** Undefined: not here. */
  async describe(digest: Digest): Promise<ImageDescription | undefined> {
    const size = await this.#store.sizeOf(digest);
    if (size === undefined) return undefined;
    const { mediaType, manifests, config } = await this.#manifest(digest);
    const ofIndex = manifests.flatMap(({ platform }) => platform ?? []);
    const bytes = config && (await this.#store.read(config));
    const own = bytes && platformOf(JSON.parse(Buffer.from(bytes).toString()));
    return { mediaType, size, platforms: own === undefined ? ofIndex : [own] };
  }

  /** @returns the bytes of all content of these images */
  async sizeOf(images: Digested): Promise<number> {
    const contents = [...(await this.contentsOfAll(images))];
    const sizes = await Promise.all(contents.map((one) => this.#store.sizeOf(one)));
    return sizes.reduce<number>((sum, size = 0) => sum + size, 0);
  }

  async contentsOfAll(images: Digested): Promise<ReadonlySet<Digest>> {
    const contents = await Promise.all(images.map(({ digest }) => this.contentsOf(digest)));
    return new Set(contents.flatMap((one) => [...one.keys()]));
  }

  /** @returns the digests, and for those of layers the size that their manifest claims */
  async contentsOf(digest: Digest): Promise<ReadonlyMap<Digest, number>> {
    const contents = new Map([[digest, 0]]);
    if ((await this.#store.sizeOf(digest)) === undefined) return contents;
    const { manifests, config, layers, layerSizes } = await this.#manifest(digest);
    if (config !== undefined) contents.set(config, 0);
    for (const [at, layer] of layers.entries()) contents.set(layer, layerSizes[at] ?? 0);
    for (const child of manifests) {
      for (const [one, size] of await this.contentsOf(child.digest)) contents.set(one, size);
    }
    return contents;
  }
}

/** The images that this node can give to others. */

import { join } from "node:path";
import { parseDigest } from "../../shared/domain/images/image-manifest.ts";
import { HOLD_LIFE_MS } from "../../shared/domain/images/own-builds.ts";
import { readFileIfAny, writeFileAtomic } from "../../shared/node/atomic-file.ts";
import {
  ContentStore,
  imagesIn,
  type Parts,
  type Upload,
} from "../../shared/node/images/content-store.ts";
import { Slots } from "../../shared/node/slots.ts";
import type { Clock, Instant } from "../../shared/util/clock.ts";
import { ClusterError, messageOf } from "../../shared/util/errors.ts";
import type { Digest, NodeId } from "../../shared/util/ids.ts";
import type { Logger } from "../../shared/util/logger.ts";
import { gauge, type MetricFamily } from "../../shared/util/metrics.ts";
import type { EngineClient } from "../engine/client-driver.ts";
import { parseImageReference } from "../engine/image-reference.ts";
import type { EngineWrites } from "../engine/writes/engine-writes-driver.ts";
import type {
  ClusterImageSource,
  CopyUnderway,
  ImageHolders,
  PullRecords,
} from "../runtime/docker/image-sources.ts";
import { type Amount, LayerProgress } from "../runtime/docker/pull-progress.ts";
import { Arrivals } from "./arrivals-driver.ts";
import { BroughtImages } from "./brought-driver.ts";
import type { ClusterContent } from "./cluster-content-driver.ts";
import { DeclaredVolumes } from "./declared-volumes-driver.ts";
import { EngineImages } from "./engine-images-driver.ts";
import { ImageContents, type ImageDescription, type Read } from "./image-contents-driver.ts";
import { ownName } from "./image-names.ts";
import type { NameReport } from "./name-report.ts";
import type { Sighting } from "./origin.ts";
import { Origins } from "./origins-loop.ts";
import { Registry } from "./registry-server.ts";
import { newestOfNeededNames } from "./spare-builds.ts";

/** An image whose whole content is kept here. */
export interface KeptImage {
  readonly digest: Digest;
  readonly name: string;
  /** The host on which it was built. */
  readonly source: string;
  readonly keptMs: number;
  /** Its id in this node's engine, if it came from there. */
  readonly engineId?: string;
  /** True if a deploy of Skep's has built it, and no user has sent it since. */
  readonly isBuild?: boolean;
  /** When the image got each of its names on the node that made it. Absent where nobody knows. */
  readonly namedMs?: Readonly<Record<string, Instant>>;
}

export interface ImagesOptions {
  readonly dataRoot: string;
  readonly hostname: string;
  /** Absent or 0: a free port. */
  readonly registryPort?: number;
  /** An image that Skep pulled leaves the engine after this time without use. Absent or 0: never. */
  readonly unusedLifeMs?: number;
  readonly clock: Clock;
  readonly logger: Logger;
}

interface Push {
  readonly name: string;
  readonly progress: LayerProgress;
  readonly onLayer: ((layer: Upload) => void) | undefined;
}

interface Copy {
  readonly name: string;
  readonly digest: Digest;
  /** Resolves also after a failure. */
  readonly ended: Promise<unknown>;
}

/** Content without a kept image may belong to an image that is just arriving. */
export const ARRIVAL_MS: number = 60 * 60_000;

export interface Pruner {
  /** Lists the builds that a prune would remove here. */
  list(): Promise<readonly Digest[]>;
  /**
   * Returns the bytes that it freed.
   * @param ended what the managers have listed. Only the one with a build's hold sees its deploy end
   * @param listedMs a build that was sent since then belongs to another deploy
   */
  prune(ended: readonly string[], listedMs: Instant): Promise<number>;
}

export class Images implements ClusterImageSource {
  readonly declared: DeclaredVolumes = new DeclaredVolumes(this);
  /** A manager's part of `skep image prune`: see spare-builds.ts. */
  spareBuilds: () => Pruner | undefined = () => undefined;
  /** Undefined where tasks are processes. */
  client: EngineClient | undefined;
  writes: EngineWrites | undefined;
  holders: ImageHolders | undefined;
  readonly #options: ImagesOptions;
  readonly #store: ContentStore;
  readonly #registry: Registry;
  /** Undefined where tasks are processes. */
  #engine: EngineImages | undefined;
  #brought: BroughtImages | undefined;
  readonly #origins: Origins;
  /** Held during a push, which leaves out the layers that are here, and while content is removed. */
  readonly #pushes = new Slots(1);
  /** Held where `#kept` and the content must agree. */
  readonly #index = new Slots(1);
  readonly #arrivals: Arrivals;
  readonly #contents: ImageContents;
  readonly #copies = new Set<Copy>();
  #push: Push | undefined;
  #kept = new Map<Digest, KeptImage>();
  #keptBytes = 0;
  #port = 0;
  #cluster: ClusterContent | undefined;

  constructor(options: ImagesOptions) {
    const { dataRoot, clock, logger } = options;
    this.#options = options;
    this.#origins = new Origins({
      file: join(dataRoot, "image-origins.json"),
      onEvents: (events) => this.#brought?.note(events),
      clock,
      logger,
    });
    this.#store = new ContentStore(imagesIn(join(dataRoot, "swarm")));
    this.#arrivals = new Arrivals(this.#store);
    this.#contents = new ImageContents(this.#store, this.#arrivals, clock);
    this.#registry = new Registry({
      onUpload: (layer) => this.#push?.onLayer?.(layer),
      store: this.#store,
      elsewhere: async (path, from, signal) => this.#cluster?.open(path, from, signal),
      portFile: join(dataRoot, "registry-port"),
      logger,
    });
  }

  /** @param engine must reach this machine's loopback */
  exchangeWith(engine: EngineClient, writes: EngineWrites): void {
    this.client = engine;
    this.writes = writes;
    this.#engine = new EngineImages(engine);
    const { dataRoot, clock, logger } = this.#options;
    this.#brought = new BroughtImages({
      engine,
      file: join(dataRoot, "pulled-images.json"),
      lifeMs: this.unusedLifeMs,
      catchUp: (signal) => this.#origins.catchUp(signal),
      clock,
      logger,
    });
    this.#origins.follow(engine);
    this.declared.follow(engine, () => clock.now(), writes);
  }

  get pulls(): PullRecords | undefined {
    return this.#brought;
  }

  get dataRoot(): string {
    return this.#options.dataRoot;
  }

  get unusedLifeMs(): number {
    return this.#options.unusedLifeMs ?? 0;
  }

  /** Removes the unused images that Skep pulled, and returns their number: see brought.ts. */
  async sweep(
    needed: readonly string[],
    signal: AbortSignal,
    dropped: ReadonlySet<string>,
  ): Promise<number> {
    const copies = (await this.holders?.sweep(needed)) ?? [];
    return (await this.#brought?.sweep([...needed, ...copies], signal, dropped)) ?? 0;
  }

  /** @param cluster undefined after leaving it */
  async join(cluster: ClusterContent | undefined): Promise<void> {
    this.#cluster = cluster;
    if (cluster === undefined) return;
    try {
      await this.#open();
    } catch (error) {
      // On a full disk, tasks are more important than images.
      this.#options.logger.warn({ error: messageOf(error) }, "this node cannot exchange images");
    }
  }

  async #open(): Promise<void> {
    await this.#store.prepare();
    const text = (await readFileIfAny(this.#indexFile)) ?? "[]";
    const images = JSON.parse(text) as readonly KeptImage[];
    this.#kept = new Map(images.map((image) => [image.digest, image]));
    if (this.#engine !== undefined && this.#port === 0) {
      this.#port = await this.#registry.listen(this.#options.registryPort);
    }
    this.#keptBytes = await this.sizeOf(this.kept);
  }

  close(): void {
    this.#registry.close();
    this.#origins.close();
  }

  families(): readonly MetricFamily[] {
    const help = "Content of images that this node keeps for others, in bytes.";
    return [
      gauge("skep_images_kept", "Images that this node keeps for others.", this.#kept.size),
      gauge("skep_images_kept_bytes", help, this.#keptBytes),
    ];
  }

  get credentials(): string {
    return this.#registry.credentials;
  }

  /** 0 on a node without an engine. */
  get registryPort(): number {
    return this.#port;
  }

  nameOf(image: string): string | undefined {
    const digest = parseDigest(parseImageReference(image).digest ?? "");
    if (digest === undefined || this.#port === 0) return undefined;
    return ownName(this.#port, image, digest);
  }

  async has(image: string, signal: AbortSignal): Promise<boolean> {
    const digest = parseDigest(parseImageReference(image).digest ?? "");
    if (digest === undefined) return false;
    return this.#kept.has(digest) || (await this.#cluster?.has(digest, signal)) === true;
  }

  async askPatiently(
    image: string,
    down: readonly NodeId[],
    signal: AbortSignal,
  ): Promise<boolean> {
    const digest = parseDigest(parseImageReference(image).digest ?? "");
    if (digest === undefined) return false;
    if (this.#kept.has(digest)) return true;
    return (await this.#cluster?.askPatiently(digest, down, signal)) === true;
  }

  copyOf(image: string): CopyUnderway | undefined {
    const { digest } = parseImageReference(image);
    const copy = [...this.#copies].find((one) => one.digest === digest);
    return copy && { ended: copy.ended, amount: () => this.#amountOf(copy) };
  }

  /** Tells how much of the image the engine has packed, or else how much of its copy is here. */
  async progressOf(name: string): Promise<Amount> {
    if (this.#push?.name === name) return this.#push.progress.amount;
    const copy = [...this.#copies].find((one) => one.name === name);
    return copy === undefined ? { bytes: 0, size: 0 } : this.#amountOf(copy);
  }

  async #amountOf({ name, digest }: Copy): Promise<Amount> {
    const sizes = await this.#contents.contentsOf(digest);
    const size = [...sizes.values()].reduce((sum, one) => sum + one, 0);
    const bytes = (await this.sizeOf([{ digest }])) + this.#arrivals.bytesOf(name);
    return { bytes: Math.min(bytes, size), size };
  }

  /** Takes a layer of an image that another manager will ask this one to keep. */
  receive(name: string, layer: Parts): Promise<void> {
    return this.#arrivals.receive(name, layer);
  }

  get store(): ContentStore {
    return this.#store;
  }

  get kept(): readonly KeptImage[] {
    return [...this.#kept.values()];
  }

  get #indexFile(): string {
    return join(imagesIn(join(this.#options.dataRoot, "swarm")), "kept.json");
  }

  /** @param name as `taggedImage` writes it */
  async report(name: string, signal: AbortSignal): Promise<NameReport> {
    const { hostname, clock } = this.#options;
    const builds = this.kept.flatMap(({ digest, source, namedMs }) => {
      const atMs = namedMs?.[name];
      return atMs === undefined ? [] : [{ digest, host: source, atMs }];
    });
    const found = await this.#origins.lookUp(name, signal);
    return { host: hostname, nowMs: clock.now(), builds, ...found };
  }

  noteSighting(name: string, sighting: Sighting): Promise<void> {
    return this.#origins.noteSighting(name, sighting);
  }

  /**
   * Copies an image of this node's engine, so that other nodes can read it.
   * @param id the image that the name has now, by default
   * @param onLayer gets each layer when the engine begins to pack it
   */
  async publish(
    name: string,
    id: string | undefined,
    signal: AbortSignal,
    onLayer?: Push["onLayer"],
  ): Promise<KeptImage> {
    const engine = this.#engine;
    if (engine === undefined) throw new ClusterError("NOT_FOUND", `No such image: ${name}`);
    const image = { name, source: this.#options.hostname, ...(id && { engineId: id }) };
    return this.#pushes.run(signal, async () => {
      const before = this.kept.find(({ engineId }) => id !== undefined && engineId === id);
      const digest =
        before !== undefined && (await this.#contents.isWhole(before.digest, signal))
          ? before.digest
          : await this.#pushFrom(engine, { name, id: id ?? name }, onLayer, signal);
      const isBuild = await engine.isOwnBuild(id ?? name, this.#port, signal);
      return this.keep({ ...image, digest, isBuild }, signal);
    });
  }

  async #pushFrom(
    engine: EngineImages,
    image: { readonly name: string; readonly id: string },
    onLayer: Push["onLayer"],
    signal: AbortSignal,
  ): Promise<Digest> {
    const progress = new LayerProgress("Pushing", ["Pushed"]);
    this.#push = { name: image.name, progress, onLayer };
    try {
      return await engine.push(image, this.#registry, this.#port, signal, (line) =>
        progress.note(line),
      );
    } finally {
      this.#push = undefined;
    }
  }

  /** Reads what is missing from other nodes. */
  async keep(
    image: Omit<KeptImage, "keptMs">,
    signal: AbortSignal,
    read: Read = async (path) => this.#cluster?.read(path, signal),
  ): Promise<KeptImage> {
    const source = { name: image.name, read, signal };
    const whole = this.#contents.complete(image.digest, source);
    const copy = { name: image.name, digest: image.digest, ended: Promise.allSettled([whole]) };
    this.#copies.add(copy);
    await whole.finally(() => this.#copies.delete(copy));
    return this.#index.run(signal, async () => {
      // A prune may have removed layers since.
      await this.#contents.complete(image.digest, source);
      const before = this.#kept.get(image.digest);
      const namedMs = { ...before?.namedMs, ...image.namedMs };
      const kept = { ...before, ...image, namedMs, keptMs: this.#options.clock.now() };
      this.#kept.set(image.digest, kept);
      await this.#save();
      return kept;
    });
  }

  /** Reads what is missing from other nodes, and returns the size of each part that is here then. */
  async contentsOf(
    { digest, name }: Pick<KeptImage, "digest" | "name">,
    signal: AbortSignal,
  ): Promise<ReadonlyMap<Digest, number>> {
    const read: Read = async (path) => this.#cluster?.read(path, signal);
    await this.#contents.complete(digest, { name, read, signal });
    const sizes = new Map<Digest, number>();
    for (const part of (await this.#contents.contentsOf(digest)).keys()) {
      const size = await this.#store.sizeOf(part);
      if (size !== undefined) sizes.set(part, size);
    }
    return sizes;
  }

  /** Keeps the images of a backup. The node need not be in a cluster. */
  async keepSaved(
    images: readonly Omit<KeptImage, "keptMs">[],
    from: ContentStore,
    signal: AbortSignal,
  ): Promise<void> {
    if (this.#cluster === undefined) await this.#open();
    for (const image of images) await this.keep(image, signal, ({ digest }) => from.open(digest));
  }

  /** Undefined: not kept here. */
  async describe(digest: Digest): Promise<ImageDescription | undefined> {
    return this.#kept.has(digest) ? this.#contents.describe(digest) : undefined;
  }

  /** @returns the bytes of all content of these images */
  sizeOf(images: readonly Pick<KeptImage, "digest">[]): Promise<number> {
    return this.#contents.sizeOf(images);
  }

  /**
   * Removes images that no service uses.
   * @param unusedSinceMs spares images that were kept, or in use, later
   * @returns the bytes that it freed
   */
  prune(inUse: ReadonlySet<string>, unusedSinceMs: number, signal: AbortSignal): Promise<number> {
    return this.#exclusively(signal, async () => {
      const now = this.#options.clock.now();
      const usedMs = new Map((await this.#store.list()).map((one) => [one.digest, one.usedMs]));
      const newest = newestOfNeededNames(this.kept, inUse);
      const unused: KeptImage[] = [];
      for (const image of this.kept) {
        // Only `spareBuilds` knows whether a deploy is still under way.
        const mayBeHeld = image.isBuild === true && now - image.keptMs < HOLD_LIFE_MS;
        if (inUse.has(image.digest) || newest.has(image.digest))
          await this.#store.touch(image.digest, now);
        else if (!mayBeHeld && (usedMs.get(image.digest) ?? 0) <= unusedSinceMs) unused.push(image);
      }
      return this.#remove(unused);
    });
  }

  /** Removes one image, unless it was kept again after the caller read it. Returns the freed bytes. */
  drop(image: KeptImage, signal: AbortSignal): Promise<number> {
    return this.#exclusively(signal, () => this.#remove(this.kept.filter((one) => one === image)));
  }

  #exclusively(signal: AbortSignal, work: () => Promise<number>): Promise<number> {
    return this.#pushes.run(signal, () => this.#index.run(signal, work));
  }

  async #remove(unused: readonly KeptImage[]): Promise<number> {
    const now = this.#options.clock.now();
    const stored = await this.#store.list();
    const released = await this.#contents.contentsOfAll(unused);
    for (const { digest } of unused) this.#kept.delete(digest);
    if (unused.length > 0) await this.#save();
    const needed = await this.#contents.contentsOfAll(this.kept);
    let freed = 0;
    for (const { digest, size, usedMs } of stored) {
      const mayArrive = usedMs > now - ARRIVAL_MS && !released.has(digest);
      if (needed.has(digest) || mayArrive) continue;
      await this.#store.remove(digest);
      freed += size;
    }
    return freed;
  }

  /** Also removes what the engine got from other nodes, and neither a service nor a container uses. */
  pruneEngine(inUse: ReadonlySet<string>, signal: AbortSignal): Promise<number> {
    return this.#pushes.run(
      signal,
      async () => (await this.#engine?.prune(this.#port, inUse, signal)) ?? 0,
    );
  }

  async #save(): Promise<void> {
    this.#keptBytes = await this.sizeOf(this.kept);
    await writeFileAtomic(this.#indexFile, `${JSON.stringify(this.kept)}\n`, 0o600);
  }
}

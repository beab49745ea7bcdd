/** On a manager: removes the builds that spare-builds.ts names. Without a leader, it removes none. */
import { statfs } from "node:fs/promises";
import { BUILD_REPOSITORY, isBuildTag } from "../../shared/domain/images/own-builds.ts";
import { hostRoot } from "../../shared/node/host-root.ts";
import { SerialQueue } from "../../shared/node/slots.ts";
import type { Instant } from "../../shared/util/clock.ts";
import type { Digest } from "../../shared/util/ids.ts";
import type { LoopPorts } from "../../shared/util/loop-ports.ts";
import type { EngineClient } from "../engine/client-driver.ts";
import { imagePath } from "../engine/image-reference.ts";
import { keyOf, referencesOf } from "./brought.ts";
import { imagesWithContainer, removeNames } from "./brought-driver.ts";
import { isOwn } from "./image-names.ts";
import type { Images, KeptImage, Pruner } from "./images-driver.ts";
import { type EngineImage, namesOf } from "./record-origins.ts";
import { isCrowded, type SpareBuild, spareBuilds, tagsOf } from "./spare-builds.ts";

export interface SpareBuildsOptions extends LoopPorts {
  readonly images: Pick<
    Images,
    "kept" | "drop" | "client" | "dataRoot" | "registryPort" | "unusedLifeMs"
  >;
  /** Asks the leader for the images of all services and their histories. */
  readonly readUsed: () => Promise<readonly string[]>;
  /** True if the name may mean an older image in the cluster without the one with this id. */
  readonly hidesOlder: (name: string, id: string, isUrgent: boolean) => Promise<boolean>;
  readonly onDropped: () => void;
}

type SizedImage = EngineImage & { readonly Size?: number };

/** They travel in a URL. A node that misses one removes its copy later. */
export const MAX_DIGESTS = 100;

export class SpareBuilds implements Pruner {
  readonly #options: SpareBuildsOptions;
  readonly #turns = new SerialQueue();
  /** Each deploy of an image makes a new record of it. */
  readonly #deployed = new WeakSet<KeptImage>();
  #seenMs: ReadonlyMap<string, Instant> = new Map();
  #dropped: readonly Digest[] = [];

  constructor(options: SpareBuildsOptions) {
    this.#options = options;
  }

  /** The latest builds that this manager has stopped keeping. */
  get dropped(): readonly Digest[] {
    const kept = new Set(this.#options.images.kept.map(({ digest }) => digest));
    return this.#dropped.filter((digest) => !kept.has(digest));
  }

  async list(): Promise<readonly Digest[]> {
    const newestFirst = (await this.#find(true)).toReversed();
    return newestFirst.flatMap(({ kept }) => kept?.digest ?? []);
  }

  prune(ended: readonly string[], listedMs: Instant): Promise<number> {
    for (const image of this.#options.images.kept)
      if (ended.includes(image.digest) && image.keptMs <= listedMs) this.#deployed.add(image);
    return this.collect(true);
  }

  /** Returns the bytes that it freed. */
  collect(isAsked: boolean): Promise<number> {
    return this.#turns.run(() => this.#collect(isAsked));
  }

  async #collect(isAsked: boolean): Promise<number> {
    const { images, onDropped, logger, signal } = this.#options;
    const { client: engine } = images;
    let freed = 0;
    for (const build of await this.#find(isAsked)) {
      if (!build.isDue && !(await this.#isCrowded(engine))) continue;
      if (build.kept !== undefined) {
        const { digest, name } = build.kept;
        freed += await images.drop(build.kept, signal);
        // A deploy has sent it again meanwhile.
        if (images.kept.some((one) => one.digest === digest)) continue;
        logger.info({ image: name, digest }, "stopped keeping an unused build");
        this.#dropped = [...this.#dropped, digest].slice(-MAX_DIGESTS);
        onDropped();
      }
      if (engine && build.inEngine) freed += await this.#remove(engine, build.inEngine);
    }
    return freed;
  }

  async #find(isAsked: boolean): Promise<readonly SpareBuild[]> {
    const { images, readUsed, clock, signal } = this.#options;
    const { kept, client: engine, registryPort: port, unusedLifeMs: lifeMs } = images;
    const before = await readUsed();
    const keys = new Set(before.map(keyOf));
    const needed = kept.filter(({ digest }) => keys.has(digest));
    for (const image of needed) this.#deployed.add(image);
    const marked = engine ? await this.#marked(engine, needed) : [];
    const tags = marked.flatMap((image) => tagsOf(image, port));
    const seenMs = new Map(tags.map((tag) => [tag, this.#seenMs.get(tag) ?? clock.now()]));
    this.#seenMs = seenMs;
    const hasSpare = kept.some(({ isBuild, digest }) => isBuild && !keys.has(digest));
    if (marked.length === 0 && !hasSpare) return [];
    const withContainer = new Set(engine && (await imagesWithContainer(engine, signal)));
    // A deploy may have been stored, and have ended its hold, since the first list.
    const used = [...before, ...(await readUsed())];
    const view = { kept, marked, seenMs, used, withContainer, port, lifeMs, isAsked };
    return spareBuilds({ ...view, deployed: this.#deployed, now: clock.now() });
  }

  /** The filter hides an image's other tags, so each image is inspected, unless it is needed anyway. */
  async #marked(
    engine: EngineClient,
    needed: readonly KeptImage[],
  ): Promise<readonly EngineImage[]> {
    const { signal } = this.#options;
    const query = { filters: JSON.stringify({ reference: [BUILD_REPOSITORY] }) };
    const listed = await engine.call<EngineImage[]>("GET", "/images/json", { query }, signal);
    const marked: EngineImage[] = [];
    for (const { Id } of listed) {
      if (needed.some(({ engineId }) => engineId === Id)) continue;
      const image = await this.#inspect(engine, Id);
      if (image !== undefined) marked.push(image);
    }
    return marked;
  }

  #inspect(engine: EngineClient, id: string): Promise<SizedImage | undefined> {
    return engine.call("GET", `${imagePath(id)}/json`, { expected: [404] }, this.#options.signal);
  }

  /** Spares the newest of several images of a name, and one whose tags have changed since the decision. */
  async #remove(engine: EngineClient, image: EngineImage): Promise<number> {
    const { images, hidesOlder, logger, signal } = this.#options;
    const port = images.registryPort;
    const isUrgent = await this.#isCrowded(engine);
    // Podman puts this host before the names that have none.
    for (const name of namesOf({ ...image, RepoTags: tagsOf(image, port) }))
      if (await hidesOlder(name.replace(/^localhost\//, ""), image.Id, isUrgent)) return 0;
    const stateOf = (one: EngineImage): string =>
      [one.Metadata?.LastTagTime, ...tagsOf(one, port).toSorted()].join();
    const fresh = await this.#inspect(engine, image.Id);
    if (fresh === undefined || stateOf(fresh) !== stateOf(image)) return 0;
    // The name goes first, before a build can move it. The marks go last, so a failure leaves them.
    const tags = tagsOf(fresh, port);
    const names = [
      ...tags.filter((tag) => !isBuildTag(tag)),
      ...referencesOf(fresh).filter((name) => isOwn(port, name)),
      ...tags.filter(isBuildTag),
    ];
    return (await removeNames(engine, image.Id, names, logger, signal)) ? (fresh.Size ?? 0) : 0;
  }

  async #isCrowded(engine: EngineClient | undefined): Promise<boolean> {
    const { images, signal } = this.#options;
    const info = await engine?.call<{ DockerRootDir: string }>("GET", "/info", {}, signal);
    const folders = [images.dataRoot, ...(info ? [hostRoot() + info.DockerRootDir] : [])];
    // The engine's folder may be out of skepd's reach.
    const disks = await Promise.all(folders.map((one) => statfs(one).catch(() => undefined)));
    return disks.some((one) => one && isCrowded(one.bavail * one.bsize, one.blocks * one.bsize));
  }
}

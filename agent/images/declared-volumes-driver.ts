/** Reads the paths and the files of an image's `VOLUME` on this node. */

import { parseDigest, parseManifest } from "../../shared/domain/images/image-manifest.ts";
import { parseVolumePaths } from "../../shared/domain/volumes/image-volumes.ts";
import { hostRoot } from "../../shared/node/host-root.ts";
import type { ContentStore } from "../../shared/node/images/content-store.ts";
import { parseJson } from "../../shared/util/document.ts";
import type { Digest } from "../../shared/util/ids.ts";
import type { EngineClient } from "../engine/client-driver.ts";
import { imagePath, parseImageReference } from "../engine/image-reference.ts";
import { type InspectedImage, lacksConfig } from "../engine/partial-images.ts";
import type { EngineWrites } from "../engine/writes/engine-writes-driver.ts";
import type { ClusterImageSource } from "../runtime/docker/image-sources.ts";
import { ImagePuller } from "../runtime/docker/pull-driver.ts";
import { TaskRejected } from "../runtime/runtime.ts";
import { HOST_DISK } from "../volumes/folder-driver.ts";
import { Records } from "../volumes/records-driver.ts";
import { findCopiedFiles, type ReadImage } from "./copied-files-driver.ts";
import { type Files, hasOnly, readFilesAt } from "./volume-files-driver.ts";

const PULL_TIMEOUT_MS = 15 * 60_000;
/** The leader asks again at once if a search has outlasted its question. */
const ANSWER_LIFE_MS = 20_000;

/** Asks the engine to pull an image that it lacks. */
export interface Pull {
  /** The value of X-Registry-Auth; empty without a login. */
  readonly credentials: string;
}

/** @param config the configuration of an image or of a container */
export function volumesIn(config: unknown): readonly string[] {
  return parseVolumePaths(Object.keys(Object(Object(config).Volumes)));
}

type NodeImages = ClusterImageSource & { readonly store: ContentStore; readonly dataRoot: string };

export class DeclaredVolumes {
  readonly #images: NodeImages;
  readonly #searches = new Map<string, Promise<boolean>>();
  #engine: { readonly client: EngineClient; readonly puller: ImagePuller } | undefined;

  constructor(images: NodeImages) {
    this.#images = images;
  }

  follow(client: EngineClient, now: () => number, writes: EngineWrites): void {
    this.#engine = { client, puller: new ImagePuller(client, now, this.#images, writes) };
  }

  /** @returns undefined if the node lacks the image, or its engine can't describe it */
  async read(
    image: string,
    pull: Pull | undefined,
    signal: AbortSignal,
  ): Promise<readonly string[] | undefined> {
    const digest = parseDigest(parseImageReference(image).digest ?? "");
    const found =
      (digest && (await this.#inStore(digest))) ?? (await this.#inEngine(image, signal));
    if (found !== undefined || pull === undefined) return found;
    const name = await this.#pull(image, pull, signal);
    return name === undefined ? undefined : this.#inEngine(name, signal);
  }

  /** Returns undefined if there is no such image. The pull outlasts the caller, for a later question. */
  async filesAt(
    image: string,
    path: string,
    pull: Pull,
    caller: AbortSignal,
    isWanted?: (size: number) => boolean,
  ): Promise<Files | undefined> {
    const signal = AbortSignal.timeout(PULL_TIMEOUT_MS);
    const isHere = (await this.#inEngine(image, signal)) !== undefined;
    const name = isHere ? image : await this.#pull(image, pull, signal);
    // Each question that a long pull has outlasted would create a container now.
    if (name === undefined || this.#engine === undefined || caller.aborted) return undefined;
    return readFilesAt(this.#engine.client, name, path, signal, isWanted);
  }

  /**
   * Says whether the volume has copies of an image's files that the next image replaces. If it has
   * only copies that have kept their times, the next look says so. The search outlasts the caller.
   */
  hasOutdatedCopies(volume: string, earlier: string, next: string, pull: Pull): Promise<boolean> {
    const key = JSON.stringify([volume, earlier, next]);
    const signal = AbortSignal.timeout(PULL_TIMEOUT_MS);
    const reader =
      (image: string, login: Pull): ReadImage =>
      (isWanted) =>
        this.filesAt(image, "", login, signal, isWanted);
    const search = async (): Promise<boolean> => {
      const folder = await this.#folderOf(volume, signal);
      if (folder === undefined) return false;
      // The login is for the next image's registry alone.
      const before = reader(earlier, { credentials: "" });
      const copied = await findCopiedFiles(folder, before, reader(next, pull), signal);
      if (copied.isOutdated) await this.recognize(volume, copied.files, signal);
      return copied.isOutdated;
    };
    const forget = () => setTimeout(() => this.#searches.delete(key), ANSWER_LIFE_MS).unref();
    return this.#searches.getOrInsertComputed(key, () => search().finally(forget));
  }

  async #folderOf(volume: string, signal: AbortSignal): Promise<string | undefined> {
    const path = `/volumes/${encodeURIComponent(volume)}`;
    const found = await this.#engine?.client.call<{ Mountpoint: string }>("GET", path, {}, signal);
    return found && hostRoot() + found.Mountpoint;
  }

  /**
   * A look tells an image's files by their ctime, which a move or a `chown` changes. If the volume
   * has only these files, this notes that for the next look.
   */
  async recognize(volume: string, files: Files, signal: AbortSignal): Promise<boolean> {
    const untilMs = Date.now();
    const folder = await this.#folderOf(volume, signal);
    if (folder === undefined) return false;
    const fromMs = await HOST_DISK.createdMsOf(folder);
    if (fromMs === undefined || !(await hasOnly(folder, files, signal))) return false;
    const records = new Records(this.#images.dataRoot, HOST_DISK);
    await records.write("seeded", volume, { fromMs, untilMs });
    return true;
  }

  /** Returns the name by which the engine knows the image. */
  async #pull(image: string, pull: Pull, signal: AbortSignal): Promise<string | undefined> {
    const registryAuth = pull.credentials ? Buffer.from(pull.credentials, "base64") : undefined;
    try {
      return await this.#engine?.puller.ensure({ image, registryAuth }, signal);
    } catch (error) {
      // The service's task reports why there is no such image.
      if (error instanceof TaskRejected) return undefined;
      throw error;
    }
  }

  async #inEngine(image: string, signal: AbortSignal): Promise<readonly string[] | undefined> {
    const found = await this.#engine?.client.call<
      (InspectedImage & { readonly Config?: unknown }) | undefined
    >("GET", `${imagePath(image)}/json`, { expected: [404, 400] }, signal);
    return found === undefined || lacksConfig(found) ? undefined : volumesIn(found.Config);
  }

  /** Of an index, the first platform that is here speaks for all. */
  async #inStore(digest: Digest): Promise<readonly string[] | undefined> {
    const { store } = this.#images;
    const bytes = await store.read(digest);
    if (bytes === undefined) return undefined;
    const { manifests, config } = parseManifest(bytes);
    for (const child of manifests.filter(({ platform }) => platform !== undefined)) {
      const paths = await this.#inStore(child.digest);
      if (paths !== undefined) return paths;
    }
    const document = config && (await store.read(config));
    return document && volumesIn(Object(parseJson(document)).config);
  }
}

/** Records the images that this node's tasks have run and its copies, and reports them to the leader. */
import { join } from "node:path";
import { isUnpinnedWriter } from "../../../shared/domain/images/unpinned-writer.ts";
import { imageOf } from "../../../shared/domain/specs/spec-parts.ts";
import { MAX_KEY_LENGTH } from "../../../shared/domain/topic.ts";
import {
  HELD_IMAGES,
  type HeldImage,
  imageKey,
  MAX_LIST_ITEMS,
  TASK_KEY,
  withDigests,
} from "../../../shared/features/image-copies/topics.ts";
import { readFileIfAny, writeFileAtomic } from "../../../shared/node/atomic-file.ts";
import { Reconciler } from "../../../shared/node/reconciler.ts";
import { sleep } from "../../../shared/node/sleep.ts";
import type { Instant } from "../../../shared/util/clock.ts";
import { messageOf } from "../../../shared/util/errors.ts";
import type { TaskId } from "../../../shared/util/ids.ts";
import type { CapabilityNode } from "../../capability/capability.ts";
import type { EngineClient } from "../../engine/client-driver.ts";
import { imagePath, isImageId } from "../../engine/image-reference.ts";
import { type InspectedImage, lacksLayers } from "../../engine/partial-images.ts";
import { keyOf } from "../../images/brought.ts";
import { listImages, removeNames } from "../../images/brought-driver.ts";
import { isCopyName } from "../../images/image-names.ts";
import type { Images } from "../../images/images-driver.ts";
import { digestsOf, type EngineImage } from "../../images/record-origins.ts";
import type { NodeTopic } from "../../session/node-topic.ts";

/** A user may remove an image that has no container. */
const CHECK_MS = 30_000;
/** Tasks that start together share one pass. */
const PAUSE_MS = 500;
/** The list of a sweep may be older than a new service. */
const RECENT_MS = 60_000;
const MAX_FORMER = 1_000;

export class HeldImages {
  readonly #node: CapabilityNode;
  readonly #images: Images;
  readonly #engine: EngineClient;
  readonly #topic: NodeTopic<HeldImage>;
  readonly #loop: Reconciler;
  readonly #file: string;
  readonly #records = new Map<string, { readonly held: HeldImage; readonly setMs: Instant }>();
  /** The images of the tasks that have started since the last pass, with their ids. */
  readonly #started = new Map<string, Set<string | undefined>>();
  /** The started tasks whose image has to follow their data, and has no record yet. */
  readonly #writers = new Map<TaskId, { readonly image: string; readonly imageId: string }>();
  /** The images of removed tasks, by their ids. A service may return from a scaling to 0. */
  readonly #former = new Map<string, HeldImage>();
  #saved = "{}";
  #checkedMs: Instant = 0;

  constructor(node: CapabilityNode, images: Images, engine: EngineClient) {
    const { clock, signal, logger } = node;
    this.#node = node;
    this.#images = images;
    this.#engine = engine;
    this.#file = join(images.dataRoot, "held-images.json");
    this.#topic = node.session.topics.follow(HELD_IMAGES, () => {});
    this.#loop = new Reconciler({
      // A silent engine and a full disk are problems of their own.
      loop: null,
      clock,
      signal,
      retryMs: CHECK_MS,
      pass: () => this.#pass(),
      onFailure: (error) => logger.warn({ error: messageOf(error) }, "cannot record held images"),
    });
  }

  async load(): Promise<void> {
    try {
      this.#saved = (await readFileIfAny(this.#file)) ?? "{}";
      for (const [image, held] of Object.entries(JSON.parse(this.#saved)))
        this.set(image, HELD_IMAGES.parseReport(held, image));
    } catch (error) {
      this.#node.logger.warn(
        { file: this.#file, error: messageOf(error) },
        "cannot read held images",
      );
    }
  }

  get(image: string): HeldImage | undefined {
    return this.#records.get(image)?.held;
  }

  /** Describes the image of an earlier task here, also if the engine has lost it. */
  ofTask(task: TaskId, id: string | undefined): HeldImage | undefined {
    const recorded = this.get(TASK_KEY + task);
    if (recorded !== undefined || id === undefined) return recorded;
    return this.#former.get(id) ?? withDigests(id, []);
  }

  set(image: string, held: HeldImage | undefined): void {
    if (image.length > MAX_KEY_LENGTH) return;
    if (held === undefined) this.#records.delete(image);
    else this.#records.set(image, { held, setMs: this.#node.clock.now() });
    this.#topic.report(image, held);
    this.#loop.wake();
  }

  /** @param hasStarted false for a task that only has its container. Its successor keeps that image */
  noteTask(id: TaskId, hasStarted: boolean = true): void {
    const { worker } = this.#node;
    const { task, spec = {} } = worker.withSpec(id) ?? {};
    const name = imageOf(spec);
    if (name === "" || isImageId(name)) return;
    const [image, imageId] = [imageKey(name), worker.lastSeenOf(id)?.imageId];
    if (task && imageId && isUnpinnedWriter(task, spec) && !this.get(TASK_KEY + id)) {
      this.#writers.set(id, { image, imageId });
      this.#loop.wake();
    }
    const known = this.get(image);
    if (!hasStarted || (known?.isLocal && known.id === imageId)) return;
    this.#started.set(image, (this.#started.get(image) ?? new Set()).add(imageId));
    this.#loop.wake();
  }

  inspect(
    name: string,
  ): Promise<(EngineImage & InspectedImage & { readonly Size?: number }) | undefined> {
    const request = { query: { manifests: true }, expected: [400, 404] };
    return this.#engine.call("GET", `${imagePath(name)}/json`, request, this.#node.signal);
  }

  isKeptByManagers(image: string): boolean {
    return this.#images.kept.some(({ digest }) => digest === keyOf(image));
  }

  /** Describes the image that has this very name in the engine, unless the managers keep it. */
  async describe(image: string): Promise<HeldImage | undefined> {
    if (this.isKeptByManagers(image)) return undefined;
    const found = await this.inspect(image);
    if (found === undefined) return undefined;
    const pulled = {
      id: found.Id,
      bytes: Math.max(0, found.Size ?? 0),
      via: [],
      services: [],
      ...(lacksLayers(found) && { isPartial: true as const }),
    };
    if (image.includes("@")) return { ...pulled, digests: [], namedMs: 0, isLocal: false };
    const { record, details } = await this.#images.report(image, this.#node.signal);
    const { origin, atMs: namedMs = 0 } = record.image ?? {};
    const digests = details?.digests.slice(0, MAX_LIST_ITEMS) ?? [];
    return { ...pulled, digests, namedMs, isLocal: origin !== "pulled" && origin !== "pushed" };
  }

  /** Describes an image that the tag `image` has named, also if the tag has moved since. */
  async identify(name: string, image: string): Promise<HeldImage | undefined> {
    const found = await this.inspect(name);
    if (found === undefined) return undefined;
    for (const { held } of this.#records.values())
      if (held.id === found.Id && (held.isLocal || held.digests.length > 0)) return held;
    // The tag gets its record only when a task has started.
    const tagged = await this.describe(image);
    if (tagged?.isLocal && tagged.id === found.Id) return tagged;
    return withDigests(found.Id, digestsOf(found, image).slice(0, MAX_LIST_ITEMS));
  }

  /** Forgets the images that no service needs, and returns the ids of the needed ones. */
  keepOnly(needed: ReadonlySet<string>): readonly string[] {
    const ids: string[] = [];
    for (const [image, { held, setMs }] of this.#records) {
      if (image.startsWith(TASK_KEY)) continue;
      if (needed.has(keyOf(image))) ids.push(held.id);
      else if (this.#node.clock.now() - setMs > RECENT_MS) this.set(image, undefined);
    }
    return ids;
  }

  /** Removes the forgotten images that came from other nodes. */
  async removeForgotten(isArriving: () => boolean): Promise<void> {
    const { logger, signal } = this.#node;
    for (const { Id, RepoTags } of await listImages(this.#engine, signal)) {
      const names = RepoTags?.filter(isCopyName) ?? [];
      if (names.length === 0 || isArriving()) continue;
      if ([...this.#records.values()].some(({ held }) => held.id === Id)) continue;
      await removeNames(this.#engine, Id, names, logger, signal);
    }
  }

  async #pass(): Promise<Instant | null> {
    const { clock, signal } = this.#node;
    for (const [image, ids] of [...this.#started]) {
      const count = ids.size;
      const own = await this.describe(image);
      if (ids.size === count) this.#started.delete(image);
      const hasRun = own !== undefined && (image.includes("@") || ids.has(own.id));
      if (hasRun && own.namedMs >= (this.get(image)?.namedMs ?? 0)) this.set(image, own);
    }
    for (const [id, { image, imageId }] of this.#writers) {
      this.set(TASK_KEY + id, await this.identify(imageId, image));
      this.#writers.delete(id);
    }
    if (Math.abs(clock.now() - this.#checkedMs) >= CHECK_MS) await this.#forgetRemoved();
    const rows = [...this.#records].map(([image, { held }]) => [image, held]);
    const text = JSON.stringify(Object.fromEntries(rows));
    if (text !== this.#saved) await writeFileAtomic(this.#file, text, 0o600);
    this.#saved = text;
    await sleep(clock, PAUSE_MS, signal);
    return rows.length > 0 ? this.#checkedMs + CHECK_MS : null;
  }

  async #forgetRemoved(): Promise<void> {
    const { worker, clock, session } = this.#node;
    const { ofTasks = [], ofTags = [] } = Object.groupBy(this.#records, ([key]) =>
      key.startsWith(TASK_KEY) ? "ofTasks" : "ofTags",
    );
    // Before its first session, the worker may not have read its tasks from the disk.
    for (const [key, { held }] of session.connected ? ofTasks : []) {
      if (worker.known(key.slice(TASK_KEY.length) as TaskId)) continue;
      this.#former.set(held.id, held);
      const [oldest = ""] = this.#former.keys();
      if (this.#former.size > MAX_FORMER) this.#former.delete(oldest);
      this.set(key, undefined);
    }
    const running = new Set(worker.running().map((id) => worker.lastSeenOf(id)?.imageId));
    const idle = ofTags.filter(([, { held }]) => !running.has(held.id));
    const listed = idle.length > 0 ? await listImages(this.#engine, this.#node.signal) : [];
    const present = new Set(listed.map(({ Id }) => Id));
    for (const [image, { held }] of idle)
      if (!present.has(held.id) && this.get(image) === held) this.set(image, undefined);
    this.#checkedMs = clock.now();
  }
}

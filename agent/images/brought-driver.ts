/**
 * Records which images Skep's own pulls brought to the engine, and removes those that nothing has
 * used for a while. In doubt, an image counts as a user's and stays.
 */
import { rm } from "node:fs/promises";
import { readFileIfAny, writeFileAtomic } from "../../shared/node/atomic-file.ts";
import { SerialQueue } from "../../shared/node/slots.ts";
import { untilAborted } from "../../shared/node/until-aborted.ts";
import type { Clock, Instant } from "../../shared/util/clock.ts";
import { messageOf } from "../../shared/util/errors.ts";
import type { Logger } from "../../shared/util/logger.ts";
import type { EngineClient } from "../engine/client-driver.ts";
import type { EngineEvent } from "../engine/engine-types.ts";
import { imagePath } from "../engine/image-reference.ts";
import type { PullRecords } from "../runtime/docker/image-sources.ts";
import {
  applyPull,
  applyUse,
  decodeLedger,
  encodeLedger,
  keyOf,
  type Ledger,
  planSweep,
  referencesOf,
  subjectOf,
  withoutImage,
} from "./brought.ts";
import { type EngineImage, timeOf } from "./record-origins.ts";

export interface BroughtImagesOptions {
  readonly engine: EngineClient;
  readonly file: string;
  /** An image goes after this time without use. 0: images stay. */
  readonly lifeMs: number;
  /** Resolves when `note` has had all events that the engine has reported so far. */
  readonly catchUp: (signal: AbortSignal) => Promise<void>;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** The engine's events don't say who pulled, so each pull of Skep's explains one event in its time. */
interface OwnPull {
  readonly key: string;
  readonly fromMs: Instant;
  untilMs: Instant;
  hasEvent: boolean;
  /** Somebody else pulled the same name meanwhile. */
  isShared: boolean;
}

/** An event that comes later than this after its pull counts as a user's. */
const LATE_EVENT_MS = 10 * 60_000;

export class BroughtImages implements PullRecords {
  readonly #options: BroughtImagesOptions;
  /** Runs everything that reads or changes the ledger, so no task gets an image during its removal. */
  readonly #turns = new SerialQueue();
  #ledger: Ledger | undefined;
  #pulls: readonly OwnPull[] = [];

  constructor(options: BroughtImagesOptions) {
    this.#options = options;
  }

  willUse(image: string, signal: AbortSignal): Promise<void> {
    return untilAborted(
      this.#change((ledger) => applyUse(ledger, keyOf(image))),
      signal,
    );
  }

  async record(image: string, pull: () => Promise<void>, signal: AbortSignal): Promise<void> {
    const { engine, clock, logger } = this.#options;
    const unrecorded = (error: unknown): undefined => {
      logger.debug({ image, error: messageOf(error) }, "cannot record a pull, so the image stays");
      return undefined;
    };
    const before = await listImages(engine, signal).catch(unrecorded);
    const fromMs = clock.now();
    const own = { key: keyOf(image), fromMs, untilMs: Infinity, hasEvent: false, isShared: false };
    this.#pulls = [...this.#pulls.filter((one) => one.untilMs > fromMs - LATE_EVENT_MS), own];
    try {
      await pull();
    } finally {
      // Events have nanoseconds.
      own.untilMs = clock.now() + 1;
    }
    const path = `${imagePath(image)}/json`;
    const pulled = await engine.call<EngineImage>("GET", path, {}, signal).catch(unrecorded);
    if (before === undefined || pulled === undefined) return;
    await this.#change((ledger) =>
      own.isShared ? withoutImage(ledger, pulled.Id) : applyPull(ledger, image, before, pulled),
    );
  }

  /** Gives up every image that somebody else has pulled, pushed, tagged, loaded or built. */
  note(events: readonly EngineEvent[]): Promise<void> {
    const foreign = events.filter((event) => !this.#claim(event)).map(subjectOf);
    return this.#change((ledger) => foreign.reduce(withoutImage, ledger));
  }

  /** True if a pull of Skep's explains the event. */
  #claim(event: EngineEvent): boolean {
    if (event.Action !== "pull") return false;
    const [key, atMs] = [subjectOf(event), timeOf(event)];
    const pulls = this.#pulls.filter(
      (one) => one.key === key && one.fromMs <= atMs && atMs <= one.untilMs,
    );
    const own = pulls.find(({ hasEvent }) => !hasEvent);
    if (own !== undefined) own.hasEvent = true;
    else for (const one of pulls) one.isShared = true;
    return own !== undefined;
  }

  /**
   * @param needed the keys of the images that the cluster's services need
   * @param dropped as in `SweepView`
   * @returns how many images it removed
   */
  async sweep(
    needed: readonly string[],
    signal: AbortSignal,
    dropped: ReadonlySet<string> = new Set(),
  ): Promise<number> {
    let removed = 0;
    const tried = new Set<string>();
    // One image a turn, so that tasks wait for one removal at most, and each gets a fresh look.
    for (;;) {
      await this.#options.catchUp(signal);
      const image = await this.#turns.run(() => this.#removeNext(needed, dropped, tried, signal));
      if (image === undefined) return removed;
      if (image.isGone) removed++;
      tried.add(image.id);
    }
  }

  async #removeNext(
    needed: readonly string[],
    dropped: ReadonlySet<string>,
    tried: ReadonlySet<string>,
    signal: AbortSignal,
  ): Promise<{ readonly id: string; readonly isGone: boolean } | undefined> {
    const { engine, lifeMs, clock, logger } = this.#options;
    const before = await this.#open();
    if (before.size === 0) return undefined;
    const used = new Set([...needed, ...(await imagesWithContainer(engine, signal))]);
    const images = await listImages(engine, signal);
    const view = { images, used, dropped, now: clock.now(), lifeMs };
    const { ledger, expired } = planSweep(before, view);
    await this.#save(ledger);
    const image = expired.find(({ Id }) => !tried.has(Id));
    if (image === undefined) return undefined;
    const isGone = await removeNames(engine, image.Id, referencesOf(image), logger, signal);
    return { id: image.Id, isGone };
  }

  #change(change: (ledger: Ledger) => Ledger): Promise<void> {
    return this.#turns.run(async () => this.#save(change(await this.#open())));
  }

  async #open(): Promise<Ledger> {
    const { file, logger } = this.#options;
    try {
      this.#ledger ??= decodeLedger((await readFileIfAny(file)) ?? "{}");
    } catch (error) {
      logger.warn({ file, error: messageOf(error) }, "the images that Skep has pulled will stay");
      this.#ledger = new Map();
    }
    return this.#ledger;
  }

  async #save(ledger: Ledger): Promise<void> {
    const { file, logger } = this.#options;
    const text = encodeLedger(ledger);
    const isSame = this.#ledger !== undefined && text === encodeLedger(this.#ledger);
    this.#ledger = ledger;
    if (isSame) return;
    try {
      await writeFileAtomic(file, text, 0o600);
    } catch (error) {
      // On a full disk, the old file might still list an image that has become a user's.
      await rm(file, { force: true }).catch(() => {});
      logger.warn({ file, error: messageOf(error) }, "cannot record the images that Skep pulled");
    }
  }
}

export function listImages(engine: EngineClient, signal: AbortSignal): Promise<EngineImage[]> {
  return engine.call("GET", "/images/json", { query: { all: true } }, signal);
}

export async function imagesWithContainer(
  engine: EngineClient,
  signal: AbortSignal,
): Promise<readonly string[]> {
  const request = { query: { all: true } };
  const all = await engine.call<{ ImageID: string }[]>("GET", "/containers/json", request, signal);
  return all.map(({ ImageID }) => ImageID);
}

/**
 * Removes an image by its names, so that a name which a user adds at this moment keeps the image.
 * @returns whether the image is gone
 */
export async function removeNames(
  engine: EngineClient,
  id: string,
  names: readonly string[],
  logger: Logger,
  signal: AbortSignal,
): Promise<boolean> {
  // 409: a container or another image uses it.
  const request = { expected: [404, 409] };
  for (const name of names.length > 0 ? names : [id]) {
    await engine.call("DELETE", imagePath(name), request, signal);
  }
  const left = await engine.call("GET", `${imagePath(id)}/json`, request, signal);
  if (left === undefined) logger.info({ id, names }, "removed an unused image");
  return left === undefined;
}

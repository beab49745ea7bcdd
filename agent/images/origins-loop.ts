/** Follows the engine's events, and keeps the origins of its images in a file. */

import type { IncomingMessage } from "node:http";
import { readFileIfAny, writeFileAtomic } from "../../shared/node/atomic-file.ts";
import { Reconciler } from "../../shared/node/reconciler.ts";
import { sleep } from "../../shared/node/sleep.ts";
import { SerialQueue } from "../../shared/node/slots.ts";
import { untilAborted } from "../../shared/node/until-aborted.ts";
import type { Clock } from "../../shared/util/clock.ts";
import { messageOf } from "../../shared/util/errors.ts";
import type { Logger } from "../../shared/util/logger.ts";
import { type EngineClient, jsonLines } from "../engine/client-driver.ts";
import type { EngineEvent } from "../engine/engine-types.ts";
import { imagePath } from "../engine/image-reference.ts";
import type { NameReport } from "./name-report.ts";
import {
  applySighting,
  decodeBook,
  EMPTY_BOOK,
  encodeBook,
  type OriginBook,
  type Sighting,
  withRecord,
} from "./origin.ts";
import {
  applyEvents,
  digestsOf,
  type EngineImage,
  IMAGE_ACTIONS,
  mayBePushed,
  namesOf,
  timeOf,
} from "./record-origins.ts";

export interface OriginsOptions {
  readonly file: string;
  /** Gets each event once, before the book has it. */
  readonly onEvents?: (events: readonly EngineEvent[]) => Promise<void> | undefined;
  readonly clock: Clock;
  readonly logger: Logger;
}

const RETRY_MS = 1_000;
/** The header `Date` has whole seconds. */
const DATE_STEP_MS = 1_000;
/** An engine that is busy with images may never list them between two events. */
const MOST_LISTS = 3;
const FILTERS = JSON.stringify({ type: ["image", "container"], event: IMAGE_ACTIONS });

export class Origins {
  readonly #options: OriginsOptions;
  readonly #end = new AbortController();
  /** Runs everything that changes the book. */
  readonly #changes = new SerialQueue();
  #engine: EngineClient | undefined;
  #book: OriginBook | undefined;
  #saved = "";
  /** Events that the book does not have yet, by their time. */
  readonly #pending = new Map<number, EngineEvent>();

  constructor(options: OriginsOptions) {
    this.#options = options;
  }

  follow(engine: EngineClient): void {
    this.#engine = engine;
    void this.#follow(engine);
  }

  close(): void {
    this.#end.abort(new Error("skepd is stopping"));
  }

  /** Includes everything that the engine did before this call. */
  lookUp(name: string, signal: AbortSignal): Promise<Pick<NameReport, "record" | "details">> {
    const found = this.#changes.run(() => this.#lookUp(name));
    return untilAborted(found, signal);
  }

  async #lookUp(name: string): Promise<Pick<NameReport, "record" | "details">> {
    const engine = this.#engine;
    let book = await this.#open();
    if (engine === undefined) return { record: book.names.get(name) ?? {} };
    await this.#readPastEvents(engine, book);
    const image = await this.#inspect(engine, name);
    // Podman puts this host before the names that have none.
    const key = image && !namesOf(image).includes(name) ? `localhost/${name}` : name;
    if (this.#pending.size > 0 || book.names.get(key)?.image?.id !== image?.Id) {
      book = await this.#record(engine);
    }
    const record = { ...book.names.get(name), ...book.names.get(key) };
    if (image === undefined || record.image?.id !== image.Id) return { record };
    const digests = digestsOf(image, key);
    return { record, details: { digests, mayBePushed: mayBePushed(book, key, record.image) } };
  }

  /** Records everything that the engine did before this call. */
  async catchUp(signal: AbortSignal): Promise<void> {
    const engine = this.#engine;
    if (engine === undefined) return;
    const caughtUp = this.#changes.run(async () => {
      await this.#readPastEvents(engine, await this.#open());
      if (this.#pending.size > 0) await this.#record(engine);
    });
    await untilAborted(caughtUp, signal);
  }

  noteSighting(name: string, sighting: Sighting): Promise<void> {
    return this.#changes.run(async () => {
      const book = await this.#open();
      const record = applySighting(book.names.get(name) ?? {}, sighting);
      await this.#save(withRecord(book, name, record));
    });
  }

  /** The engine keeps only its last 256 events, so skepd must listen all the time. */
  async #follow(engine: EngineClient): Promise<void> {
    const { clock, logger } = this.#options;
    const { signal } = this.#end;
    const onFailure = (error: unknown): void =>
      logger.debug({ error: messageOf(error) }, "cannot follow the engine's images");
    const pass = async (): Promise<null> => {
      await this.#changes.run(() => this.#record(engine));
      return null;
    };
    const loop = { name: "following the engine's images" };
    const reconciler = new Reconciler({ loop, clock, signal, retryMs: RETRY_MS, pass, onFailure });
    while (!signal.aborted) {
      try {
        const request = { query: { filters: FILTERS }, timeoutMs: 0 };
        const response = await engine.stream("GET", "/events", request, signal);
        reconciler.wake();
        for await (const event of jsonLines<EngineEvent>(response)) {
          if (this.#note(event)) reconciler.wake();
        }
      } catch (error) {
        if (!signal.aborted) onFailure(error);
      }
      await sleep(clock, RETRY_MS, signal);
    }
  }

  /** @returns whether the event is about an image */
  #note(event: EngineEvent): boolean {
    const matters = event.Type === "image" || event.Action === "commit";
    if (matters) this.#pending.set(timeOf(event), event);
    return matters;
  }

  /** Reads what the stream has not delivered: it may lag, or skepd was down. */
  async #readPastEvents(engine: EngineClient, { cursorMs }: OriginBook): Promise<void> {
    const nowMs = this.#options.clock.now();
    // A clock that was set back must not hide events.
    const afterMs = cursorMs > nowMs + RETRY_MS ? 0 : cursorMs;
    // With `until`, Podman stops before it has read its whole log.
    const isPodman = await engine.isPodman(this.#end.signal);
    const eventsUntil = (untilMs: number): Promise<IncomingMessage> => {
      const since = Math.max(1, Math.floor(Math.min(afterMs, untilMs) / 1_000));
      const end = isPodman ? { stream: false } : { until: (untilMs / 1_000).toFixed(3) };
      const query = { filters: FILTERS, since, ...end };
      return engine.stream("GET", "/events", { query }, this.#end.signal);
    };
    let response = await eventsUntil(nowMs);
    // An engine whose clock is behind would hold the answer until it reaches that time.
    const engineMs = Date.parse(response.headers.date ?? "") + DATE_STEP_MS;
    if (engineMs < nowMs) {
      response.destroy();
      response = await eventsUntil(engineMs);
    }
    for await (const event of jsonLines<EngineEvent>(response)) this.#note(event);
    for (const atMs of this.#pending.keys()) {
      if (atMs <= afterMs || atMs === cursorMs) this.#pending.delete(atMs);
    }
  }

  async #record(engine: EngineClient): Promise<OriginBook> {
    const { signal } = this.#end;
    const book = await this.#open();
    await this.#readPastEvents(engine, book);
    let images: readonly EngineImage[] = [];
    let events: readonly EngineEvent[] = [];
    for (let lists = 0; lists < MOST_LISTS; lists++) {
      events = [...this.#pending].sort(([a], [b]) => a - b).map(([, event]) => event);
      images = await this.#list(engine, book);
      await this.#readPastEvents(engine, book);
      if (this.#pending.size === events.length) break;
    }
    const next = applyEvents(book, events, { images, isPodman: await engine.isPodman(signal) });
    for (const event of events) this.#pending.delete(timeOf(event));
    await this.#options.onEvents?.(events);
    await this.#save(next);
    return next;
  }

  /** Inspects the images that have new names, because the list lacks their exact times. */
  async #list(engine: EngineClient, { names }: OriginBook): Promise<readonly EngineImage[]> {
    const listed = await engine.call<EngineImage[]>("GET", "/images/json", {}, this.#end.signal);
    const images: EngineImage[] = [];
    for (const image of listed) {
      const isKnown = namesOf(image).every((name) => names.get(name)?.image?.id === image.Id);
      const { Created, Metadata } = (isKnown ? image : await this.#inspect(engine, image.Id)) ?? {};
      images.push({ ...image, ...(Created && { Created }), ...(Metadata && { Metadata }) });
    }
    return images;
  }

  #inspect(engine: EngineClient, name: string): Promise<EngineImage | undefined> {
    // 400: an invalid name, which the caller's next step explains better.
    const request = { expected: [404, 400] };
    return engine.call("GET", `${imagePath(name)}/json`, request, this.#end.signal);
  }

  async #open(): Promise<OriginBook> {
    if (this.#book !== undefined) return this.#book;
    const { file, logger } = this.#options;
    try {
      const text = await readFileIfAny(file);
      this.#book = text === undefined ? EMPTY_BOOK : decodeBook(text);
    } catch (error) {
      logger.warn({ file, error: messageOf(error) }, "the origins of this node's images are lost");
      this.#book = EMPTY_BOOK;
    }
    this.#saved = encodeBook(this.#book);
    return this.#book;
  }

  /** On a full disk, the book lasts as long as skepd runs. */
  async #save(book: OriginBook): Promise<void> {
    const { file, logger } = this.#options;
    this.#book = book;
    const text = encodeBook(book);
    if (text === this.#saved) return;
    try {
      await writeFileAtomic(file, text, 0o600);
      this.#saved = text;
    } catch (error) {
      logger.warn({ file, error: messageOf(error) }, "cannot save the origins of images");
    }
  }
}

/**
 * Keeps this edge's access log for searches. Each site's newest lines form a segment in memory,
 * which is stored like the log of an ended task, and stored again each minute while it grows.
 */
import {
  formatRequest,
  type LoggedRequest,
  NO_SITE,
} from "../../../shared/features/logs/requests.ts";
import { type LogTask, logTime } from "../../../shared/features/logs/search.ts";
import { cached } from "../../../shared/util/cached.ts";
import type { Instant, Timer } from "../../../shared/util/clock.ts";
import { messageOf } from "../../../shared/util/errors.ts";
import { type LogStore, PART_BYTES } from "./store-driver.ts";

export interface RequestSink {
  /** @param site undefined for a request that no route matches */
  add(
    site: { readonly id: string; readonly name: string } | undefined,
    request: LoggedRequest,
  ): void;
  /** Notes that a request was left out just now. */
  skip(): void;
}

interface Segment {
  readonly task: LogTask;
  readonly lines: string[];
  bytes: number;
  lastMs: Instant;
  storedLines: number;
}

export interface Gap {
  readonly firstMs: Instant;
  lastMs: Instant;
}

const STORE_EVERY_MS = 60_000;
const SEGMENT_MS = 3_600_000;
/** At half of this all segments end. Only a disk that hangs lets them reach it. */
const MAX_HELD_BYTES = 32 << 20;
const MAX_GAPS = 100;

export class RequestLog implements RequestSink {
  readonly store: LogStore;
  readonly loaded: Promise<void>;
  /** The times in which requests were left out, since skepd has started. */
  readonly gaps: Gap[] = [];
  readonly #nodeId: string;
  /** By service. A segment that has ended is only in `#held`, until it is stored. */
  readonly #growing = new Map<string, Segment>();
  readonly #held = new Set<Segment>();
  #heldBytes = 0;
  #count = 0;
  #timer: Timer | undefined;
  #storing: Promise<void> = Promise.resolve();

  constructor(store: LogStore, loaded: Promise<void>, nodeId: string) {
    this.store = store;
    this.loaded = loaded;
    this.#nodeId = nodeId;
  }

  /** Returns the lines so far of each segment in memory. The store may have an older copy of it. */
  held(): ReadonlyMap<LogTask, readonly string[]> {
    return new Map([...this.#held].map(({ task, lines }) => [task, [...lines]]));
  }

  readonly add: RequestSink["add"] = ({ id, name } = { id: NO_SITE, name: NO_SITE }, request) => {
    if (this.#heldBytes > MAX_HELD_BYTES) return this.skip();
    const now = this.store.options.clock.now();
    const segment = cached(this.#growing, id, () => this.#begin(id, name, now));
    const line = `${logTime(now)} o ${formatRequest(request)}\n`;
    segment.lines.push(line);
    segment.bytes += line.length;
    segment.lastMs = Math.max(segment.lastMs, now);
    this.#heldBytes += line.length;
    if (segment.bytes >= PART_BYTES) {
      this.#growing.delete(id);
      this.#enqueue(segment);
    }
    this.#storeLater();
  };

  skip(): void {
    const now = this.store.options.clock.now();
    const last = this.gaps.at(-1);
    if (last !== undefined && (now - last.lastMs < STORE_EVERY_MS || this.gaps.length >= MAX_GAPS))
      last.lastMs = now;
    else this.gaps.push({ firstMs: now, lastMs: now });
  }

  async close(): Promise<void> {
    this.#timer?.cancel();
    for (const segment of this.#growing.values()) this.#enqueue(segment);
    await this.#storing;
    this.store.close();
  }

  #begin(serviceId: string, service: string, now: Instant): Segment {
    const id = `${this.#nodeId}-${now}-${this.#count++}`;
    const task = {
      id,
      service,
      serviceId,
      runOf: "",
      stack: "",
      slot: 0,
      version: 0,
      createdMs: now,
    };
    const segment = { task, lines: [], bytes: 0, lastMs: now, storedLines: 0 };
    this.#held.add(segment);
    return segment;
  }

  #storeLater(): void {
    const { clock } = this.store.options;
    this.#timer ??= clock.after(STORE_EVERY_MS, () => {
      this.#timer = undefined;
      const isFull = this.#heldBytes > MAX_HELD_BYTES / 2;
      for (const [id, segment] of this.#growing) {
        if (isFull || clock.now() - segment.task.createdMs >= SEGMENT_MS) this.#growing.delete(id);
        this.#enqueue(segment);
      }
      if (this.#growing.size > 0) this.#storeLater();
    });
  }

  #enqueue(segment: Segment): void {
    this.#storing = this.#storing
      .then(() => this.#write(segment))
      .catch((error: unknown) => {
        this.store.options.logger.warn({ err: messageOf(error) }, "cannot keep the access log");
      })
      .then(() => {
        const hasEnded = this.#growing.get(segment.task.serviceId) !== segment;
        if (hasEnded && segment.storedLines === segment.lines.length && this.#held.delete(segment))
          this.#heldBytes -= segment.bytes;
      });
  }

  async #write(segment: Segment): Promise<void> {
    const { task, lines, lastMs } = segment;
    if (segment.storedLines === lines.length) return;
    segment.storedLines = lines.length;
    const block = { text: Buffer.from(lines.join("")), firstMs: task.createdMs, lastMs };
    await this.loaded;
    const blocks = (async function* () {
      yield block;
    })();
    const log = { task, endedMs: lastMs, blocks, rotatedMs: () => 0 };
    await this.store.keep(log, new AbortController().signal);
  }
}

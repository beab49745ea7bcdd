/**
 * Virtual time, randomness and the trace. No real timers or I/O run, so a seed reproduces a run
 * exactly.
 */

import { createHash } from "node:crypto";
import type { Clock, Timer } from "../../shared/util/clock.ts";
import { type Rng, seededRng } from "../../shared/util/rng.ts";
import { Violation } from "./checkers/violation.ts";
import { EventQueue } from "./event-queue.ts";

/** 2026-01-01 */
export const EPOCH_MS = 1_767_225_600_000;
const MAX_EVENTS_AT_ONCE = 100_000;
const KEPT_LINES = 400;

export interface WorldOptions {
  readonly seed: number;
  readonly onTrace?: ((line: string) => void) | undefined;
}

export class World implements Clock {
  readonly seed: number;
  /** Parts that must not affect each other fork their own. */
  readonly rng: Rng;
  readonly #queue = new EventQueue();
  readonly #hash = createHash("sha256");
  readonly #onTrace: ((line: string) => void) | undefined;
  #lines: string[] = [];
  #now = 0;
  #events = 0;

  constructor(options: WorldOptions) {
    this.seed = options.seed;
    this.rng = seededRng(options.seed);
    this.#onTrace = options.onTrace;
  }

  now(): number {
    return this.#now;
  }

  get events(): number {
    return this.#events;
  }

  after(delayMs: number, fire: () => void): Timer {
    return this.#queue.add(this.#now + Math.max(0, delayMs), fire);
  }

  fork(): Rng {
    return seededRng(this.rng.next());
  }

  chance(probability: number): boolean {
    return this.rng.fraction() < probability;
  }

  between(low: number, high: number): number {
    return low + this.rng.fraction() * (high - low);
  }

  pick<T>(from: readonly T[]): T | undefined {
    return from.length === 0 ? undefined : from[this.rng.below(from.length)];
  }

  note(text: string): void {
    const line = `${(this.#now / 1000).toFixed(4).padStart(9)} ${text}`;
    this.#hash.update(line).update("\n");
    this.#onTrace?.(line);
    this.#lines.push(line);
    if (this.#lines.length > 2 * KEPT_LINES) this.#lines = this.#lines.slice(-KEPT_LINES);
  }

  get lines(): readonly string[] {
    return this.#lines.slice(-KEPT_LINES);
  }

  /** Identifies the trace so far. */
  traceHash(): string {
    return this.#hash.copy().digest("hex").slice(0, 16);
  }

  /** Returns true as soon as `over` holds. */
  async run(untilMs: number, over: () => boolean = () => false): Promise<boolean> {
    for (let atOnce = 0; ;) {
      await settled();
      if (over()) return true;
      const event = this.#queue.take(untilMs);
      if (event === undefined) break;
      atOnce = event.at > this.#now ? 0 : atOnce + 1;
      if (atOnce > MAX_EVENTS_AT_ONCE) {
        throw new Violation("no loop spins", `${atOnce} events while time stands still`);
      }
      this.#now = Math.max(this.#now, event.at);
      this.#events++;
      event.fire();
    }
    this.#now = Math.max(this.#now, untilMs);
    return false;
  }

  sleep(delayMs: number): Promise<void> {
    return new Promise((wake) => this.after(delayMs, wake));
  }
}

/** Microtasks finish first. */
function settled(): Promise<void> {
  return new Promise((resolve) => setImmediate(resolve));
}

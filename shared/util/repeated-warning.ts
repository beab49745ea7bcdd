/** Logs each subject at most once a period, with the number of repetitions. */
import type { Instant } from "./clock.ts";
import type { Logger } from "./logger.ts";
import { MINUTE_MS } from "./time-units.ts";

/** Further subjects share one entry. */
const MAX_SUBJECTS = 200;
const OTHERS = "others";

export class RepeatedWarning {
  readonly #logger: Logger;
  readonly #now: () => Instant;
  readonly #message: string;
  readonly #periodMs: number;
  readonly #subjects = new Map<string, { loggedMs: Instant; unlogged: number }>();

  constructor(logger: Logger, now: () => Instant, message: string, periodMs: number = MINUTE_MS) {
    this.#logger = logger;
    this.#now = now;
    this.#message = message;
    this.#periodMs = periodMs;
  }

  /** @param subject identifies repetitions */
  warn(subject: string, fields: object): void {
    const now = this.#now();
    for (const [key, { loggedMs }] of this.#subjects) {
      if (now - loggedMs < this.#periodMs) break;
      // Its count goes into the next line.
      if (key !== subject) this.#subjects.delete(key);
    }
    const isKnown = this.#subjects.has(subject);
    const key = isKnown || this.#subjects.size < MAX_SUBJECTS ? subject : OTHERS;
    const before = this.#subjects.get(key);
    if (before !== undefined && now - before.loggedMs < this.#periodMs) {
      before.unlogged++;
      return;
    }
    this.#subjects.delete(key);
    this.#subjects.set(key, { loggedMs: now, unlogged: 0 });
    const repeated = before?.unlogged ?? 0;
    this.#logger.warn({ ...fields, ...(repeated > 0 && { repeated }) }, this.#message);
  }
}

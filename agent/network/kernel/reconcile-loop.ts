/**
 * Runs passes over the data plane, one at a time, and retries failures. Checks for foreign changes
 * take long, so requested changes delay or interrupt them.
 */

import { Reconciler, type ReconcilerOptions } from "../../../shared/node/reconciler.ts";
import { sleep } from "../../../shared/node/sleep.ts";
import type { Clock, Instant, Timer } from "../../../shared/util/clock.ts";

/**
 * Which foreign changes to look for. Each look includes those before it. "unwatched" stands for the
 * changes that no monitor reports, and "rules" writes our nftables tables again.
 */
const LOOKS = ["no", "unwatched", "other", "rules"] as const;
export type Look = (typeof LOOKS)[number];

function wider(a: Look, b: Look): Look {
  return LOOKS.indexOf(a) > LOOKS.indexOf(b) ? a : b;
}

export interface ReconcileLoopOptions extends Pick<ReconcilerOptions, "loop"> {
  /**
   * @param hurry aborts when a caller waits
   * @returns false if interrupted
   */
  readonly pass: (look: Look, signal: AbortSignal, hurry: AbortSignal) => Promise<boolean>;
  /** Undefined: the pass succeeded. */
  readonly onEnd: (error: unknown) => void;
  readonly clock: Clock;
  readonly signal: AbortSignal;
}

const AGAIN_MS = 1_000;
/** A check that waited this long is no longer delayed. */
const OVERDUE_MS = 10_000;

export class ReconcileLoop {
  readonly #options: ReconcileLoopOptions;
  readonly #reconciler: Reconciler;
  /** Callers of `any`. */
  /** Each waiter, with its signal. */
  readonly #watching = new Map<() => void, AbortSignal>();
  /** Numbers of passes: the last one begun, succeeded, and awaited by a caller of `next`. */
  #begun = 0;
  #succeeded = 0;
  #awaited = 0;
  #look: Look = "rules";
  #lookSince: Instant | undefined;
  /** The last pass failed; the next one waits. */
  #failed = false;
  #planned: {
    readonly what: Look;
    readonly at: Instant;
    readonly timer: Timer;
  } | null = null;
  /** Interrupts the current check. */
  #hurry = new AbortController();

  constructor(options: ReconcileLoopOptions) {
    this.#options = options;
    const { clock, signal, onEnd } = options;
    const pass = (): Promise<null> => this.#pass();
    this.#reconciler = new Reconciler({
      loop: options.loop,
      clock,
      signal,
      pass,
      onFailure: onEnd,
      retryMs: AGAIN_MS,
    });
    const end = (): void => {
      this.#planned?.timer.cancel();
      for (const [done, own] of this.#watching) if (own === signal) done();
    };
    signal.addEventListener("abort", end, { once: true });
  }

  /** Calls within `withinMs` share one look. */
  look(what: Look, withinMs = 0): void {
    const { clock, signal } = this.#options;
    if (signal.aborted) return;
    if (withinMs === 0) {
      this.#note(what);
      this.#kick();
      return;
    }
    const now = clock.now();
    const before = this.#planned;
    before?.timer.cancel();
    const at = Math.min(before?.at ?? Number.POSITIVE_INFINITY, now + withinMs);
    const both = wider(before?.what ?? "no", what);
    const timer = clock.after(at - now, () => {
      this.#planned = null;
      this.look(both);
    });
    this.#planned = { what: both, at, timer };
  }

  /** Resolves when a pass that began after this call has succeeded. */
  async next(signal: AbortSignal): Promise<void> {
    signal.throwIfAborted();
    const number = this.#begun + 1;
    this.#awaited = number;
    this.#hurry.abort();
    this.#kick();
    while (this.#succeeded < number) {
      await this.any(signal);
      signal.throwIfAborted();
    }
  }

  /**
   * Resolves when any pass has succeeded, or `signal` aborts. Requests no pass, since a loop of
   * requests would delay the managers' updates.
   */
  any(signal: AbortSignal): Promise<void> {
    return new Promise((resolve) => {
      const done = (): void => {
        signal.removeEventListener("abort", done);
        this.#watching.delete(done);
        resolve();
      };
      if (signal.aborted) return resolve();
      // At a restart, each saved change of the networks waits with the loop's own signal.
      if (signal !== this.#options.signal) signal.addEventListener("abort", done, { once: true });
      this.#watching.set(done, signal);
    });
  }

  /** As `next`, after a second. */
  async later(signal: AbortSignal): Promise<void> {
    await sleep(this.#options.clock, AGAIN_MS);
    await this.next(signal);
  }

  #note(what: Look): void {
    this.#lookSince ??= this.#options.clock.now();
    this.#look = wider(this.#look, what);
  }

  #kick(): void {
    if (!this.#failed) this.#reconciler.wake();
  }

  async #pass(): Promise<null> {
    const { pass, onEnd, clock, signal } = this.#options;
    const number = ++this.#begun;
    const since = this.#lookSince ?? clock.now();
    // Without our own rules, no other change has an effect.
    const urgent = this.#look === "rules" || clock.now() - since >= OVERDUE_MS;
    const isAwaited = this.#awaited > this.#succeeded;
    // A pass for unwatched changes may apply nothing, so it can't serve a caller.
    const look = !isAwaited ? this.#look : urgent ? wider(this.#look, "other") : "no";
    const hurry = new AbortController();
    if (look !== "no") {
      this.#look = "no";
      this.#lookSince = undefined;
      if (!urgent) this.#hurry = hurry;
    }
    this.#failed = false;
    try {
      if (!(await pass(look, signal, hurry.signal))) {
        this.#note("other");
        this.#lookSince = since;
      }
    } catch (error) {
      this.#failed = true;
      this.#note("rules");
      throw error;
    }
    this.#succeeded = number;
    for (const done of this.#watching.keys()) done();
    onEnd(undefined);
    if (this.#awaited > number || this.#look !== "no") this.#reconciler.wake();
    return null;
  }
}

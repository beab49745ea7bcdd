/**
 * Runs passes over the data plane, one at a time, and retries failures. Checks for foreign changes
 * take long, so requested changes delay or interrupt them.
 */

import { patientClock } from "../../../shared/node/patient-clock.ts";
import { Reconciler, type ReconcilerOptions } from "../../../shared/node/reconciler.ts";
import { sleep } from "../../../shared/node/sleep.ts";
import { bounded } from "../../../shared/node/with-timeout.ts";
import type { Clock, Instant, Timer } from "../../../shared/util/clock.ts";
import { ClusterError } from "../../../shared/util/errors.ts";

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
/** After a requested change, a check waits this long for the next, which would interrupt it. */
const QUIET_MS = 1_000;
/** A check that waited this long is no longer delayed. */
const OVERDUE_MS = 10_000;
/** A change needs two passes at most. If this many have left it out, slowness is not the cause. */
const MAX_PASSES = 5;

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
  #failures = 0;
  /** The duration of all passes that have ended, and the start of the one under way. */
  #busyMs = 0;
  #busySince: Instant | undefined;
  #look: Look = "rules";
  #lookSince: Instant | undefined;
  /** When the last pass for a caller ended. */
  #servedAt: Instant = Number.NEGATIVE_INFINITY;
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
    const pass = (): Promise<Instant | null> => this.#pass();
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

  /**
   * Runs `wait` with a signal that aborts after `ms`, or later while slow passes advance. A pass
   * under way counts as progress: each of its commands and engine calls has its own time limit, so
   * a pass that hangs fails.
   *
   * @param subject names in the error what the caller waits for
   */
  patiently<Result>(
    { subject, ms }: { readonly subject: string; readonly ms: number },
    signal: AbortSignal,
    wait: (bound: AbortSignal) => Promise<Result>,
  ): Promise<Result> {
    const { clock } = this.#options;
    const [begun, failures] = [this.#begun, this.#failures];
    const patient = patientClock(clock, {
      busyMs: () => this.#busyMs + (clock.now() - (this.#busySince ?? clock.now())),
      isFailing: () => this.#failures > failures || this.#begun > begun + MAX_PASSES,
    });
    return bounded(patient, ms, signal, (bound) =>
      wait(bound).catch((error: unknown) => {
        if (signal.aborted || error !== bound.reason) throw error;
        throw new ClusterError("UNAVAILABLE", `${subject}: not applied on this node yet`);
      }),
    );
  }

  #note(what: Look): void {
    this.#lookSince ??= this.#options.clock.now();
    this.#look = wider(this.#look, what);
  }

  #kick(): void {
    if (!this.#failed) this.#reconciler.wake();
  }

  async #pass(): Promise<Instant | null> {
    const { pass, onEnd, clock, signal } = this.#options;
    const since = this.#lookSince ?? clock.now();
    // Without our own rules, no other change has an effect.
    const urgent = this.#look === "rules" || clock.now() - since >= OVERDUE_MS;
    const isAwaited = this.#awaited > this.#succeeded;
    const isBusy = Math.abs(clock.now() - this.#servedAt) < QUIET_MS;
    if (isBusy && !isAwaited && !urgent)
      return this.#look === "no" ? null : this.#servedAt + QUIET_MS;
    const number = ++this.#begun;
    // A pass for unwatched changes may apply nothing, so it can't serve a caller.
    const look = !isAwaited ? this.#look : urgent ? wider(this.#look, "other") : "no";
    const hurry = new AbortController();
    if (look !== "no") {
      this.#look = "no";
      this.#lookSince = undefined;
      if (!urgent) this.#hurry = hurry;
    }
    this.#failed = false;
    this.#busySince = clock.now();
    try {
      if (!(await pass(look, signal, hurry.signal))) {
        this.#note("other");
        this.#lookSince = since;
      }
    } catch (error) {
      this.#failed = true;
      this.#failures++;
      this.#note("rules");
      throw error;
    } finally {
      this.#busyMs += clock.now() - this.#busySince;
      this.#busySince = undefined;
    }
    this.#succeeded = number;
    if (isAwaited) this.#servedAt = clock.now();
    for (const done of this.#watching.keys()) done();
    onEnd(undefined);
    if (this.#awaited > number || this.#look !== "no") this.#reconciler.wake();
    return null;
  }
}

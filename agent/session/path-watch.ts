/**
 * Ends the wait for a silent manager as soon as the network is back. TCP doubles its pause with
 * each lost packet, so the managers would count a gap as up to twice its length.
 */
import type { Clock, Instant, Timer } from "../../shared/util/clock.ts";

/** Resolves with true when the manager's machine answers after packets to it were lost. */
export type Probe = (signal: AbortSignal) => Promise<boolean>;

const ANSWER_MS = 500;
/** A manager that is merely busy must not get a probe with each heartbeat. */
const REST_MS = 10_000;

export class PathWatch {
  readonly #probe: Probe;
  readonly #clock: Clock;
  readonly #onBack: () => void;
  #timer: Timer | undefined;
  #probing: AbortController | undefined;
  #restsUntil: Instant = Number.NEGATIVE_INFINITY;

  constructor(probe: Probe, clock: Clock, onBack: () => void) {
    this.#probe = probe;
    this.#clock = clock;
    this.#onBack = onBack;
  }

  /** The agent has sent something that the manager must answer. */
  expectAnswer(): void {
    if (this.#timer !== undefined || this.#clock.now() < this.#restsUntil) return;
    this.#timer = this.#clock.after(ANSWER_MS, () => void this.#watch());
  }

  /** The manager has spoken, or the connection is over. */
  stop(): void {
    this.#timer?.cancel();
    this.#probing?.abort();
    this.#timer = undefined;
    this.#probing = undefined;
  }

  async #watch(): Promise<void> {
    const probing = new AbortController();
    this.#probing = probing;
    const isBack = await this.#probe(probing.signal);
    if (probing.signal.aborted) return;
    if (isBack) this.#onBack();
    else this.#restsUntil = this.#clock.now() + REST_MS;
  }
}

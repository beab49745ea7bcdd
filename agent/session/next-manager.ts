/**
 * Chooses the next manager to try, and the delay. A known leader is first, without a delay.
 * Otherwise the delay starts after every manager has failed once, and grows.
 */
import { backoffMs } from "../../shared/util/backoff.ts";
import type { Rng } from "../../shared/util/rng.ts";

export interface Attempt {
  readonly addr: string;
  readonly delayMs: number;
}

const FIRST_PAUSE_MS = 100;
const MAX_PAUSE_MS = 2_000;
/** The managers count a gap until the agent is back, so its pauses are short while that matters. */
const EAGER_PAUSE_MS = 400;
const EAGER_FAILURES = 200;
/** With a longer period the cluster is large, and its leader could not bear eager agents. */
const EAGER_PERIOD_MS = 1_000;
/** Spreads the agents that have lost their leader. */
const JITTER_MS = 20;
/**
 * Managers that disagree about the leader could redirect an agent forever, and a new leader names
 * itself until it is ready.
 */
const MAX_FREE_REDIRECTS = 3;

export class ManagerChoice {
  readonly #rng: Rng;
  #managers: readonly string[] = [];
  /** If this manager fails, the others come first, also when their list has changed. */
  #last = "";
  #hint: string | undefined;
  #redirects = 0;
  #failures = 0;
  #isEager = false;

  constructor(managers: readonly string[], rng: Rng) {
    this.#rng = rng;
    this.know(managers);
  }

  /** Ignores an empty list. */
  know(managers: readonly string[]): void {
    if (managers.length > 0) this.#managers = [...new Set(managers)];
  }

  next(): Attempt | undefined {
    if (this.#hint !== undefined) {
      const addr = this.#hint;
      this.#hint = undefined;
      if (this.#managers.includes(addr)) this.#last = addr;
      if (this.#redirects <= MAX_FREE_REDIRECTS) return { addr, delayMs: 0 };
      return { addr, delayMs: Math.max(this.#pause(), JITTER_MS * (1 + this.#rng.fraction())) };
    }
    const { length } = this.#managers;
    if (length === 0) return undefined;
    const at = this.#managers.indexOf(this.#last);
    // Agents that start are spread over the managers.
    this.#last = this.#managers[at < 0 ? this.#rng.below(length) : (at + 1) % length] ?? "";
    return { addr: this.#last, delayMs: this.#pause() };
  }

  /** Whether the agent had a session in a cluster that notices a gap within seconds. */
  get isEager(): boolean {
    return this.#isEager;
  }

  welcomed(periodMs: number): void {
    this.#isEager = periodMs <= EAGER_PERIOD_MS;
  }

  /** The next attempt goes to this manager, at once. */
  prefer(addr: string): void {
    this.#hint = addr;
    this.#redirects = 0;
  }

  /** Resets the delays. */
  lasted(): void {
    this.#failures = 0;
    this.#redirects = 0;
  }

  failed(): void {
    this.#failures++;
  }

  redirected(leader: string | undefined): void {
    this.#redirects++;
    if (leader === undefined) this.#failures++;
    else this.#hint = leader;
  }

  #pause(): number {
    const jitterMs = this.#rng.fraction() * JITTER_MS;
    if (this.#failures === 0) return 0;
    const rounds = Math.floor(this.#failures / Math.max(1, this.#managers.length));
    if (rounds === 0) return jitterMs;
    const isGap = this.#isEager && this.#redirects === 0 && this.#failures < EAGER_FAILURES;
    const mostMs = isGap ? EAGER_PAUSE_MS : MAX_PAUSE_MS;
    return backoffMs({ firstMs: FIRST_PAUSE_MS, mostMs }, rounds, this.#rng);
  }
}

/** A token bucket per sender. An overdrawn sender has to wait. */
import type { Instant } from "./clock.ts";

export class Allowance {
  readonly #burst: number;
  readonly #perSecond: number;
  #left: number;
  #at: Instant = 0;

  constructor(burst: number, perSecond: number) {
    this.#burst = burst;
    this.#perSecond = perSecond;
    this.#left = burst;
  }

  /** @returns milliseconds until the sender's debt is paid */
  spend(amount: number, now: Instant): number {
    const earned = (Math.max(0, now - this.#at) / 1_000) * this.#perSecond;
    this.#left = Math.min(this.#burst, this.#left + earned) - amount;
    this.#at = now;
    return this.#left >= 0 ? 0 : Math.ceil((-this.#left / this.#perSecond) * 1_000);
  }
}

export class Allowances<Sender> {
  readonly #burst: number;
  readonly #perSecond: number;
  readonly #bySender = new Map<Sender, Allowance>();

  constructor(burst: number, perSecond: number) {
    this.#burst = burst;
    this.#perSecond = perSecond;
  }

  spend(sender: Sender, amount: number, now: Instant): number {
    const allowance = this.#bySender.getOrInsertComputed(
      sender,
      () => new Allowance(this.#burst, this.#perSecond),
    );
    return allowance.spend(amount, now);
  }

  forget(sender: Sender): void {
    this.#bySender.delete(sender);
  }
}

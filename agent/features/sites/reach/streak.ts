/** Tells a failure that keeps happening from a single burst, on busy and on quiet sites. */

const MIN_ROUNDS = 3;
const MIN_QUIET_ROUNDS = 3;
/** After this many rounds without a failure, the earlier ones are forgotten. */
export const MAX_QUIET_ROUNDS = 18;

export class Streak {
  /** The rounds in which it has happened. */
  #rounds = 0;
  /** The rounds since the last of them, and between the last two. */
  #quiet = 0;
  #gap = 0;

  note(hasHappened: boolean): void {
    this.#quiet += 1;
    if (hasHappened) {
      this.#rounds += 1;
      this.#gap = this.#quiet;
      this.#quiet = 0;
    } else if (this.#quiet > MAX_QUIET_ROUNDS) this.end();
  }

  end(): void {
    this.#rounds = 0;
  }

  /** Turns false when the next failure is overdue, which takes longer where visitors are rare. */
  get isLasting(): boolean {
    return this.#rounds >= MIN_ROUNDS && this.#quiet <= Math.max(MIN_QUIET_ROUNDS, 2 * this.#gap);
  }
}

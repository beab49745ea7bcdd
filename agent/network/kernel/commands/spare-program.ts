/**
 * Starts a program before its input is known. Changes of the rules come in series, such as a new
 * task's address and then its health, and the start of nft takes longer than a small change.
 */
import type { Clock, Timer } from "../../../../shared/util/clock.ts";
import type { Program } from "./program-driver.ts";

/** The rest of the change that has just used a program gets the processors first. */
export const SPARE_AFTER_MS = 100;
/** A node at rest has no spare. */
export const SPARE_LIFE_MS = 60_000;

export interface SpareOptions {
  readonly clock: Clock;
  /** Ends the spare, and starts no more. */
  readonly signal: AbortSignal;
}

export class SpareProgram<One extends Pick<Program, "isRunning" | "kill">> {
  readonly #start: () => One;
  readonly #options: SpareOptions;
  #spare: One | undefined;
  #timer: Timer | undefined;

  constructor(start: () => One, options: SpareOptions) {
    this.#start = start;
    this.#options = options;
    options.signal.addEventListener("abort", () => this.#take()?.kill(), { once: true });
  }

  /** `work` gets a program of its own: the spare, or else a new one. */
  async use<R>(work: (program: One) => Promise<R>): Promise<R> {
    const spare = this.#take();
    const result = await work(spare?.isRunning === true ? spare : this.#start());
    this.#prepare();
    return result;
  }

  #take(): One | undefined {
    const spare = this.#spare;
    this.#timer?.cancel();
    this.#timer = undefined;
    this.#spare = undefined;
    return spare;
  }

  #prepare(): void {
    const { clock, signal } = this.#options;
    if (signal.aborted || this.#timer !== undefined) return;
    this.#timer = clock.after(SPARE_AFTER_MS, () => {
      this.#spare = this.#start();
      this.#timer = clock.after(SPARE_LIFE_MS, () => this.#take()?.kill());
    });
  }
}

/** One run of a process. All waits use its clock, so a crash or a pause can hit it anywhere. */
import type { Clock } from "../../shared/util/clock.ts";
import { EPOCH_MS, type World } from "./world.ts";

export class Life {
  readonly name: string;
  readonly #world: World;
  readonly #startedAt: number;
  #alive = true;
  #pausedUntil = 0;

  constructor(world: World, name: string) {
    this.#world = world;
    this.#startedAt = world.now();
    this.name = name;
  }

  get alive(): boolean {
    return this.#alive;
  }

  end(): void {
    this.#alive = false;
  }

  pause(forMs: number): void {
    this.#pausedUntil = Math.max(this.#pausedUntil, this.#world.now() + forMs);
  }

  /** Runs now, after a pause, or never if the process is dead. */
  enter(run: () => void): void {
    if (!this.#alive) return;
    const waitMs = this.#pausedUntil - this.#world.now();
    if (waitMs > 0) this.#world.after(waitMs, () => this.enter(run));
    else run();
  }

  after(delayMs: number, run: () => void): { cancel(): void } {
    let cancelled = false;
    const timer = this.#world.after(delayMs, () => {
      this.enter(() => {
        if (!cancelled) run();
      });
    });
    return {
      cancel: () => {
        cancelled = true;
        timer.cancel();
      },
    };
  }

  /** Monotonic. */
  steadyClock(): Clock {
    return {
      now: () => this.#world.now(),
      after: (delayMs, fire) => this.after(delayMs, fire),
      uptimeMs: () => Math.floor(this.#world.now() - this.#startedAt),
    };
  }

  /** May jump; its timers don't. */
  wallClock(offsetMs: () => number): Clock {
    return {
      now: () => Math.floor(EPOCH_MS + this.#world.now() + offsetMs()),
      after: (delayMs, fire) => this.after(delayMs, fire),
      uptimeMs: () => Math.floor(this.#world.now() - this.#startedAt),
    };
  }
}

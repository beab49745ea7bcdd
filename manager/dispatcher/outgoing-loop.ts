/** Lets the sessions that have something to say send it, a few in each turn of the event loop. */
import type { Clock, Timer } from "../../shared/util/clock.ts";
import type { DispatcherSession } from "./session-loop.ts";

/** Some milliseconds of work. */
const SESSIONS_A_TURN = 128;

export class Outgoing {
  readonly #clock: Clock;
  readonly #flush: (sessions: readonly DispatcherSession[]) => void;
  /** In the order in which they woke. */
  readonly #awake = new Set<DispatcherSession>();
  #timer: Timer | undefined;

  constructor(clock: Clock, flush: (sessions: readonly DispatcherSession[]) => void) {
    this.#clock = clock;
    this.#flush = flush;
  }

  wake(session: DispatcherSession): void {
    this.#awake.add(session);
    this.#flushSoon();
  }

  forget(session: DispatcherSession): void {
    this.#awake.delete(session);
  }

  close(): void {
    this.#timer?.cancel();
  }

  #flushSoon(): void {
    this.#timer ??= this.#clock.after(0, () => {
      this.#timer = undefined;
      // A busy leader has few turns, and its queue must still get shorter.
      const count = Math.max(SESSIONS_A_TURN, this.#awake.size / 4);
      const due = [...this.#awake].slice(0, count);
      for (const session of due) this.#awake.delete(session);
      if (this.#awake.size > 0) this.#flushSoon();
      this.#flush(due);
    });
  }
}

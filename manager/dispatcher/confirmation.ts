/**
 * Waits until connected agents have applied a change, or until a timeout. A task stops once no
 * agent sends new connections there; a node uses its next WireGuard key once its peers know it. An
 * agent that hangs causes this delay only once.
 */
import type { Instant } from "../../shared/util/clock.ts";

export interface Asked {
  /** Its answer did not come in time. */
  letWait(): void;
}

/** An edge's open requests delay a task's stop for this long at most. */
const HOLD_MS = 30_000;

export class Confirmation {
  readonly #timeoutMs: number;
  readonly #onDone: () => void;
  /** This leader can't tell yet which agents know the object. */
  #blindMs: number;
  /** A session that was asked twice answers twice. */
  #left: readonly Asked[] = [];
  /** The sessions that have applied the change, but still use the object. */
  readonly #holders = new Set<Asked>();
  #since: Instant | undefined;
  #done = false;

  constructor(timeoutMs: number, blindMs: number, onDone: () => void) {
    this.#timeoutMs = timeoutMs;
    this.#blindMs = blindMs;
    this.#onDone = onDone;
  }

  get done(): boolean {
    return this.#done;
  }

  expect(session: Asked): void {
    this.#left = [...this.#left, session];
  }

  answered(session: Asked): void {
    const at = this.#left.indexOf(session);
    this.#left = this.#left.filter((_, index) => index !== at);
    this.settle();
  }

  hold(session: Asked): void {
    this.#holders.add(session);
  }

  release(session: Asked): void {
    if (this.#holders.delete(session)) this.settle();
  }

  /** All sessions to wait for have been added. */
  settle(): void {
    if (this.#left.length + this.#holders.size === 0 && this.#blindMs === 0) this.#end();
  }

  sweep(now: Instant): void {
    this.#since ??= now;
    const waitedMs = now - this.#since;
    if (waitedMs >= this.#blindMs) this.#blindMs = 0;
    if (waitedMs >= this.#timeoutMs) {
      for (const session of new Set(this.#left)) session.letWait();
      this.#left = [];
    }
    if (waitedMs >= HOLD_MS) this.#holders.clear();
    this.settle();
  }

  #end(): void {
    if (this.#done) return;
    this.#done = true;
    this.#onDone();
  }
}

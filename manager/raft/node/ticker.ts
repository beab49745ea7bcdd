/**
 * Raft's clock ticks. Most ticks only count, so one timer stands for several of them, and a manager
 * at rest sleeps in between. If this thread was blocked, it reads waiting messages first and makes
 * up for no more than that timer's ticks, so that the leader does not seem silent.
 */
import { type Instant, type Timer, untilTick } from "../../../shared/util/clock.ts";
import type { LoopContext } from "./loop-context.ts";

export type TickerLoop = Pick<LoopContext, "clock" | "defer" | "signal" | "timing" | "counters">;

/** A leader without other members has no heartbeats to send, and no quorum to lose. */
export type Pace = "alone" | "leader" | "other";

const ALONE_MS = 1_000;

export class Ticker {
  readonly #loop: TickerLoop;
  readonly #pace: () => Pace;
  readonly #tick: (count: number) => void;
  /** The time of the last tick. Each manager keeps its own phase, so that candidates seldom tie. */
  #lastMs: Instant = 0;
  #timer: Timer | undefined;

  constructor(loop: TickerLoop, pace: () => Pace, tick: (count: number) => void) {
    this.#loop = loop;
    this.#pace = pace;
    this.#tick = tick;
  }

  /** Ticks until the loop stops. */
  start(): void {
    this.#lastMs = this.#loop.clock.now();
    this.#arm(this.#ticksOfPace());
  }

  /** The caller says that the role or the members have changed. */
  repace(): void {
    this.#dropPastTicks();
    this.#arm(this.#ticksOfPace());
  }

  /**
   * The leader's message has set the election timer to zero, so the ticks until now are void. The
   * next heartbeat comes before the new timer fires.
   */
  heardLeader(): void {
    const { heartbeatTicks, electionTicks } = this.#loop.timing;
    if (this.#dropPastTicks()) this.#arm(Math.min(heartbeatTicks + 2, electionTicks - 1));
  }

  /** Returns true if a tick was dropped. */
  #dropPastTicks(): boolean {
    const { clock, timing } = this.#loop;
    const past = Math.floor((clock.now() - this.#lastMs) / timing.tickMs);
    this.#lastMs += past * timing.tickMs;
    return past !== 0;
  }

  #ticksOfPace(): number {
    const { tickMs, heartbeatTicks } = this.#loop.timing;
    const pace = this.#pace();
    if (pace === "alone") return Math.ceil(ALONE_MS / tickMs);
    return pace === "leader" ? heartbeatTicks : 1;
  }

  #arm(ticks: number): void {
    const { clock, timing } = this.#loop;
    const dueMs =
      this.#pace() === "alone"
        ? clock.now() + untilTick(clock, ALONE_MS)
        : this.#lastMs + ticks * timing.tickMs;
    this.#timer?.cancel();
    this.#timer = clock.after(Math.max(0, dueMs - clock.now()), () => this.#fire(ticks, dueMs));
  }

  #fire(ticks: number, dueMs: Instant): void {
    const { clock, defer, signal, timing, counters } = this.#loop;
    if (signal.aborted) return;
    const isLate = clock.now() - dueMs > timing.tickMs;
    this.#lastMs = isLate ? clock.now() : dueMs;
    this.#arm(this.#ticksOfPace());
    if (isLate) {
      counters.stalls++;
      defer(() => this.#tick(this.#pace() === "leader" ? ticks : 1));
    } else {
      this.#tick(ticks);
    }
  }
}

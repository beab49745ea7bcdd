/**
 * Measures the event loop's pauses. Node's own monitor can't keep a sliding window, and it wakes an
 * idle process 100 times a second. An immediate that is not referenced wakes nothing, and yet runs
 * in each iteration of the loop, so it sees how long each one has worked.
 */

import { type EventLoopUtilization, performance } from "node:perf_hooks";
import { untilTick } from "../../util/clock.ts";
import { gauge, type MetricFamily, type MetricLabels } from "../../util/metrics.ts";
import { systemClock } from "../clock.ts";

/** The quantiles are those of the delays that an event at each multiple of this time would meet. */
const RESOLUTION_MS = 10;
/** Only a timer shows that an idle process was stopped, or got no processor. */
const TIMER_MS = 1_000;
const TURN_MS = 15_000;
const QUANTILES = [0.5, 0.9, 0.99] as const;

/** What the loop did in one turn. */
interface Turn {
  readonly sinceMs: number;
  readonly utilization: EventLoopUtilization;
  /** Leaves out the events that would have met an idle loop. */
  readonly delaysMs: number[];
  longestPauseMs: number;
}

export class EventLoopLag {
  #older: Turn = beginTurn();
  #younger: Turn = beginTurn();
  /** The loop's time at work, until the end of the last iteration. */
  #activeMs = performance.now() - performance.nodeTiming.idleTime;
  #timer: NodeJS.Timeout = this.#startTimer();
  readonly #onIteration = (): void => {
    this.#immediate = setImmediate(this.#onIteration).unref();
    const now = performance.now();
    const activeMs = now - performance.nodeTiming.idleTime;
    const pauseMs = activeMs - this.#activeMs;
    this.#activeMs = activeMs;
    const turn = this.#younger;
    turn.longestPauseMs = Math.max(turn.longestPauseMs, pauseMs);
    const mostMs = Math.min(pauseMs, TURN_MS);
    for (let ms = now % RESOLUTION_MS; ms < mostMs; ms += RESOLUTION_MS) turn.delaysMs.push(ms);
  };
  #immediate: NodeJS.Immediate = setImmediate(this.#onIteration).unref();

  /** The worst pause of the last 15 to 30 seconds. */
  worstMs(): number {
    return Math.max(this.#older.longestPauseMs, this.#younger.longestPauseMs);
  }

  families(labels: MetricLabels): readonly MetricFamily[] {
    const delaysMs = [...this.#older.delaysMs, ...this.#younger.delaysMs].sort((a, b) => b - a);
    const events = (performance.now() - this.#older.sinceMs) / RESOLUTION_MS;
    const quantiles = QUANTILES.map((quantile) => ({
      labels: { quantile: String(quantile), ...labels },
      value: (delaysMs[Math.floor(events * (1 - quantile))] ?? 0) / 1000,
    }));
    const since = performance.eventLoopUtilization(this.#younger.utilization);
    return [
      {
        name: "skep_event_loop_lag_seconds",
        help: "Delay of the event loop, last 15-30 s.",
        type: "summary",
        samples: quantiles,
      },
      gauge("skep_event_loop_lag_max_seconds", "Longest pause of the event loop, last 15-30 s.", [
        { labels, value: this.worstMs() / 1000 },
      ]),
      gauge(
        "skep_event_loop_utilization_ratio",
        "Part of the time that the event loop was busy, last 15 s at most.",
        [{ labels, value: since.utilization }],
      ),
    ];
  }

  close(): void {
    clearTimeout(this.#timer);
    clearImmediate(this.#immediate);
  }

  #startTimer(): NodeJS.Timeout {
    const pauseMs = untilTick(systemClock, TIMER_MS);
    const dueMs = performance.now() + pauseMs;
    return setTimeout(() => this.#onTimer(dueMs), pauseMs).unref();
  }

  #onTimer(dueMs: number): void {
    const now = performance.now();
    if (now - this.#younger.sinceMs >= TURN_MS) {
      this.#older = this.#younger;
      this.#younger = beginTurn();
    }
    this.#younger.longestPauseMs = Math.max(this.#younger.longestPauseMs, now - dueMs);
    this.#timer = this.#startTimer();
  }
}

function beginTurn(): Turn {
  const utilization = performance.eventLoopUtilization();
  return { sinceMs: performance.now(), utilization, delaysMs: [], longestPauseMs: 0 };
}

/**
 * Measures the event loop's delays by how late a timer fires. Node's own monitor can't keep a
 * sliding window, and at its usual resolution it wakes an idle process 100 times a second.
 */
import { type EventLoopUtilization, performance } from "node:perf_hooks";
import { gauge, type MetricFamily, type MetricLabels } from "../../metrics.ts";

const PERIOD_MS = 250;
const TURN_MS = 15_000;
const QUANTILES = [0.5, 0.9, 0.99] as const;

/** What the timer saw in one turn. */
interface Turn {
  readonly sinceMs: number;
  readonly utilization: EventLoopUtilization;
  readonly delaysMs: number[];
  longestPauseMs: number;
}

export class EventLoopLag {
  #older: Turn = beginTurn();
  #younger: Turn = beginTurn();
  #firedMs = performance.now();
  #activeMs = performance.eventLoopUtilization().active;
  readonly #timer: NodeJS.Timeout = setInterval(() => this.#sample(), PERIOD_MS).unref();

  /** The worst pause of the last 15 to 30 seconds. */
  worstMs(): number {
    return Math.max(this.#older.longestPauseMs, this.#younger.longestPauseMs);
  }

  families(labels: MetricLabels): readonly MetricFamily[] {
    const delaysMs = [...this.#older.delaysMs, ...this.#younger.delaysMs].sort((a, b) => a - b);
    const quantiles = QUANTILES.map((quantile) => ({
      labels: { quantile: String(quantile), ...labels },
      value: (delaysMs[Math.floor(delaysMs.length * quantile)] ?? 0) / 1000,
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
    clearInterval(this.#timer);
  }

  #sample(): void {
    const now = performance.now();
    const { active } = performance.eventLoopUtilization();
    const delayMs = Math.max(0, now - this.#firedMs - PERIOD_MS);
    // A pause begins before the timer is due. After a long delay, the loop's work tells how early.
    const pauseMs = delayMs < PERIOD_MS ? delayMs : Math.max(delayMs, active - this.#activeMs);
    this.#firedMs = now;
    this.#activeMs = active;
    if (now - this.#younger.sinceMs >= TURN_MS) {
      this.#older = this.#younger;
      this.#younger = beginTurn();
    }
    this.#younger.delaysMs.push(delayMs);
    this.#younger.longestPauseMs = Math.max(this.#younger.longestPauseMs, pauseMs);
  }
}

function beginTurn(): Turn {
  const utilization = performance.eventLoopUtilization();
  return { sinceMs: performance.now(), utilization, delaysMs: [], longestPauseMs: 0 };
}

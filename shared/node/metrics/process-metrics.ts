/** Metrics of a Node process. */
import { collectDefaultMetrics, Registry } from "prom-client";
import { EventLoopLag } from "./event-loop.ts";
import { renderFamilies } from "./render.ts";

export type ProcessName = "agent" | "manager";

/** prom-client's monitor of the event loop can't be turned off, so it wakes the process rarely. */
const UNUSED_MONITOR_MS = 3_600_000;

export class ProcessMetrics {
  readonly lag: EventLoopLag = new EventLoopLag();
  readonly #registry: Registry = new Registry();
  readonly #process: ProcessName;

  constructor(process: ProcessName) {
    this.#process = process;
    collectDefaultMetrics({
      register: this.#registry,
      labels: { process },
      eventLoopMonitoringPrecision: UNUSED_MONITOR_MS,
    });
    // These metrics reset at every scrape and miss pauses; EventLoopLag replaces them.
    for (const { name } of this.#registry.getMetricsAsArray()) {
      if (name.startsWith("nodejs_eventloop_lag")) this.#registry.removeSingleMetric(name);
    }
  }

  async text(): Promise<string> {
    const lag = await renderFamilies(this.lag.families({ process: this.#process }));
    return `${(await this.#registry.metrics()).trimEnd()}\n${lag}`;
  }

  close(): void {
    this.lag.close();
    this.#registry.clear();
  }
}

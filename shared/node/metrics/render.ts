/** Writes Skep's metrics in Prometheus' text format, with prom-client. */
import { type Metric, Registry } from "prom-client";
import type { MetricFamily } from "../../util/metrics.ts";

/** Leaves out a family without samples. */
export async function renderFamilies(families: readonly MetricFamily[]): Promise<string> {
  const texts = families.filter(({ samples }) => samples.length > 0).map(renderFamily);
  return (await Promise.all(texts)).join("");
}

/**
 * A registry only calls a metric's `get`. prom-client's own Histogram can't be given counts, which
 * Skep collects in other threads and from HAProxy.
 */
function renderFamily({ name, help, type, samples }: MetricFamily): Promise<string> {
  const values = samples.map(({ suffix = "", labels, value }) => ({
    metricName: name + suffix,
    labels,
    value,
  }));
  const registry = new Registry();
  registry.registerMetric({ name, get: () => ({ name, help, type, values }) } as unknown as Metric);
  return registry.metrics();
}

/** Renders the agent's part of /metrics. */

import type { ProcessMetrics } from "../../shared/node/metrics/process-metrics.ts";
import { renderFamilies } from "../../shared/node/metrics/render.ts";
import { gauge, type MetricFamily } from "../../shared/util/metrics.ts";
import type { LocalNodeStatus } from "../membership/lifecycle.ts";

export interface MetricsSource {
  families(): readonly MetricFamily[];
}

export interface AgentMetricsOptions {
  readonly process: Pick<ProcessMetrics, "text">;
  readonly status: () => LocalNodeStatus;
  readonly version: string;
  readonly runtime: string;
}

export class AgentMetrics {
  readonly #options: AgentMetricsOptions;
  readonly #sources = new Set<MetricsSource>();

  constructor(options: AgentMetricsOptions) {
    this.#options = options;
  }

  /** Adds the source's metrics until it is closed. */
  attach(source: MetricsSource): { close(): void } {
    this.#sources.add(source);
    return { close: () => void this.#sources.delete(source) };
  }

  async text(): Promise<string> {
    const { process, status, version, runtime } = this.#options;
    const families = [
      ...swarmFamilies(status()),
      gauge("skep_build_info", "Always 1; the labels describe the build.", [
        { labels: { version, runtime }, value: 1 },
      ]),
      ...[...this.#sources].flatMap((source) => source.families()),
    ];
    return (await renderFamilies(families)) + (await process.text());
  }
}

function swarmFamilies(status: LocalNodeStatus): readonly MetricFamily[] {
  const { nodeId, clusterId, isManager, controlAvailable, certificateExpiresMs } = status;
  const expires = certificateExpiresMs === undefined ? [] : [certificateExpiresMs / 1000];
  return [
    gauge(
      "swarm_node_info",
      "Always 1; the labels identify this node.",
      nodeId === "" ? [] : [{ labels: { swarm_id: clusterId, node_id: nodeId }, value: 1 }],
    ),
    gauge("swarm_node_manager", "1 if this node is a manager.", isManager ? 1 : 0),
    gauge(
      "skep_manager_up",
      "1 while this node's manager answers; only on managers.",
      isManager ? [{ labels: {}, value: controlAvailable ? 1 : 0 }] : [],
    ),
    gauge(
      "skep_node_certificate_expiry_seconds",
      "When this node's certificate expires, in seconds since the epoch.",
      expires.map((value) => ({ labels: {}, value })),
    ),
  ];
}

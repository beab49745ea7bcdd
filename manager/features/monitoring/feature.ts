/** Tells the nodes to open their metrics port, and which addresses may read it. Checks scrape labels. */
import { BASE_LEVEL, levelOf } from "../../../shared/domain/feature-level.ts";
import type { Node } from "../../../shared/domain/objects.ts";
import type { Rows } from "../../../shared/domain/topic.ts";
import {
  METRICS_PORT_TOPIC,
  type NodeAddress,
} from "../../../shared/features/monitoring/port-topic.ts";
import type { NodeId } from "../../../shared/util/ids.ts";
import { isSame } from "../../../shared/util/is-same.ts";
import { gauge, type MetricFamily } from "../../../shared/util/metrics.ts";
import type { ActingPorts, ManagerFeature } from "../../api/feature.ts";
import { runDuty } from "../../store/duty.ts";
import { theCluster } from "../../store/the-cluster.ts";
import type { ReadTx } from "../../store/types.ts";
import { followsMetricsPort } from "../../telemetry/prometheus-targets.ts";
import { scrapeWarnings } from "../../telemetry/scrape-labels.ts";

/** A node that is too old gets no answers, because it passes on the requests of its containers. */
function rowOf(node: Node | undefined): NodeAddress | undefined {
  if (!node?.status.addr || levelOf(node) < BASE_LEVEL) return undefined;
  return { address: node.status.addr, isOpen: followsMetricsPort(node) };
}

export function ordersOf(tx: ReadTx): ReadonlyMap<NodeId, Rows<NodeAddress>> {
  if (theCluster(tx)?.spec.MetricsPort?.Open !== true) return new Map();
  const rows = new Map<NodeId, NodeAddress>();
  for (const node of tx.all("node")) {
    const row = rowOf(node);
    if (row !== undefined) rows.set(node.id, row);
  }
  return new Map([...rows.keys()].map((id) => [id, rows]));
}

function orderPorts(ports: ActingPorts, signal: AbortSignal): void {
  const topic = ports.topics.open(METRICS_PORT_TOPIC, () => {});
  runDuty(ports, signal, {
    apply: (change) =>
      change.table === "cluster"
        ? change.before?.spec.MetricsPort?.Open !== change.after?.spec.MetricsPort?.Open
        : change.table === "node" && !isSame(rowOf(change.before), rowOf(change.after)),
    plan: ordersOf,
    execute: async (orders) => {
      topic.order(orders);
      return null;
    },
    failure: "cannot tell the nodes about the metrics port yet",
  });
}

/** Prometheus' rules don't miss these nodes among its targets. */
export function withoutMetricsFamily(tx: ReadTx): MetricFamily {
  const off = [...tx.all("node")].filter(
    ({ description }) => description !== undefined && !description.metricsAddr,
  );
  return gauge("skep_nodes_without_metrics", "Nodes whose metrics-addr is empty.", off.length);
}

export const MONITORING: ManagerFeature = {
  check: (tx, spec, stored) => scrapeWarnings(tx, spec, stored?.spec),
  checkUnchanged: (tx, { spec }) => scrapeWarnings(tx, spec, spec),
  actingDuty: orderPorts,
  metrics: () => ({ families: (tx) => [withoutMetricsFamily(tx)] }),
};

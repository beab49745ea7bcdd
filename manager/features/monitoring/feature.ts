/** Tells the nodes to open their metrics port, and which addresses may read it. */
import type { Rows } from "../../../shared/domain/topic.ts";
import {
  METRICS_PORT_TOPIC,
  type NodeAddress,
} from "../../../shared/features/monitoring/port-topic.ts";
import type { NodeId } from "../../../shared/util/ids.ts";
import type { ActingPorts, ManagerFeature } from "../../api/feature.ts";
import { runDuty } from "../../store/duty.ts";
import { theCluster } from "../../store/the-cluster.ts";
import type { ReadTx } from "../../store/types.ts";

function ordersOf(tx: ReadTx): ReadonlyMap<NodeId, Rows<NodeAddress>> {
  if (theCluster(tx)?.spec.MetricsPort?.Open !== true) return new Map();
  const nodes = [...tx.all("node")].filter(({ status }) => status.addr !== "");
  const rows = new Map(nodes.map(({ id, status }) => [id, { address: status.addr }]));
  return new Map(nodes.map(({ id }) => [id, rows]));
}

function orderPorts(ports: ActingPorts, signal: AbortSignal): void {
  const topic = ports.topics.open(METRICS_PORT_TOPIC, () => {});
  runDuty(ports, signal, {
    apply: (change) =>
      change.table === "cluster"
        ? change.before?.spec.MetricsPort?.Open !== change.after?.spec.MetricsPort?.Open
        : change.table === "node" && change.before?.status.addr !== change.after?.status.addr,
    plan: ordersOf,
    execute: async (orders) => {
      topic.order(orders);
      return null;
    },
    failure: "cannot tell the nodes about the metrics port yet",
  });
}

export const MONITORING: ManagerFeature = { actingDuty: orderPorts };

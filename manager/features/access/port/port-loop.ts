/** On the leader: tells the managers when the port's settings change, and keeps their reports. */

import { jsonBytes } from "../../../../shared/domain/api/json-bytes.ts";
import type { Cluster } from "../../../../shared/domain/objects.ts";
import {
  PORT_ROW,
  PORT_TOPIC,
  type PortReport,
} from "../../../../shared/features/access/port-topic.ts";
import { digestOfDer } from "../../../../shared/node/fingerprint.ts";
import type { NodeId } from "../../../../shared/util/ids.ts";
import { ACCESS_PORTS } from "../../../api/access-ports.ts";
import type { ActingPorts } from "../../../api/feature.ts";
import { runDuty } from "../../../store/duty.ts";
import { theCluster } from "../../../store/the-cluster.ts";

/** Names the port's settings. Undefined while it is off. */
export function versionOf(cluster: Cluster | undefined): string | undefined {
  const { accessPort, accessCa } = cluster ?? {};
  return (
    accessPort && digestOfDer(jsonBytes([accessPort.port, accessPort.names, accessCa?.certPem]))
  );
}

export function orderPorts(ports: ActingPorts, signal: AbortSignal): void {
  const topic = ports.topics.open(PORT_TOPIC, () => {});
  const currentReport = (nodeId: NodeId): PortReport | undefined => {
    const report = topic.reportsOf(nodeId)?.get(PORT_ROW);
    return report && report.version === versionOf(ports.store.view(theCluster))
      ? report
      : undefined;
  };
  ports.views.publish(ACCESS_PORTS, currentReport, signal);
  runDuty(ports, signal, {
    apply: (change) =>
      change.table === "cluster" ||
      (change.table === "node" && change.before?.role !== change.after?.role),
    plan: (tx) => {
      const version = versionOf(theCluster(tx));
      if (version === undefined) return [];
      const rows = new Map([[PORT_ROW, { version }]]);
      return tx.by("node", "role", "manager").map(({ id }) => [id, rows] as const);
    },
    execute: async (orders) => {
      topic.order(new Map(orders));
      return null;
    },
    failure: "cannot tell the managers about the port for logins yet",
  });
}

/** Tells a node that shuts down what the order of its tasks' stops depends on. */
import { dependenciesOf } from "../../../../shared/domain/labels/after-labels.ts";
import { FAILOVER_LABEL } from "../../../../shared/domain/labels/failover-label.ts";
import { labelOf } from "../../../../shared/domain/labels/label-values.ts";
import type { ShutdownOrder } from "../../../../shared/domain/nodes/shutdown-topic.ts";
import { writesData } from "../../../../shared/domain/specs/writes-data.ts";
import type { Rows } from "../../../../shared/domain/topic.ts";
import type { NodeId } from "../../../../shared/util/ids.ts";
import type { ReadTx } from "../../../store/types.ts";

export function shutdownOrdersOf(tx: ReadTx, nodeId: NodeId): Rows<ShutdownOrder> {
  const orders = new Map<string, ShutdownOrder>();
  for (const id of new Set(tx.by("task", "node", nodeId).map((task) => task.serviceId))) {
    const spec = tx.get("service", id)?.spec;
    if (spec === undefined) continue;
    orders.set(id, {
      needs: dependenciesOf(spec).map(({ service }) => service),
      isMovable: !writesData(spec) && labelOf(spec, FAILOVER_LABEL) === undefined,
    });
  }
  return orders;
}

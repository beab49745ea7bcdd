/** Sends the edges the floating addresses and their peers, and publishes what they report. */
import { isEdge } from "../../../../shared/domain/nodes/edge-nodes.ts";
import { ADDRESSES_TOPIC } from "../../../../shared/features/sites/floating/addresses-topic.ts";
import type { ActingPorts } from "../../../api/feature.ts";
import { runDuty } from "../../../store/duty.ts";
import type { Change } from "../../../store/types.ts";
import { planOrders } from "./plan-orders.ts";
import { HOLDERS } from "./report.ts";

export function startAddresses(ports: ActingPorts, signal: AbortSignal): void {
  const topic = ports.topics.open(ADDRESSES_TOPIC, () => {});
  ports.views.publish(HOLDERS, topic, signal);
  runDuty(ports, signal, {
    apply: concernsAddresses,
    plan: planOrders,
    execute: async (orders) => {
      topic.order(orders);
      return null;
    },
    failure: "cannot send the edges their floating addresses yet",
    neededBy: "cluster",
  });
}

function concernsAddresses(change: Change): boolean {
  if (change.table !== "node") return change.table === "cluster";
  return [change.before, change.after].some((node) => node !== undefined && isEdge(node));
}

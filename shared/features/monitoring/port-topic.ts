/** The topic of the setting `metrics-port`. While that is off, no node has an order. */
import type { Topic } from "../../domain/topic.ts";

/** Each node gets one row for each node that may read the port, with that node's id as the key. */
export interface NodeAddress {
  readonly address: string;
  /** False if the node has its own `metrics-addr`. */
  readonly isOpen: boolean;
}

export const METRICS_PORT_TOPIC: Topic<NodeAddress, object> = {
  name: "metrics-port",
  maxReports: 0,
  parseReport: () => ({}),
};

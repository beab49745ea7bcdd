/** The leader's side of a topic (shared/domain/topic.ts), as a feature's duty uses it. */

import type { Rows, Topic } from "../../shared/domain/topic.ts";
import type { NodeId } from "../../shared/util/ids.ts";

export interface LeaderTopics {
  /**
   * One duty opens a topic, once in a term. `onChange` is called when a node's reports change, and
   * when they become known or unknown with its session.
   */
  open<Order extends object, Report extends object>(
    topic: Topic<Order, Report>,
    onChange: (nodeId: NodeId) => void,
  ): LeaderTopic<Order, Report>;
}

export interface LeaderTopic<Order, Report> {
  /**
   * Replaces the orders of all nodes. A node that the map lacks has none. Nodes keep the last
   * leader's orders until the first call. Only changed rows are sent; a row that is the same object
   * as before is not even encoded.
   */
  order(byNode: ReadonlyMap<NodeId, Rows<Order>>): void;
  /** Undefined while the node has no session, or has not yet sent its reports in this one. */
  reportsOf(nodeId: NodeId): Rows<Report> | undefined;
}

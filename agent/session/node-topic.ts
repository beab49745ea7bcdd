/** A node's side of a topic (shared/domain/topic.ts), as a capability uses it. */
import type { Rows, Topic } from "../../shared/domain/topic.ts";

export interface NodeTopics {
  /**
   * One capability follows a topic, from its `start` on. `onOrders` gets all present orders: when a
   * leader has sent them for the first time, and after each change. An unchanged row stays the same
   * object. Orders stay in force while the node has no session.
   */
  follow<Order extends object, Report extends object>(
    topic: Topic<Order, Report>,
    onOrders: (orders: Rows<Order>) => void,
  ): NodeTopic<Report>;
}

export interface NodeTopic<Report> {
  /**
   * Sets a report, or with undefined removes it. The leader gets the newest value of each row, and
   * so does each later leader. A node that sends more than 64 KiB a second is slowed down.
   */
  report(key: string, report: Report | undefined): void;
}

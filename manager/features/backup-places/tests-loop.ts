/** Holds the tests of places that nodes are working on. They live in the leader's memory, while a client asks. */

import {
  PLACE_TESTS,
  type PlaceOrder,
  type PlaceReport,
} from "../../../shared/features/backup-places/tests-topic.ts";
import { cached } from "../../../shared/util/cached.ts";
import type { Timer } from "../../../shared/util/clock.ts";
import type { NodeId } from "../../../shared/util/ids.ts";
import type { ActingPorts } from "../../api/feature.ts";
import type { DutyView } from "../../topics/duty-views.ts";

export type TestOrders = ReadonlyMap<NodeId, PlaceOrder>;

export interface PlaceTests {
  reportOf(nodeId: NodeId, query: string): PlaceReport | undefined;
  /** Replaces a test's orders. A node drops its report with its order. */
  order(query: string, orders: TestOrders): void;
}

export const PLACE_TESTS_VIEW: DutyView<PlaceTests> = { name: "backup-place-tests" };

/** The nodes lose the secrets of a client that has not asked for this long. */
const ABANDONED_MS = 10_000;

export function servePlaceTests({ topics, views, clock }: ActingPorts, signal: AbortSignal): void {
  const topic = topics.open(PLACE_TESTS, () => {});
  const open = new Map<string, { readonly orders: TestOrders; readonly timer: Timer }>();
  function order(query: string, orders: TestOrders): void {
    open.get(query)?.timer.cancel();
    if (orders.size === 0) open.delete(query);
    else
      open.set(query, { orders, timer: clock.after(ABANDONED_MS, () => order(query, new Map())) });
    const byNode = new Map<NodeId, Map<string, PlaceOrder>>();
    for (const [key, test] of open)
      for (const [nodeId, row] of test.orders)
        cached(byNode, nodeId, () => new Map()).set(key, row);
    topic.order(byNode);
  }
  // The nodes may still have the last leader's orders.
  topic.order(new Map());
  signal.addEventListener("abort", () => {
    for (const { timer } of open.values()) timer.cancel();
  });
  const reportOf: PlaceTests["reportOf"] = (nodeId, query) => topic.reportsOf(nodeId)?.get(query);
  views.publish(PLACE_TESTS_VIEW, { reportOf, order }, signal);
}

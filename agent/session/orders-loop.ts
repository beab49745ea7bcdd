/** For a topic whose orders are carried out once each: runs them, and reports on them. */

import type { Topic } from "../../shared/domain/topic.ts";
import { abortWith } from "../../shared/node/abort-with.ts";
import type { NodeTopics } from "./node-topic.ts";

/** Resolves with the order's last report, if it has one, and never rejects. */
export type Work<Order, Report> = (
  order: Order,
  signal: AbortSignal,
  onProgress: (report: Report) => void,
) => Promise<Report | undefined>;

/**
 * A withdrawn order's work is aborted, and its report is removed. A change of an order under the
 * same key is ignored.
 *
 * @returns a function that aborts all work, and resolves when it has ended
 */
export function carryOutOrders<Order extends object, Report extends object>(
  topics: NodeTopics,
  topic: Topic<Order, Report>,
  work: Work<Order, Report>,
  signal: AbortSignal,
): () => Promise<void> {
  const stop = new AbortController();
  /** An entry stays after its work's end until the order is withdrawn, so that it runs once. */
  const known = new Map<string, AbortController>();
  const working = new Set<Promise<void>>();

  async function carryOut(key: string, order: Order, end: AbortController): Promise<void> {
    abortWith(end, [signal, stop.signal]);
    const during = end.signal;
    if (during.aborted) return;
    const report = (row: Report | undefined): void => {
      if (!during.aborted) reports.report(key, row);
    };
    report(await work(order, during, report));
    // No late progress may replace the outcome.
    end.abort();
  }

  const reports = topics.follow(topic, (orders) => {
    for (const [key, end] of known) {
      if (orders.has(key)) continue;
      end.abort(new Error("the order was withdrawn"));
      known.delete(key);
      reports.report(key, undefined);
    }
    for (const [key, order] of orders) {
      if (known.has(key)) continue;
      const end = new AbortController();
      known.set(key, end);
      const done = carryOut(key, order, end).finally(() => working.delete(done));
      working.add(done);
    }
  });
  return async () => {
    stop.abort();
    await Promise.all(working);
  };
}

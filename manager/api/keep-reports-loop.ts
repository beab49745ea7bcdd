/** Keeps the nodes' last reports for the checks that find problems. */

import type { Rows } from "../../shared/domain/topic.ts";
import type { NodeId } from "../../shared/util/ids.ts";
import type { NodeReports } from "../checks/node-reports.ts";
import { onChange } from "../store/on-change.ts";
import type { Store } from "../store/types.ts";
import type { ActingPorts } from "./feature.ts";

/** A node's last report stands while it has no session, so that a restart ends no problem. */
export function keepReports<Report extends object>(
  { topics, views, store }: ActingPorts,
  view: NodeReports<Report>,
  signal: AbortSignal,
  onReport?: (nodeId: NodeId) => void,
): void {
  const kept = new Map<NodeId, Rows<Report>>();
  const topic = topics.open(view.topic, (nodeId) => {
    const reports = topic.reportsOf(nodeId);
    if (reports?.size === 0) kept.delete(nodeId);
    else if (reports !== undefined) kept.set(nodeId, new Map(reports));
    onReport?.(nodeId);
  });
  views.publish(view, kept, signal);
  forgetRemovedNodes(store, [kept], signal);
}

export function forgetRemovedNodes(
  store: Store,
  known: readonly (Map<NodeId, unknown> | Set<NodeId>)[],
  signal: AbortSignal,
): void {
  const forget = (): void =>
    store.view((tx) => {
      for (const byNode of known)
        for (const id of byNode.keys()) if (tx.get("node", id) === undefined) byNode.delete(id);
    });
  onChange(store, ({ table, after }) => table === "node" && !after, forget, signal);
}

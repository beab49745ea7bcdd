/** What the edges have reported to this leader. Reports of nodes that are no edges don't count. */

import type { RequestTotals } from "../../../shared/features/live/activity.ts";
import type { EdgeReport, LoadReport } from "../../../shared/features/sites/sites-topic.ts";
import type { NodeId, ServiceId, TaskId } from "../../../shared/util/ids.ts";
import type { DutyView } from "../../topics/duty-views.ts";

export interface EdgeReports {
  /** Undefined while the edge has no session, or has not reported itself. */
  stateOf(nodeId: NodeId): EdgeReport | undefined;
  /** Returns the tasks that get requests, by edge. */
  readyTasksOf(serviceId: ServiceId): ReadonlyMap<NodeId, readonly TaskId[]>;
  /** Returns the service's requests, by edge. */
  loadOf(serviceId: ServiceId): ReadonlyMap<NodeId, LoadReport>;
  /** Returns the requests of all sites since the first call. Undefined without any site. */
  countRequests(): RequestTotals | undefined;
  /** Calls `listener` after each change of an edge's reports, until the signal aborts. */
  watch(listener: (nodeId: NodeId) => void, signal: AbortSignal): void;
  /**
   * Waits a few seconds at most for the edges that have just got their first orders. Resolves with
   * false at once if there are none.
   */
  awaitNewEdges(signal: AbortSignal): Promise<boolean>;
}

/** The features after `HTTP` in features.ts can read the view when their acting duties start. */
export const EDGE_REPORTS: DutyView<EdgeReports> = { name: "edge reports" };

/** How a duty reads what tasks and nodes have used lately. */
import type { TaskUsageSample } from "../../shared/domain/api/usage-report.ts";
import type { Instant } from "../../shared/util/clock.ts";
import type { NodeId, ServiceId } from "../../shared/util/ids.ts";

export interface UsageReader {
  /**
   * Returns the last sample of each of the service's tasks, in no order. A task has none if its
   * node has been silent for a minute, or has not yet reported to this leader. In a plan no task
   * has one. So a duty must not take a missing sample for an idle task.
   */
  ofService(id: ServiceId, now: Instant): readonly TaskUsageSample[];
  /** The memory that the node's kernel last called available. Undefined where a task has no sample. */
  freeBytesOn(id: NodeId, now: Instant): number | undefined;
}

/** How a feature reads what tasks have used lately. */
import type { Instant } from "../../shared/util/clock.ts";
import type { NodeId, ServiceId, TaskId } from "../../shared/util/ids.ts";

export interface TaskUsageSample {
  readonly taskId: TaskId;
  readonly nodeId: NodeId;
  readonly timestampMs: Instant;
  /** Since the container's start. */
  readonly cpuSeconds: number;
  /** Cores in use since the previous sample. */
  readonly cpuRatio: number;
  readonly memoryBytes: number;
  readonly memoryLimitBytes: number;
  readonly networkRxBytes: number;
  readonly networkTxBytes: number;
  readonly ioReadBytes: number;
  readonly ioWriteBytes: number;
  readonly pids: number;
}

export interface UsageReader {
  /**
   * Returns the last sample of each of the service's tasks, in no order. A task has none if its
   * node has been silent for a minute, or has not yet reported to this leader. In a plan no task
   * has one. So a duty must not take a missing sample for an idle task.
   */
  ofService(id: ServiceId, now: Instant): readonly TaskUsageSample[];
}

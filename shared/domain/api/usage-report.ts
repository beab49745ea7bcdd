/** Samples of what tasks and nodes have used, as `GET /skep/v1/usage` returns them. */
import type { Instant } from "../../util/clock.ts";
import type { NodeId, TaskId } from "../../util/ids.ts";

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

export interface NodeUsageSample {
  readonly nodeId: NodeId;
  readonly timestampMs: Instant;
  readonly cpuRatio: number;
  readonly memoryBytes: number;
  readonly memoryTotalBytes: number;
}

export interface UsageHistory {
  readonly tasks: readonly TaskUsageSample[];
  readonly nodes: readonly NodeUsageSample[];
}

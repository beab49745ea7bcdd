/** Requests for logs, and their lines. */
import type { Instant } from "../../../shared/clock.ts";
import type { NodeId, ServiceId, TaskId } from "../../../shared/ids.ts";

export interface LogSelector {
  /** Includes old tasks; with `follow` also future ones. */
  readonly serviceIds: readonly string[];
  readonly taskIds: readonly string[];
}

export interface ReadLogs extends LogSelector {
  readonly options: LogOptions;
}

export interface LogOptions {
  readonly stdout: boolean;
  readonly stderr: boolean;
  readonly follow: boolean;
  /** Last lines of each task; -1 for all. */
  readonly tail: number;
  readonly sinceMs: Instant;
  /** 0: no end. `tail` counts the lines before it. */
  readonly untilMs: Instant;
}

export interface LogLine {
  readonly taskId: TaskId;
  readonly nodeId: NodeId;
  readonly serviceId: ServiceId;
  readonly timestampMs: Instant;
  /** Below the millisecond. */
  readonly timestampNanos: number;
  readonly stream: "stdout" | "stderr";
  /** The log driver's `k=v` pairs, URL-encoded and separated by commas. */
  readonly attributes?: string;
  readonly data: Uint8Array;
}

export interface LogItem {
  readonly lines: readonly LogLine[];
  /** What could not be read, in Swarm's words. */
  readonly warning?: string;
}

/** Requests for logs, and their lines. */

import type { ReadLogsRequest } from "../../shared/domain/gen/objects.ts";
import type { OutputLine } from "../../shared/node/docker-frames.ts";
import type { NodeId, ServiceId, TaskId } from "../../shared/util/ids.ts";

export type ReadLogs = ReadLogsRequest;
export type LogSelector = Omit<ReadLogs, "options">;
export type LogOptions = ReadLogs["options"];

export interface LogLine extends OutputLine {
  readonly taskId: TaskId;
  readonly nodeId: NodeId;
  readonly serviceId: ServiceId;
  /** The log driver's `k=v` pairs, URL-encoded and separated by commas. */
  readonly attributes?: string;
}

export interface LogItem {
  readonly lines: readonly LogLine[];
  /** What could not be read, in Swarm's words. */
  readonly warning?: string;
}

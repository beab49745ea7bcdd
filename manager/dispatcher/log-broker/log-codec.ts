/** Encodes and decodes log requests and lines. */
import type { skep } from "../../../proto/messages.ts";
import {
  type Codec,
  flag,
  message,
  number,
  one,
  texts,
} from "../../../shared/domain/message-fields.ts";
import type { NodeId, ServiceId, TaskId } from "../../../shared/ids.ts";
import { plainLine } from "../../../shared/plain-text.ts";
import type { LogItem, LogLine, ReadLogs } from "./log-types.ts";

const MAX_ATTRIBUTES = 4_096;
const STDOUT = 1;
const STDERR = 2;

export const READ: Codec<ReadLogs, skep.v1.ReadLogsRequest.$Properties> = message({
  serviceIds: texts,
  taskIds: texts,
  options: one(
    message({
      stdout: flag,
      stderr: flag,
      follow: flag,
      tail: number,
      sinceMs: number,
      untilMs: number,
    }),
  ),
});

function encodeLine(line: LogLine): skep.v1.LogLine.$Properties {
  return { ...line, stream: line.stream === "stderr" ? STDERR : STDOUT };
}

export function decodeLine(wire: skep.v1.LogLine.$Properties): LogLine {
  return {
    taskId: (wire.taskId ?? "") as TaskId,
    nodeId: (wire.nodeId ?? "") as NodeId,
    serviceId: (wire.serviceId ?? "") as ServiceId,
    timestampMs: wire.timestampMs ?? 0,
    timestampNanos: wire.timestampNanos ?? 0,
    stream: wire.stream === STDERR ? "stderr" : "stdout",
    ...(wire.attributes && { attributes: plainLine(wire.attributes, MAX_ATTRIBUTES) }),
    data: wire.data ?? new Uint8Array(),
  };
}

export function encodeItem({ lines, warning }: LogItem): skep.v1.ReadLogsMessage.$Properties {
  return { lines: lines.map(encodeLine), ...(warning !== undefined && { warning }) };
}

export function decodeItem(wire: skep.v1.ReadLogsMessage.$Properties): LogItem {
  const lines = (wire.lines ?? []).map(decodeLine);
  return wire.warning ? { lines, warning: wire.warning } : { lines };
}

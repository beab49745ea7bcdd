/**
 * Validates all messages from agents: sanitizes text, limits numbers and lists, and refuses the
 * rest.
 */

import type { skep } from "../../proto/messages.ts";
import type { NodeUsageSample, TaskUsageSample } from "../../shared/domain/api/usage-report.ts";
import { parsePort, parseProtocol } from "../../shared/domain/network/values.ts";
import type { ContainerStatus, TaskStatus } from "../../shared/domain/objects.ts";
import {
  TASK_STATES,
  type TaskState,
  taskStateFromNumber,
} from "../../shared/domain/task-state.ts";
import {
  MAX_KEY_LENGTH,
  MAX_PART_ROWS,
  MAX_REPORT_BYTES,
  type WireRow,
} from "../../shared/domain/topic.ts";
import { parseAnonymousVolumes } from "../../shared/domain/volumes/image-volumes.ts";
import { refuse } from "../../shared/util/document.ts";
import type { TaskId } from "../../shared/util/ids.ts";
import { plainLine, plainText } from "../../shared/util/plain-text.ts";
import type { HealthRecord } from "../telemetry/telemetry-store.ts";
import { type ParsedDescription, parseDescription } from "./parse-description.ts";
import { parseReason } from "./parse-reason.ts";
import type { ReportedStatus } from "./statuses.ts";

/** The manager adds these. */
type Origin = "nodeId" | "timestampMs";
type TaskUsage = Omit<TaskUsageSample, Origin>;
type NodeUsage = Omit<NodeUsageSample, Origin>;
type HealthReport = Omit<HealthRecord, Origin>;

export interface NetworkAck {
  readonly version: number;
  /** The leaving tasks to which the node has open requests, and those whose requests have ended. */
  readonly held: readonly TaskId[];
  readonly released: readonly TaskId[];
}

export type AgentReport =
  | { readonly kind: "heartbeat"; readonly seq: number; readonly loopLagMs: number }
  | { readonly kind: "statuses"; readonly seq: number; readonly updates: readonly ReportedStatus[] }
  | { readonly kind: "usage"; readonly node: NodeUsage; readonly tasks: readonly TaskUsage[] }
  | { readonly kind: "health"; readonly events: readonly HealthReport[] }
  | ({ readonly kind: "description" } & ParsedDescription)
  | { readonly kind: "assignments-ack" }
  | ({ readonly kind: "network-ack" } & NetworkAck)
  | { readonly kind: "stopping"; readonly tasksRunOn: boolean }
  | { readonly kind: "reports"; readonly rows: readonly WireRow[]; readonly more: boolean }
  /** From a later version, or empty. */
  | { readonly kind: "unknown" };

/** As in agent/session/status-reporter.ts. */
const MAX_STATUSES = 1_000;
const MAX_SKIPPED = Object.keys(TASK_STATES).length;
const MAX_USAGES = 20_000;
const MAX_HOLDS = 20_000;
const MAX_HEALTH_EVENTS = 1_000;
/** A service may publish a whole range. statuses.ts keeps only the ports that it asks for. */
const MAX_PORTS = 65_535;
const MAX_VOLUMES = 1_000;
const MAX_MESSAGE = 512;
const MAX_CHECK_DETAIL = 100;
const MAX_ERROR = 2_048;
const MAX_HEALTH_OUTPUT = 4_096;
const MAX_CONTAINER_ID = 128;
/** Parsing takes as long as writing this much. */
const MESSAGE_BYTES = 500;
/** A change rewrites the node, and all nodes on its networks learn of it. */
const NODE_BYTES = 64 << 10;
/** All tasks of the node move at once. */
const ALL_TASKS_BYTES = 1 << 20;
const MAX_INT32 = 0x7fff_ffff;
const HEALTH = ["starting", "healthy", "unhealthy"];

export function parseMessage(wire: skep.v1.AgentMessage.$Properties): AgentReport {
  if (wire.heartbeat) {
    const { seq, loopLagMs } = wire.heartbeat;
    return { kind: "heartbeat", seq: amount(seq), loopLagMs: amount(loopLagMs) };
  }
  if (wire.statuses) {
    const updates = listOf("updates", wire.statuses.updates, MAX_STATUSES);
    return { kind: "statuses", seq: amount(wire.statuses.seq), updates: updates.map(parseUpdate) };
  }
  if (wire.usage) return parseUsage(wire.usage);
  if (wire.health) {
    const events = listOf("events", wire.health.events, MAX_HEALTH_EVENTS);
    return { kind: "health", events: events.flatMap(parseHealth) };
  }
  if (wire.description) {
    return { kind: "description", ...parseDescription(wire.description) };
  }
  if (wire.assignmentsAck) return { kind: "assignments-ack" };
  if (wire.networkAck) {
    const { version, heldTasks, releasedTasks } = wire.networkAck;
    const held = listOf("held_tasks", heldTasks, MAX_HOLDS) as readonly TaskId[];
    const released = listOf("released_tasks", releasedTasks, MAX_HOLDS) as readonly TaskId[];
    return { kind: "network-ack", version: amount(version), held, released };
  }
  if (wire.stopping) return { kind: "stopping", tasksRunOn: wire.stopping.tasksRunOn === true };
  if (wire.reports) {
    const rows = listOf("rows", wire.reports.rows, MAX_PART_ROWS).map(parseRow);
    return { kind: "reports", rows, more: wire.reports.more === true };
  }
  return { kind: "unknown" };
}

/** What a message costs the managers, in bytes written or sent. */
export function weightOf(report: AgentReport): number {
  switch (report.kind) {
    case "statuses":
      return report.updates.reduce(
        (sum, { status: { message, err = "", reason } }) =>
          sum + 200 + message.length + err.length + (reason ? JSON.stringify(reason).length : 0),
        MESSAGE_BYTES,
      );
    case "description":
      return NODE_BYTES + report.bytes;
    case "stopping":
      return report.tasksRunOn ? NODE_BYTES : ALL_TASKS_BYTES;
    case "usage":
      return MESSAGE_BYTES + 20 * report.tasks.length;
    case "health":
      return report.events.reduce((sum, { output }) => sum + 50 + output.length / 8, MESSAGE_BYTES);
    case "network-ack":
      return MESSAGE_BYTES + 20 * (report.held.length + report.released.length);
    case "reports":
      return report.rows.reduce((sum, { json }) => sum + 20 + json.length / 4, MESSAGE_BYTES);
    default:
      return MESSAGE_BYTES;
  }
}

function parseUpdate(wire: skep.v1.TaskStatusUpdate.$Properties): ReportedStatus {
  const { taskId, status } = wire;
  const state = parseState("status.state", status?.state);
  const err = plainLine(status?.err ?? "", MAX_ERROR);
  const reason = err === "" ? undefined : parseReason(status?.reasonJson);
  const ports = listOf("status.ports", status?.ports, MAX_PORTS).flatMap(parseReportedPort);
  const parsed: TaskStatus = {
    state,
    timestampMs: amount(status?.timestampMs),
    message: plainLine(status?.message ?? "", MAX_MESSAGE),
    ...(err !== "" && { err }),
    ...(reason && { reason }),
    ...(status?.container && { container: parseContainer(status.container) }),
    ...(ports.length > 0 && { ports }),
    ...(status?.withdrawn === true && { withdrawn: true }),
    ...(status?.check &&
      state === "running" && {
        check: {
          passes: status.check.passes === true,
          detail: plainLine(status.check.detail ?? "", MAX_CHECK_DETAIL),
          ...(status.check.isUnfit && !status.check.passes && { isUnfit: true }),
        },
      }),
  };
  const skipped = listOf("skipped", wire.skipped, MAX_SKIPPED).map((one) => ({
    state: parseState("skipped.state", one.state),
    timestampMs: amount(one.timestampMs),
  }));
  const volumes = listOf("status.volumes", status?.volumes, MAX_VOLUMES).map((one) => ({
    name: plainLine(one.name ?? "", MAX_MESSAGE),
    identity: plainLine(one.identity ?? "", MAX_CONTAINER_ID),
    isNew: one.isNew === true,
    ...(one.isBound === true && { isBound: true }),
  }));
  const written = parseAnonymousVolumes(Object.entries(wire.writtenVolumes ?? {}));
  const update = {
    taskId: (taskId ?? "") as TaskId,
    status: parsed,
    skipped,
    ...(Object.keys(written).length > 0 && { written }),
  };
  return volumes.length === 0 ? update : { ...update, volumes };
}

/** The row's topic parses its document. */
function parseRow(wire: skep.v1.TopicRow.$Properties): WireRow {
  const [key, json] = [wire.key ?? "", wire.json ?? new Uint8Array()];
  if (key.length > MAX_KEY_LENGTH) {
    refuse("rows.key", `${key.length} characters: expected at most ${MAX_KEY_LENGTH}`);
  }
  if (json.length > MAX_REPORT_BYTES) {
    refuse("rows.json", `${json.length} bytes: expected at most ${MAX_REPORT_BYTES}`);
  }
  return { topic: wire.topic ?? "", key, json };
}

function parseState(field: string, number: number | null | undefined): TaskState {
  return taskStateFromNumber(number ?? 0) ?? refuse(field, `${number}: expected a task state`);
}

function parseContainer(wire: skep.v1.ContainerStatus.$Properties): ContainerStatus {
  return {
    containerId: plainLine(wire.containerId ?? "", MAX_CONTAINER_ID),
    pid: Math.min(amount(wire.pid), MAX_INT32),
    exitCode: wire.exitCode ?? 0,
  };
}

function parseReportedPort(
  wire: skep.v1.PortConfig.$Properties,
): readonly NonNullable<TaskStatus["ports"]>[number][] {
  const protocol = parseProtocol(wire.protocol || "tcp");
  const [targetPort, publishedPort] = [parsePort(wire.targetPort), parsePort(wire.publishedPort)];
  if (protocol === undefined || targetPort === undefined || publishedPort === undefined) return [];
  return [{ name: "", protocol, targetPort, publishedPort, publishMode: "host" }];
}

function parseUsage(wire: skep.v1.UsageBatch.$Properties): AgentReport {
  return {
    kind: "usage",
    tasks: listOf("tasks", wire.tasks, MAX_USAGES).map((task) => ({
      taskId: (task.taskId ?? "") as TaskId,
      cpuSeconds: amount(task.cpuSeconds),
      cpuRatio: amount(task.cpuRatio),
      memoryBytes: amount(task.memoryBytes),
      memoryLimitBytes: amount(task.memoryLimitBytes),
      networkRxBytes: amount(task.networkRxBytes),
      networkTxBytes: amount(task.networkTxBytes),
      ioReadBytes: amount(task.ioReadBytes),
      ioWriteBytes: amount(task.ioWriteBytes),
      pids: amount(task.pids),
    })),
    node: {
      cpuRatio: amount(wire.nodeCpuRatio),
      memoryBytes: amount(wire.nodeMemoryBytes),
      memoryTotalBytes: amount(wire.nodeMemoryTotalBytes),
    },
  };
}

function parseHealth(wire: skep.v1.HealthEvent.$Properties): readonly HealthReport[] {
  const status = HEALTH.find((one) => one === wire.status);
  if (status === undefined) return [];
  const output = plainText(wire.output ?? "", MAX_HEALTH_OUTPUT);
  return [{ taskId: (wire.taskId ?? "") as TaskId, status, output, exitCode: wire.exitCode ?? 0 }];
}

function listOf<T>(
  field: string,
  list: readonly T[] | null | undefined,
  most: number,
): readonly T[] {
  const { length } = list ?? [];
  if (length > most) refuse(field, `${length} entries: expected at most ${most}`);
  return list ?? [];
}

/** Invalid values become 0. */
function amount(value: number | null | undefined): number {
  if (value === null || value === undefined || !(value > 0)) return 0;
  return Math.min(value, Number.MAX_SAFE_INTEGER);
}

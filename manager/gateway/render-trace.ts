/** Renders a task's way to RUNNING as spans. */
import { createHash } from "node:crypto";
import {
  type Attribute,
  HOPS,
  SPAN_STATUS,
  type Span,
  type TraceReport,
} from "../../shared/domain/api/trace-report.ts";
import type { Node, Task } from "../../shared/domain/objects.ts";
import { compareTaskStates, isTerminal } from "../../shared/domain/task-state.ts";
import { milestonesOf } from "../../shared/domain/tasks/milestones.ts";
import { taskName } from "../../shared/domain/tasks/task-name.ts";
import type { Instant } from "../../shared/util/clock.ts";
import { ClusterError } from "../../shared/util/errors.ts";

const OK = { code: SPAN_STATUS.ok };

/**
 * A task that has not run ends with the hop in which it waits, or in which it ended.
 * @throws FAILED_PRECONDITION if its times were not recorded
 */
export function renderTrace(task: Task, node: Node | undefined, now: Instant): TraceReport {
  const { id, status, meta } = task;
  const reached = milestonesOf(task).map((ms) => meta.createdMs + ms);
  if (reached.length < 2 && compareTaskStates(status.state, "assigned") > 0) {
    const why = "it ended before a node took it, or an earlier version of Skep started it";
    throw new ClusterError("FAILED_PRECONDITION", `task ${taskName(task)} has no trace: ${why}`);
  }
  const hops = Object.keys(HOPS).slice(0, reached.length + 1);
  const hasRun = reached.length >= hops.length;
  const hasEnded = isTerminal(status.state);
  const lastMs = reached.at(-1) ?? meta.createdMs;
  const endMs = hasRun ? lastMs : Math.max(lastMs, hasEnded ? status.timestampMs : now);
  const unfinished = {
    code: hasEnded ? SPAN_STATUS.error : SPAN_STATUS.unset,
    message: status.err || status.message,
  };
  const span = (name: string, fromMs: Instant, toMs: Instant | undefined): Span => ({
    traceId: hexOf(id, 32),
    spanId: hexOf(`${id}/${name}`, 16),
    name,
    startTimeUnixNano: nanosOf(fromMs),
    endTimeUnixNano: nanosOf(toMs ?? endMs),
    status: toMs === undefined ? unfinished : OK,
  });
  const whole = span("task", meta.createdMs, hasRun ? endMs : undefined);
  const parts = hops.map((name, at) => ({
    ...span(name, reached[at - 1] ?? meta.createdMs, reached[at]),
    parentSpanId: whole.spanId,
  }));
  const resource = { attributes: attributesOf(task, node) };
  return {
    resourceSpans: [
      { resource, scopeSpans: [{ scope: { name: "skep" }, spans: [whole, ...parts] }] },
    ],
  };
}

/** By OpenTelemetry's semantic conventions. */
function attributesOf(task: Task, node: Node | undefined): readonly Attribute[] {
  return Object.entries({
    "service.name": task.serviceName,
    "service.instance.id": task.id,
    "container.name": taskName(task),
    "container.id": task.status.container?.containerId,
    "host.id": task.nodeId,
    "host.name": node?.description?.hostname,
  }).flatMap(([key, stringValue]) => (stringValue ? { key, value: { stringValue } } : []));
}

/** Equal on every manager, so that a trace that is exported twice is one trace. */
function hexOf(text: string, digits: number): string {
  return createHash("sha256").update(text).digest("hex").slice(0, digits);
}

const nanosOf = (ms: Instant): string => String(BigInt(Math.round(ms)) * 1_000_000n);

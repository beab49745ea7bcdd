/**
 * Tracks which nodes still owe lines to one reader. Lines of one node stay in order; nodes mix, as
 * in Swarm.
 */

import type { Task } from "../../../../shared/domain/objects.ts";
import { isKind } from "../../../../shared/domain/task-reasons/reason.ts";
import { reasonOf } from "../../../../shared/domain/task-reasons/reason-of.ts";
import { compareTaskStates } from "../../../../shared/domain/task-state.ts";
import type { Instant } from "../../../../shared/util/clock.ts";
import type { NodeId, ServiceId, TaskId } from "../../../../shared/util/ids.ts";
import type { LogLine, ReadLogs } from "../../../api/log-types.ts";
import type { ReadTx } from "../../../store/types.ts";

/** Sorted by id. */
export function tasksToRead(tx: ReadTx, request: ReadLogs): readonly Task[] {
  const tasks = new Map<TaskId, Task>();
  for (const id of request.serviceIds) {
    for (const task of tx.by("task", "service", id)) tasks.set(task.id, task);
  }
  for (const id of request.taskIds) {
    const task = tx.get("task", id as TaskId);
    if (task !== undefined) tasks.set(task.id, task);
  }
  return [...tasks.values()]
    .filter((task) => hasLog(task, request))
    .sort((a, b) => (a.id < b.id ? -1 : 1));
}

export function asksFor(request: ReadLogs, task: Task): boolean {
  const named = request.serviceIds.includes(task.serviceId) || request.taskIds.includes(task.id);
  return named && hasLog(task, request);
}

/**
 * A rejected task never started. A starting one may wait for its health for minutes, but a follower
 * gets it only once its container surely runs: the engine ends the log of a created one at once.
 */
function hasLog(task: Task, { options }: ReadLogs): boolean {
  const { state } = task.status;
  if (state === "starting")
    return !options.follow || isKind(reasonOf(task.status), "not-healthy-yet", "not-listening");
  return task.nodeId !== "" && compareTaskStates(state, "running") >= 0 && state !== "rejected";
}

interface TaskReading {
  readonly serviceId: ServiceId;
  last: LogLine | undefined;
  /** After a reconnect, drops lines up to this one. */
  resumeAfter: LogLine | undefined;
}

interface NodeReading {
  readonly tasks: Map<TaskId, TaskReading>;
  phase: "asked" | "done";
}

export class Reading {
  readonly #follow: boolean;
  readonly #nodes = new Map<NodeId, NodeReading>();
  readonly #known = new Set<TaskId>();
  readonly #problems: string[] = [];

  constructor(follow: boolean) {
    this.#follow = follow;
  }

  asks(nodeId: NodeId): boolean {
    return this.#nodes.has(nodeId);
  }

  get nodes(): readonly NodeId[] {
    return [...this.#nodes.keys()].sort();
  }

  get owing(): readonly NodeId[] {
    if (this.#follow) return [];
    return this.nodes.filter((nodeId) => this.#nodes.get(nodeId)?.phase === "asked");
  }

  /** Returns the new tasks by node. */
  add(tasks: readonly Task[]): ReadonlyMap<NodeId, readonly TaskId[]> {
    const asks = new Map<NodeId, TaskId[]>();
    for (const { id, nodeId, serviceId } of tasks) {
      if (this.#known.has(id)) continue;
      this.#known.add(id);
      const node = this.#nodes.get(nodeId) ?? { tasks: new Map(), phase: "asked" };
      node.tasks.set(id, { serviceId, last: undefined, resumeAfter: undefined });
      node.phase = "asked";
      this.#nodes.set(nodeId, node);
      asks.set(nodeId, [...(asks.get(nodeId) ?? []), id]);
    }
    return asks;
  }

  /** Undefined when nothing of the node is read. */
  resume(nodeId: NodeId): { taskIds: readonly TaskId[]; sinceMs: Instant | undefined } | undefined {
    const node = this.#nodes.get(nodeId);
    if (node === undefined) return undefined;
    let sinceMs: Instant | undefined = Number.POSITIVE_INFINITY;
    for (const task of node.tasks.values()) {
      task.resumeAfter = task.last;
      const from = task.last?.timestampMs;
      sinceMs = from === undefined || sinceMs === undefined ? undefined : Math.min(sinceMs, from);
    }
    return { taskIds: [...node.tasks.keys()], sinceMs };
  }

  /** Drops duplicates, and lines of other tasks. */
  take(nodeId: NodeId, lines: readonly LogLine[]): readonly LogLine[] {
    const node = this.#nodes.get(nodeId);
    if (node === undefined) return [];
    const taken: LogLine[] = [];
    for (const line of lines) {
      const task = node.tasks.get(line.taskId);
      if (task === undefined || !isAfter(line, task.resumeAfter)) continue;
      task.last = line;
      taken.push({ ...line, nodeId, serviceId: task.serviceId });
    }
    return taken;
  }

  done(nodeId: NodeId, error: string): void {
    const node = this.#nodes.get(nodeId);
    if (node === undefined) return;
    node.phase = "done";
    if (error !== "") this.#problems.push(`node ${nodeId}: ${error}`);
  }

  /** A follower waits for the node to come back. */
  lost(nodeId: NodeId): void {
    const node = this.#nodes.get(nodeId);
    if (node === undefined || node.phase === "done") return;
    if (!this.#follow) node.phase = "done";
    this.#problems.push(`node ${nodeId} is not available`);
  }

  get finished(): boolean {
    return !this.#follow && [...this.#nodes.values()].every((node) => node.phase === "done");
  }

  /** In Swarm's words. */
  warning(): string | undefined {
    const problems = this.#problems.splice(0);
    if (problems.length === 0) return undefined;
    return (
      "warning: incomplete log stream. some logs could not be retrieved for the following " +
      `reasons: ${problems.join(", ")}`
    );
  }
}

function isAfter(line: LogLine, mark: LogLine | undefined): boolean {
  if (mark === undefined || line.timestampMs > mark.timestampMs) return true;
  return line.timestampMs === mark.timestampMs && line.timestampNanos > mark.timestampNanos;
}

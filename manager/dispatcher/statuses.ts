/** Batches reported task statuses, and decides which ones apply. */

import { copyTask } from "../../shared/domain/gen/objects.ts";
import { checkOf } from "../../shared/domain/labels/check-labels.ts";
import type { FoundVolume, Port, Task, TaskStatus } from "../../shared/domain/objects.ts";
import { compareTaskStates, isTerminal } from "../../shared/domain/task-state.ts";
import { milestonesAfter, type StateTime } from "../../shared/domain/tasks/milestones.ts";
import { isSameStatus } from "../../shared/domain/tasks/same-status.ts";
import type { VolumesByPath } from "../../shared/domain/volumes/image-volumes.ts";
import type { Instant } from "../../shared/util/clock.ts";
import { type NodeId, specRevisionId, type TaskId } from "../../shared/util/ids.ts";
import { keepWritten } from "../image-volumes/written.ts";
import { CHANGES_A_WRITE, type WriteTx } from "../store/types.ts";
import { noteUnmarked } from "../volumes/owner.ts";
import { noteVolumes } from "../volumes/reports.ts";

export interface ReportedStatus {
  readonly taskId: TaskId;
  readonly status: TaskStatus;
  /** Earlier states that the agent did not report by themselves. */
  readonly skipped?: readonly StateTime[];
  readonly volumes?: readonly FoundVolume[];
  /** The anonymous volumes that hold data. */
  readonly written?: VolumesByPath;
}

export interface StatusBatch {
  readonly nodeId: NodeId;
  readonly session: string;
  readonly seq: number;
  readonly updates: readonly ReportedStatus[];
}

export class StatusQueue {
  #batches: StatusBatch[] = [];

  get size(): number {
    return this.#batches.length;
  }

  add(batch: StatusBatch): void {
    this.#batches.push(batch);
  }

  /** Takes whole batches, about CHANGES_A_WRITE statuses. */
  take(): readonly StatusBatch[] {
    let updates = 0;
    let count = 0;
    while (count < this.#batches.length && updates < CHANGES_A_WRITE) {
      updates += this.#batches[count]?.updates.length ?? 0;
      count++;
    }
    const taken = this.#batches.slice(0, count);
    this.#batches = this.#batches.slice(count);
    return taken;
  }

  /** Takes all batches of these nodes, out of turn. */
  takeOf(nodes: ReadonlySet<NodeId>): readonly StatusBatch[] {
    if (nodes.size === 0) return [];
    const taken = this.#batches.filter(({ nodeId }) => nodes.has(nodeId));
    if (taken.length > 0) this.#batches = this.#batches.filter(({ nodeId }) => !nodes.has(nodeId));
    return taken;
  }

  putBack(batches: readonly StatusBatch[]): void {
    this.#batches = [...batches, ...this.#batches];
  }
}

export function applyStatuses(
  tx: WriteTx,
  { nodeId, updates }: Pick<StatusBatch, "nodeId" | "updates">,
  now: Instant,
): void {
  for (const update of updates) {
    const task = tx.get("task", update.taskId);
    if (task === undefined || task.nodeId !== nodeId) continue;
    applyStatus(tx, task, update, now);
    // The entry that ends a task also gives its volumes to the next one.
    if (update.written && !isTerminal(task.status.state)) keepWritten(tx, task.id, update.written);
  }
}

function applyStatus(tx: WriteTx, task: Task, update: ReportedStatus, now: Instant): void {
  const { status: reported, skipped = [], volumes } = update;
  // Managers that were restored from a backup may not know that they have given the task up.
  const hasEnded = reported.state === "orphaned" && !isTerminal(task.status.state);
  const status: TaskStatus = hasEnded ? { ...reported, state: "shutdown" } : reported;
  if (!counts(task.status, status)) return;
  // Only a task with a traffic check has a result.
  const revision = status.check && specRevisionId(task.serviceId, task.specVersion);
  if (revision && !checkOf(tx.get("specRevision", revision)?.spec)) return;
  const after = copyTask(task);
  after.status = ownStatus(task, status, now);
  const milestones = milestonesAfter(task, [...skipped, status], now);
  if (milestones.length > 0) after.milestonesMs = milestones;
  if (status.check?.passes) after.hasPassed = true;
  tx.update("task", after);
  if (task.volumes !== undefined) noteVolumes(tx, task, after, volumes);
  noteUnmarked(tx, after);
}

/** Caps the time at `now`, and drops ports that the service did not ask for. */
function ownStatus(task: Task, status: TaskStatus, now: Instant): TaskStatus {
  const { ports, timestampMs } = status;
  if (ports === undefined && timestampMs <= now) return status;
  const { ports: _, ...rest } = status;
  const own = ownPorts(task, ports ?? []);
  return {
    ...rest,
    timestampMs: Math.min(timestampMs, now),
    ...(own.length > 0 && { ports: own }),
  };
}

function ownPorts({ endpointPorts, networks }: Task, ports: readonly Port[]): readonly Port[] {
  // A host process that publishes nothing has one port, for lookups by name.
  if (endpointPorts.length === 0) {
    return networks.length > 0
      ? ports.filter(({ protocol }) => protocol === "tcp").slice(0, 1)
      : [];
  }
  const keyOf = (port: Port, published: number): string =>
    `${published}:${port.targetPort}/${port.protocol}`;
  // 0: the node chooses the port.
  const asked = new Set(
    endpointPorts.map((port) => keyOf(port, port.publishMode === "host" ? port.publishedPort : 0)),
  );
  const own = ports.filter((port) =>
    [0, port.publishedPort].some((n) => asked.has(keyOf(port, n))),
  );
  // An engine may choose one port for IPv4 and another for IPv6.
  return own.slice(0, 2 * endpointPorts.length);
}

/** Only forward, and no earlier than ACCEPTED. */
function counts(current: TaskStatus, reported: TaskStatus): boolean {
  if (compareTaskStates(reported.state, "accepted") < 0) return false;
  if (compareTaskStates(reported.state, "rejected") > 0) return false;
  const step = compareTaskStates(reported.state, current.state);
  if (step !== 0) return step > 0;
  return reported.timestampMs >= current.timestampMs && !isSameStatus(reported, current);
}

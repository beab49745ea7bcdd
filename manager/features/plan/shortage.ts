/** Foresees what would not fit into memory after the loss of a node, by asking the placer. */

import { marginOf } from "../../../shared/domain/memory/margin.ts";
import type { Node, Task } from "../../../shared/domain/objects.ts";
import { lacksMemory } from "../../../shared/domain/task-reasons/reason.ts";
import { isOnNode, isWanted } from "../../../shared/domain/task-state.ts";
import { predecessorIdOf } from "../../../shared/domain/tasks/successor.ts";
import type { Instant } from "../../../shared/util/clock.ts";
import type { NodeId, ServiceId, TaskId } from "../../../shared/util/ids.ts";
import { tally } from "../../../shared/util/tally.ts";
import { failoverMsOf } from "../../orchestrator/failover.ts";
import { rejectionOf } from "../../scheduler/filters.ts";
import { Placer } from "../../scheduler/placer.ts";
import type { SchedulerNode } from "../../scheduler/scheduler-node.ts";
import { SchedulerView } from "../../scheduler/scheduler-view.ts";
import type { ReadTx } from "../../store/types.ts";
import { isScheduled } from "../cron/labels.ts";
import { dataOf, silenced, whyUnreplaced } from "./stakes.ts";

export interface Shortage {
  /** The lost node. */
  readonly nodeId: NodeId;
  /** One for each replica that would wait. */
  readonly waiting: readonly { readonly serviceId: ServiceId; readonly bytes: number }[];
  /** The nodes that would get tasks beyond their room, because those tasks never wait. */
  readonly overfull: readonly Overfull[];
}

interface Overfull {
  readonly nodeId: NodeId;
  readonly bytes: number;
  /** True if the node's margin would not hold the excess, so that the kernel may have to kill. */
  readonly runsOut: boolean;
}

export function missingBytesOf({ waiting, overfull }: Shortage): number {
  return [...waiting, ...overfull].reduce((sum, { bytes }) => sum + bytes, 0);
}

/** Returns one for each of the nodes whose loss would not fit. */
export function shortagesIn(
  tx: ReadTx,
  now: Instant,
  nodes: Iterable<Node> = tx.all("node"),
): readonly Shortage[] {
  const [measured] = tx.all("nodeMemory");
  if (measured === undefined) return [];
  const view = SchedulerView.of(tx, now);
  // A task that waits today finds no room with one node less either.
  for (const id of [...view.pending].flatMap(({ tasks }) => [...tasks.keys()])) view.removeTask(id);
  const placer = new Placer(view);
  return [...nodes]
    .filter(({ status }) => status.state !== "down")
    .map((node) => lose({ tx, view, placer, now }, node))
    .filter((shortage) => missingBytesOf(shortage) > 0);
}

interface Rehearsal {
  readonly tx: ReadTx;
  readonly view: SchedulerView;
  readonly placer: Placer;
  readonly now: Instant;
}

/** Leaves the view as it was. */
function lose(rehearsal: Rehearsal, node: Node): Shortage {
  const { tx, view, placer, now } = rehearsal;
  const down = silenced(node, now);
  const standIns = standInsFor(rehearsal, down);
  // Each replacement, and the room that is kept for it, fills at most one other machine.
  if (standIns.every((task) => fitsOnMore(rehearsal, task, 2 * standIns.length)))
    return { nodeId: node.id, waiting: [], overfull: [] };
  view.apply({ table: "node", kind: "update", before: node, after: down }, now);
  placer.beginPass();
  const waiting: Shortage["waiting"][number][] = [];
  const added = new Map<SchedulerNode, number>();
  for (const task of standIns) {
    view.putTask(task, now);
    const [group] = view.pending;
    const [placement] = group ? placer.place(group, 1, now).placements : [];
    const target = placement && view.node(placement.node.id);
    const { bytes } = view.memory.sizeOf(task);
    if (placement !== undefined && target !== undefined) {
      view.putTask({ ...placement.after, status: { ...task.status, state: "running" } }, now);
      tally(added, target, bytes);
      continue;
    }
    if (group && lacksMemory(placer.whyNot(group)?.reason))
      waiting.push({ serviceId: task.serviceId, bytes });
    view.removeTask(task.id);
  }
  const overfull = [...added].flatMap(([target, bytes]) => {
    const [nodeId, excess] = [target.node.id, -view.memory.roomOn(target)];
    const runsOut = excess > marginOf(tx.get("nodeMemory", nodeId)?.totalBytes ?? 0);
    return excess > 0 ? { nodeId, bytes: Math.min(bytes, excess), runsOut } : [];
  });
  for (const { id } of standIns) view.removeTask(id);
  view.apply({ table: "node", kind: "update", before: down, after: node }, now);
  return { nodeId: node.id, waiting, overfull };
}

/** True if more than `count` machines would take the task. It spares large clusters the placer. */
function fitsOnMore({ tx, view }: Rehearsal, task: Task, count: number): boolean {
  const requirements = view.requirementsOf(task);
  if (requirements === undefined || view.volumes.follows(task.serviceId)) return false;
  const { startBytes } = view.memory.sizeOf(task);
  const machines = new Set<string>();
  for (const one of view.rankedNodes) {
    if (one.isSick || view.memory.roomOn(one) < startBytes) continue;
    const ours = view.tasksOn(task.serviceId, one.slot);
    if (rejectionOf(requirements.class, one, ours, requirements.maxReplicas)) continue;
    machines.add(tx.get("nodeMemory", one.node.id)?.machine ?? one.node.id);
    if (machines.size > count) return true;
  }
  return false;
}

/** Returns the replacements of the node's tasks, in the order in which they would be created. */
function standInsFor({ tx, view, now }: Rehearsal, down: Node): readonly Task[] {
  const due = tx.by("task", "node", down.id).flatMap((task) => {
    const service = tx.get("service", task.serviceId);
    if (!service || !isWanted(task) || !isOnNode(task) || predecessorIdOf(task)) return [];
    if (whyUnreplaced(service) || isScheduled(service.spec)) return [];
    if (dataOf(view.volumes, task).some(({ waits }) => waits)) return [];
    return { task, waitMs: failoverMsOf(service.spec, down) };
  });
  const inTurn = [...Map.groupBy(due, ({ task }) => task.serviceId).values()].flat();
  const status = { state: "pending", timestampMs: now, message: "" } as const;
  return inTurn
    .sort((a, b) => a.waitMs - b.waitMs)
    .map(({ task: { replaces: _, ...task } }) => ({
      ...task,
      id: `${task.id}+` as TaskId,
      nodeId: "" as NodeId,
      status,
    }));
}

/**
 * Finds room for a start-first task that only its slot's old task keeps from a node: by a host-mode
 * port, a reservation or the limit of replicas. It would wait for ever otherwise. A task that would
 * overfill a node's memory takes the old one's place too (memory-choice.ts).
 *
 * The task goes to that node and is only prepared there. The orchestrator stops the old task once
 * it is, and then starts it (../orchestrator/slot-successor.ts).
 */

import type { Task } from "../../shared/domain/objects.ts";
import { isWanted } from "../../shared/domain/task-state.ts";
import { cached } from "../../shared/util/cached.ts";
import { needsOf } from "../volumes/claim.ts";
import { isAt } from "../volumes/home.ts";
import { holdReason } from "../volumes/moving.ts";
import { rejectionOf } from "./filters.ts";
import type { TaskRecord } from "./records.ts";
import type { Requirements } from "./requirements.ts";
import type { SchedulerNode } from "./scheduler-node.ts";
import type { SchedulerView } from "./scheduler-view.ts";
import { bondsOf, writerReason } from "./volume-choice.ts";

export interface Vacancy {
  readonly old: Task;
  /** A copy of the old task's node without that task. */
  readonly node: SchedulerNode;
}

const slotOf = ({ serviceId, slot, nodeId }: Task): string => `${serviceId} ${slot || nodeId}`;

/** Reads all tasks, so the placer makes one only when it needs it, and keeps it for a pass. */
export class Vacancies {
  readonly #view: SchedulerView;
  readonly #bySlot = new Map<string, TaskRecord[]>();
  readonly #stopping = new Map<SchedulerNode, TaskRecord[]>();

  constructor(view: SchedulerView) {
    this.#view = view;
    for (const record of view.holdings()) {
      const { task, node } = record;
      if (node === undefined) continue;
      if (!isWanted(task)) cached(this.#stopping, node, () => []).push(record);
      else if (view.startsFirst(task.serviceId)) {
        cached(this.#bySlot, slotOf(task), () => []).push(record);
      }
    }
  }

  /** For a task that no node takes now. */
  find(task: Task, requirements: Requirements): Vacancy | undefined {
    const [record, ...others] = this.#bySlot.get(slotOf(task)) ?? [];
    if (record?.node === undefined || others.length > 0) return undefined;
    if (record.task.specVersion === task.specVersion) return undefined;
    const node = this.#without(record.node, [record], task, requirements);
    if (node === undefined) return undefined;
    // Start-first is kept where a task that stops anyway leaves room.
    for (const [other, stopping] of this.#stopping) {
      const takes = (leaving: readonly TaskRecord[]): boolean =>
        this.#without(other, leaving, task, requirements) !== undefined;
      if (takes(stopping) && !takes([])) return undefined;
    }
    return { old: record.task, node };
  }

  /** Undefined if the node would still refuse the task. */
  #without(
    node: SchedulerNode,
    leaving: readonly TaskRecord[],
    task: Task,
    requirements: Requirements,
  ): SchedulerNode | undefined {
    if (task.nodeId !== "" && task.nodeId !== node.node.id) return undefined;
    const copy = node.copy();
    let ours = this.#view.tasksOn(task.serviceId, node.slot);
    for (const record of leaving) {
      const room = record.requirements?.class.room;
      if (room !== undefined) copy.reserve(-room.nanoCpus, -room.memoryBytes);
      copy.releaseGeneric(record.task.id);
      copy.freeHostPorts(record.hostPorts);
      if (record.counted) ours--;
    }
    const rejection = rejectionOf(requirements.class, copy, ours, requirements.maxReplicas);
    return rejection === undefined && this.#hasData(node, task, requirements) ? copy : undefined;
  }

  #hasData({ node }: SchedulerNode, task: Task, requirements: Requirements): boolean {
    const view = this.#view;
    if (holdReason(view.volumes, task, node.id) !== undefined) return false;
    const needs = needsOf(view.volumes, task);
    if (writerReason({ view, task, requirements, needs }) !== undefined) return false;
    const { homes, waits } = bondsOf({ view, task, requirements, needs });
    return !waits || homes.every((home) => isAt(home, node.id, view.volumes.nodeOf));
  }
}

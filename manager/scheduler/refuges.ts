/** Says whether a task that waits on a sick node would get a well one if it were placed again. */

import type { Task } from "../../shared/domain/objects.ts";
import { cached } from "../../shared/util/cached.ts";
import { needsOf } from "../volumes/claim.ts";
import { rejectionOf } from "./filters.ts";
import type { Requirements } from "./requirements.ts";
import type { SchedulerNode } from "./scheduler-node.ts";
import type { SchedulerView } from "./scheduler-view.ts";
import { isTiedToData } from "./volume-choice.ts";

interface Guest {
  readonly task: Task;
  readonly requirements: Requirements;
}

/**
 * Counts the room that its earlier answers have promised, so make a new one for each write.
 *
 * INVARIANT: a yes means that the placer chooses a well node, or the task would move for ever.
 */
export class Refuges {
  readonly #view: SchedulerView;
  readonly #well: readonly SchedulerNode[];
  readonly #guests = new Map<SchedulerNode, Guest[]>();

  constructor(view: SchedulerView) {
    this.#view = view;
    this.#well = view.rankedNodes.filter(({ ready, isSick }) => ready && !isSick);
  }

  admit(task: Task): boolean {
    const view = this.#view;
    const requirements = view.requirementsOf(task);
    if (requirements === undefined || this.#well.length === 0) return false;
    const input = { view, task, requirements, needs: needsOf(view.volumes, task) };
    if (view.volumes.follows(task.serviceId) && isTiedToData(input)) return false;
    const guest = { task, requirements };
    const node = view.withoutPredecessor(task, () =>
      this.#well.find((one) => this.#takes(one, guest)),
    );
    if (node !== undefined) cached(this.#guests, node, () => []).push(guest);
    return node !== undefined;
  }

  #takes(node: SchedulerNode, { task, requirements }: Guest): boolean {
    const guests = this.#guests.get(node) ?? [];
    const copy = guests.length === 0 ? node : node.copy();
    let ours = this.#view.tasksOn(task.serviceId, node.slot);
    const { memory } = this.#view;
    let missingBytes = memory.sizeOf(task).startBytes - memory.roomOn(node);
    for (const guest of guests) {
      missingBytes += memory.sizeOf(guest.task).startBytes;
      copy.take(guest.task.id, guest.requirements.class.room);
      if (guest.task.serviceId === task.serviceId) ours++;
    }
    if (missingBytes > 0 && memory.sizeOf(task).isMeasured && memory.isExtra(task)) return false;
    return rejectionOf(requirements.class, copy, ours, requirements.maxReplicas) === undefined;
  }
}

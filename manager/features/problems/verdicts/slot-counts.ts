/** Counts a replicated service's replicas, and after a change only the slots that it concerns. */

import type { Service, Task } from "../../../../shared/domain/objects.ts";
import type { ServiceFacts } from "../../../../shared/domain/verdict/facts.ts";
import {
  countSlot,
  type NodeOf,
  type Replicas,
  type SlotCount,
  sumSlots,
} from "../../../../shared/domain/verdict/replicas.ts";
import type { ReadTx } from "../../../store/types.ts";
import { taskFacts } from "./stored-facts.ts";

/** INVARIANT: the service and the states of the nodes are as they were at the first count. */
export class SlotCounts {
  readonly #service: Service;
  readonly #tasks = new Map<number, readonly Task[]>();
  readonly #changed = new Set<number>();
  /** Leaves out the slots that are ready and have nothing else to tell, which most are. */
  readonly #notable = new Map<number, SlotCount>();

  constructor(tx: ReadTx, service: Service) {
    this.#service = service;
    for (const task of tx.by("task", "service", service.id)) this.put(task, false);
  }

  put(task: Task, isGone: boolean): void {
    const { id, slot } = task;
    const others = (this.#tasks.get(slot) ?? []).filter((one) => one.id !== id);
    // `concat` makes an array without room to grow.
    const tasks = others.concat(isGone || !counts(this.#service, task) ? [] : task);
    if (tasks.length > 0) this.#tasks.set(slot, tasks);
    else this.#tasks.delete(slot);
    this.#changed.add(slot);
  }

  replicas(service: ServiceFacts, nodeOf: NodeOf): Replicas {
    for (const slot of this.#changed) {
      const tasks = this.#tasks.get(slot)?.map(taskFacts);
      const count =
        tasks && countSlot(service, String(slot), tasks, nodeOf, service.serve === "all");
      const isPlain = count?.isReady && !count.incoming;
      if (count === undefined || isPlain) this.#notable.delete(slot);
      else this.#notable.set(slot, count);
    }
    this.#changed.clear();
    return sumSlots(service, this.#notable.values(), this.#tasks.size - this.#notable.size);
  }
}

/** The earlier run of a job says nothing of the present one. */
export function counts({ jobIteration, schedule }: Service, task: Task): boolean {
  return task.jobIteration === jobIteration || schedule !== undefined;
}

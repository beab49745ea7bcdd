/**
 * A FIFO queue without duplicates. An array and a flag per item are faster than a Set for 100,000
 * groups.
 */
import { smallest } from "../store/smallest.ts";
import { CHANGES_A_WRITE } from "../store/types.ts";

export interface Queued {
  /** Set by the queue only. */
  queued: boolean;
  readonly tasks: { readonly size: number };
}

export class GroupQueue<T extends Queued> {
  #items: T[] = [];
  #next = 0;

  /** May be true when only empty groups are left. */
  get hasMore(): boolean {
    return this.#next < this.#items.length;
  }

  add(group: T): void {
    if (group.queued) return;
    group.queued = true;
    this.#items.push(group);
  }

  /** Takes the smallest groups out of turn. Takes none from a long queue, which is the backlog. */
  takeSmall(): readonly T[] {
    if (this.#items.length - this.#next > CHANGES_A_WRITE) return [];
    const waiting = this.#items.slice(this.#next);
    const small = smallest(waiting, ({ tasks }) => tasks.size);
    this.#items = waiting.filter((group) => !small.includes(group));
    this.#next = 0;
    for (const group of small) group.queued = false;
    return small.filter(({ tasks }) => tasks.size > 0);
  }

  /** Skips empty groups. */
  take(): T | undefined {
    while (this.#next < this.#items.length) {
      const group = this.#items[this.#next++] as T;
      group.queued = false;
      if (group.tasks.size > 0) return group;
    }
    this.#items = [];
    this.#next = 0;
    return undefined;
  }
}

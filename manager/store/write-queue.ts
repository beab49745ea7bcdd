/**
 * Chooses the closures of the next entry. A small service needs three or more writes in a row,
 * and each would wait for an entry full of a large service's changes. So after a large entry, the
 * closures that overtake get entries of their own, which are quick to write and to apply.
 */
import { CHANGES_A_WRITE, SMALL_WRITE } from "./types.ts";

/** In a row. A stream of small writes must not starve a backlog. */
export const MAX_OVERTAKES = 4;

export interface Turn<Job> {
  /** In the order of their arrival. */
  readonly jobs: readonly Job[];
  /** No further job begins once the entry has so many actions. */
  readonly maxActions: number;
}

export class WriteQueue<Job extends { readonly overtakes: boolean }> {
  #jobs: Job[] = [];
  #hasBacklog = false;
  #overtakes = 0;

  get isEmpty(): boolean {
    return this.#jobs.length === 0;
  }

  /** True if large entries are being written, and no job waits to overtake the next. */
  get isBacklogNext(): boolean {
    return this.#hasBacklog && !this.#jobs.some((job) => job.overtakes);
  }

  add(job: Job): void {
    this.#jobs.push(job);
  }

  take(): Turn<Job> {
    const all = this.#jobs;
    const mayOvertake = this.#hasBacklog && this.#overtakes < MAX_OVERTAKES;
    const first = mayOvertake ? all.filter((job) => job.overtakes) : [];
    if (first.length > 0 && first.length < all.length) {
      this.#jobs = all.filter((job) => !job.overtakes);
      this.#overtakes++;
      return { jobs: first, maxActions: Number.POSITIVE_INFINITY };
    }
    // Several duties have waited. Together they would make a long entry, and a long pause.
    const wereHeld = this.#overtakes > 0 && this.#overtakes < MAX_OVERTAKES;
    this.#jobs = [];
    this.#overtakes = 0;
    return { jobs: all, maxActions: wereHeld ? CHANGES_A_WRITE : Number.POSITIVE_INFINITY };
  }

  /** The first `count` jobs of the turn have made an entry of so many actions. The others wait. */
  wrote({ jobs }: Turn<Job>, count: number, actions: number): void {
    if (jobs.slice(0, count).some((job) => !job.overtakes)) {
      this.#hasBacklog = actions > SMALL_WRITE;
    }
    if (count < jobs.length) this.#jobs = [...jobs.slice(count), ...this.#jobs];
  }
}

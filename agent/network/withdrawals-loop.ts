/**
 * Waits until the managers report that no node sends new connections to a task, or until a timeout.
 */

import { duringAll } from "../../shared/node/abort-with.ts";
import { sleep } from "../../shared/node/sleep.ts";
import type { Clock } from "../../shared/util/clock.ts";
import type { TaskId } from "../../shared/util/ids.ts";

/** Longer than the managers wait for the slowest agent. */
const BOUND_MS = 25_000;
/** Longer than the managers wait for an edge's open requests. */
const SITE_BOUND_MS = 35_000;

export class Withdrawals {
  readonly #clock: Clock;
  /** Aborted when the managers report the task, which may be before anyone waits. */
  readonly #tasks = new Map<TaskId, AbortController>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  drained(taskIds: readonly TaskId[]): void {
    for (const id of taskIds) this.#of(id).abort();
  }

  async wait(taskId: TaskId, signal: AbortSignal, isSite = false): Promise<void> {
    const boundMs = isSite ? SITE_BOUND_MS : BOUND_MS;
    await duringAll([signal, this.#of(taskId).signal], (both) => sleep(this.#clock, boundMs, both));
  }

  release(taskId: TaskId): void {
    this.#tasks.delete(taskId);
  }

  #of(taskId: TaskId): AbortController {
    return this.#tasks.getOrInsertComputed(taskId, () => new AbortController());
  }
}

/** Holds the stop of a task that has left its site, until HAProxy is done with it. */
import type { Clock, Instant } from "../../../shared/util/clock.ts";
import type { ServiceId, TaskId } from "../../../shared/util/ids.ts";
import type { Processes } from "./processes-driver.ts";
import type { Waker } from "./waker/waker-server.ts";

/** Open requests get this long when their task leaves, or when the last route is gone. */
export const DRAIN_MS = 30_000;

export interface StopHoldsOptions {
  readonly processes: Processes;
  readonly waker: Waker;
  readonly holdStop: (taskId: TaskId) => () => void;
  readonly clock: Clock;
}

export interface Hold {
  readonly serviceId: ServiceId;
  readonly taskId: TaskId;
  readonly until: Instant;
  readonly release: () => void;
}

export class StopHolds {
  readonly #options: StopHoldsOptions;
  readonly #holds = new Set<Hold>();

  constructor(options: StopHoldsOptions) {
    this.#options = options;
  }

  get all(): readonly Hold[] {
    return [...this.#holds];
  }

  add(serviceId: ServiceId, taskId: TaskId): void {
    const { holdStop, clock } = this.#options;
    const until = clock.now() + DRAIN_MS;
    this.#holds.add({ serviceId, taskId, until, release: holdStop(taskId) });
  }

  /** @param holds were made before this pass has read the servers */
  async releaseUnneeded(holds: readonly Hold[]): Promise<void> {
    const { processes, waker, clock } = this.#options;
    const services = new Set(holds.map(({ serviceId }) => serviceId));
    await processes.eachStopping(async ({ instance }) => {
      for (const id of services) await instance.readService(id);
    });
    const { current, all } = processes;
    for (const hold of holds) {
      const { serviceId, taskId, until } = hold;
      const isNeeded = all.some((one) =>
        one.instance.needsTask(serviceId, taskId, one !== current),
      );
      if ((isNeeded || waker.uses(taskId)) && clock.now() < until) continue;
      this.#holds.delete(hold);
      hold.release();
    }
  }
}

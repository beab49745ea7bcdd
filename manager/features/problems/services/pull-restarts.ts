/** Notices a pull that starts over again and again. Its status keeps changing, but it gets nowhere. */

import type { Task } from "../../../../shared/domain/objects.ts";
import { reasonOf } from "../../../../shared/domain/task-reasons/reason-of.ts";
import { cached } from "../../../../shared/util/cached.ts";
import type { TaskId } from "../../../../shared/util/ids.ts";

/** One restart of skepd or of a download is ordinary, also late in a long pull. */
const MAX_RESTARTS = 2;

interface Pull {
  /** In bytes. */
  last: number;
  most: number;
  /** Since the pull last got further than ever. */
  restarts: number;
}

export class PullRestarts {
  readonly #pulls = new Map<TaskId, Pull>();

  /** Call it whenever the task's status may have changed. */
  startsOver({ id, status }: Task): boolean {
    if (status.state !== "preparing") return false;
    const pull = cached(this.#pulls, id, () => ({ last: 0, most: 0, restarts: 0 }));
    const reason = reasonOf(status);
    if (reason?.kind === "unpacking") return pull.restarts > MAX_RESTARTS;
    const amount = reason?.kind === "pulling" ? reason.bytes : 0;
    if (amount > pull.most) [pull.most, pull.restarts] = [amount, 0];
    else if (amount < pull.last) pull.restarts += 1;
    pull.last = amount;
    return pull.restarts > MAX_RESTARTS;
  }

  keepOnly(tasks: ReadonlyMap<TaskId, Task>): void {
    for (const id of this.#pulls.keys()) if (!tasks.has(id)) this.#pulls.delete(id);
  }
}

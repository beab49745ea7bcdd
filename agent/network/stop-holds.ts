/** The leaving tasks, of any node, to which this node still has open requests. */
import type { TaskId } from "../../shared/util/ids.ts";
import { tally } from "../../shared/util/tally.ts";

export class StopHolds {
  readonly #counts = new Map<TaskId, number>();
  /** The held tasks that the current session has not heard of. */
  #untold = new Set<TaskId>();
  readonly #onRelease: (taskId: TaskId) => void;

  /** @param onRelease called when the last hold ends of a task that the session has heard of */
  constructor(onRelease: (taskId: TaskId) => void) {
    this.#onRelease = onRelease;
  }

  /** Returns the release, which may be called more than once. */
  hold(taskId: TaskId): () => void {
    if (tally(this.#counts, taskId, 1) === 1) this.#untold.add(taskId);
    let isHeld = true;
    return () => {
      if (isHeld) this.#release(taskId);
      isHeld = false;
    };
  }

  #release(taskId: TaskId): void {
    if (tally(this.#counts, taskId, -1) > 0) return;
    if (!this.#untold.delete(taskId)) this.#onRelease(taskId);
  }

  /** Returns the holds for the next acknowledgement. */
  takeUntold(): TaskId[] {
    const untold = [...this.#untold];
    this.#untold.clear();
    return untold;
  }

  /** The next session may have another leader, which knows no holds. */
  noteSessionEnd(): void {
    this.#untold = new Set(this.#counts.keys());
  }
}

/** Remembers the containers that somebody told to end, as with `docker kill` or `docker stop`. */
import type { TaskId } from "../../shared/util/ids.ts";
import type { Exit, Observed } from "./runtime.ts";

/** Other signals, such as HUP, ask a program to reload, and explain no later crash. */
const ENDING = /^(2|3|9|15|(SIG)?(INT|QUIT|KILL|TERM))$/i;

export class Kills {
  readonly #tasks = new Set<TaskId>();

  /** @param signal a number or a name; Podman's events have none */
  note(taskId: TaskId, signal = "KILL"): void {
    if (ENDING.test(signal)) this.#tasks.add(taskId);
  }

  mark(observed: Observed): Observed {
    return observed.state === "exited" ? this.markExit(observed.taskId, observed) : observed;
  }

  markExit<Of extends Exit>(taskId: TaskId, exit: Of): Of {
    return this.#tasks.has(taskId) ? { ...exit, wasKilled: true } : exit;
  }

  forget(taskId: TaskId): void {
    this.#tasks.delete(taskId);
  }
}

/** What a runtime knows of its tasks' pauses, so that neither a stop nor a probe meets a frozen task. */
import type { Clock, Instant } from "../../../shared/util/clock.ts";
import { ClusterError } from "../../../shared/util/errors.ts";
import type { TaskId } from "../../../shared/util/ids.ts";

/** Tells another process how to freeze and thaw a task. */
export type PauseTarget =
  | { readonly kind: "container"; readonly engine: string; readonly id: string }
  | {
      readonly kind: "processes";
      /** The task's first process, which leads its session. */
      readonly pid: number;
      /** The folder of the task's cgroup; empty without one. */
      readonly cgroup: string;
    };

export interface PausableTask {
  readonly target: PauseTarget;
  /** The caller must call this once the task runs again. */
  release(): void;
}

/** Ends a pause early, and resolves when the task runs again. */
export type Resume = () => Promise<void>;

export class Pauses {
  readonly #clock: Clock;
  readonly #held = new Map<TaskId, Resume>();
  readonly #endedMs = new Map<TaskId, Instant>();
  readonly #stopping = new Set<TaskId>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  hold(taskId: TaskId, target: PauseTarget, resume: Resume): PausableTask {
    if (this.#stopping.has(taskId)) {
      throw new ClusterError("FAILED_PRECONDITION", `task ${taskId.slice(0, 12)} is stopping`);
    }
    this.#held.set(taskId, resume);
    const release = (): void => {
      if (this.#held.delete(taskId)) this.#endedMs.set(taskId, this.#clock.now());
    };
    return { target, release };
  }

  /** A frozen task can't answer its stop signal, and would be killed after the grace period. */
  async stop(taskId: TaskId, stop: () => Promise<void>): Promise<void> {
    this.#stopping.add(taskId);
    try {
      await this.#held.get(taskId)?.();
      await stop();
    } finally {
      this.#stopping.delete(taskId);
    }
  }

  /** True if the task is paused, or was paused at some time since then. */
  wasPausedSince(taskId: TaskId, sinceMs: Instant): boolean {
    return this.#held.has(taskId) || (this.#endedMs.get(taskId) ?? -Infinity) >= sinceMs;
  }

  forget(taskId: TaskId): void {
    this.#held.delete(taskId);
    this.#endedMs.delete(taskId);
  }
}

/** The points in a task's life at which the node's capabilities take part. */
import type { TaskError } from "../../shared/domain/task-reasons/words.ts";
import type { TaskId } from "../../shared/util/ids.ts";
import type { Observed, RunnableTask } from "../runtime/runtime.ts";

export interface TaskHooks {
  /** Returns why a task with mounts must wait. Asked before it is prepared, and before its start. */
  obstacle?(id: TaskId, signal: AbortSignal): Promise<TaskError | undefined>;
  /** Returns the task as the runtime must create it. A repeated step calls this again. */
  prepare(task: RunnableTask, signal: AbortSignal): Promise<RunnableTask>;
  /** Must call `start`, which starts the task's container, and return its result. */
  start(id: TaskId, start: () => Promise<Observed>): Promise<Observed>;
  /** Called when a container has ended, before the task's status says so. The hook must bound its wait. */
  afterEnd?(id: TaskId, observed: Observed): Promise<void>;
  /** Called before the task's container is removed. The hook must bound its own wait. */
  beforeRemove?(id: TaskId): Promise<void>;
  /** Asked after `beforeRemove`. True if the container's anonymous volumes must outlive it. */
  keepsVolumes?(id: TaskId): boolean;
  /** Called when the task's container is gone. */
  remove(id: TaskId): void;
  /**
   * Called once the node knows all its tasks, to drop what an earlier skepd left of other tasks.
   */
  keepOnly(isKnown: (id: TaskId) => boolean): void;
}

/** Calls the hooks in order. The first one's `start` is the outermost. */
export function combineTaskHooks(all: () => readonly Partial<TaskHooks>[]): TaskHooks {
  return {
    async obstacle(id, signal) {
      let obstacle: TaskError | undefined;
      for (const hooks of all()) obstacle ??= await hooks.obstacle?.(id, signal);
      return obstacle;
    },
    async prepare(task, signal) {
      let prepared = task;
      for (const hooks of all()) prepared = (await hooks.prepare?.(prepared, signal)) ?? prepared;
      return prepared;
    },
    start(id, start) {
      let wrapped = start;
      for (const hooks of all().toReversed()) {
        const inner = wrapped;
        wrapped = () => hooks.start?.(id, inner) ?? inner();
      }
      return wrapped();
    },
    async afterEnd(id, observed) {
      for (const hooks of all()) await hooks.afterEnd?.(id, observed);
    },
    keepsVolumes: (id) => all().some((hooks) => hooks.keepsVolumes?.(id)),
    async beforeRemove(id) {
      for (const hooks of all()) await hooks.beforeRemove?.(id);
    },
    remove(id) {
      for (const hooks of all()) hooks.remove?.(id);
    },
    keepOnly(isKnown) {
      for (const hooks of all()) hooks.keepOnly?.(isKnown);
    },
  };
}

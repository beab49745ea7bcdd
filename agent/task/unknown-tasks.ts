/**
 * Holds the running tasks that managers have forgotten in a restore of their backup. Such a task
 * may have a volume's newest data, so it runs on until the leader releases it.
 */
import { parseFolderName } from "../../shared/domain/volumes/folders.ts";
import type { TaskId } from "../../shared/util/ids.ts";
import type { Assignment, AssignmentChange } from "./assignment.ts";

/** By volume. True ends its tasks even if they have other volumes, which are not released. */
export type Releases = ReadonlyMap<string, boolean>;

export class UnknownTasks {
  readonly #volumes = new Map<TaskId, readonly string[]>();
  readonly #assignment: Assignment;
  readonly #remove: (ids: readonly TaskId[]) => void;
  #onChange: () => void = () => {};

  /** @param remove stops these tasks and removes their containers */
  constructor(assignment: Assignment, remove: (ids: readonly TaskId[]) => void) {
    this.#assignment = assignment;
    this.#remove = remove;
  }

  /** Returns the change, amended so that it leaves the unknown tasks and their specs in place. */
  spare(change: AssignmentChange, isRunning: (id: TaskId) => boolean): AssignmentChange {
    const { tasks, specs } = this.#assignment;
    if (!change.complete) {
      if (this.#volumes.size === 0) return change;
      const needed = [...this.#volumes.keys()].map((id) => tasks.get(id)?.specRevision);
      return { ...change, removedSpecs: change.removedSpecs.filter((id) => !needed.includes(id)) };
    }
    if (change.keepsUnknownTasks !== true) return change;
    const known = new Set(change.tasks.map(({ task }) => task.id));
    const spared = [...tasks.values()].filter(({ task }) => {
      const names = (task.volumes ?? []).map(({ name }) => name);
      const volumes = names.filter((name) => parseFolderName(name) === undefined);
      const isSpared = !known.has(task.id) && volumes.length > 0 && isRunning(task.id);
      if (isSpared) this.#volumes.set(task.id, volumes);
      return isSpared;
    });
    if (spared.length > 0) this.#onChange();
    return {
      ...change,
      tasks: [...spared, ...change.tasks],
      specs: [...spared.flatMap((one) => specs.get(one.specRevision) ?? []), ...change.specs],
    };
  }

  uses(id: TaskId, volume: string): boolean {
    return this.#volumes.get(id)?.includes(volume) === true;
  }

  /** Call it when a task has ended. No manager would ever remove an unknown task's container. */
  noteEnd(id: TaskId): void {
    if (this.#volumes.has(id)) queueMicrotask(() => this.#remove([id]));
  }

  /** Call it when a task's container is gone. */
  forget(id: TaskId): void {
    if (this.#volumes.delete(id)) this.#onChange();
  }

  /** The volumes of these tasks. A released task counts until its container is gone. */
  volumes(): ReadonlySet<string> {
    return new Set([...this.#volumes.values()].flat());
  }

  release(releases: Releases): void {
    const ids = [...this.#volumes].flatMap(([id, volumes]) =>
      volumes.some((one) => releases.get(one)) || volumes.every((one) => releases.has(one))
        ? id
        : [],
    );
    if (ids.length > 0) this.#remove(ids);
  }

  onChange(listener: () => void): void {
    this.#onChange = listener;
  }
}

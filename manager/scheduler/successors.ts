/** Links the view's tasks to the successors that updates prepare for them. */
import type { Task } from "../../shared/domain/objects.ts";
import { isWanted } from "../../shared/domain/task-state.ts";
import { predecessorIdOf, succeeds } from "../../shared/domain/tasks/successor.ts";
import type { TaskId } from "../../shared/util/ids.ts";
import type { TaskRecord } from "./records.ts";

export class Successors {
  readonly #records: ReadonlyMap<TaskId, TaskRecord>;
  /** The successors that have a node, by their predecessor. */
  readonly #placed = new Map<TaskId, TaskId>();

  /** The caller keeps the records current. */
  constructor(records: ReadonlyMap<TaskId, TaskRecord>) {
    this.#records = records;
  }

  /** Returns the task that stops for this one, and holds its room until then. */
  predecessorOf(task: Task): TaskRecord | undefined {
    const old = task.replaces === undefined ? undefined : this.#records.get(task.replaces);
    return old?.kind === "holding" && succeeds(task, old.task) ? old : undefined;
  }

  /** Call it after each change of a task that replaces another. */
  note(oldId: TaskId, nextId: TaskId): void {
    const next = this.#records.get(nextId);
    if (next?.kind === "holding" && predecessorIdOf(next.task) === oldId) {
      this.#placed.set(oldId, nextId);
    } else if (this.#placed.get(oldId) === nextId) this.#placed.delete(oldId);
  }

  /**
   * Whether the task counts among its node's active tasks. A slot counts once in the spread, on its
   * successor's node. Under a limit of replicas the old task counts too, because it runs on if the
   * successor fails.
   */
  counts(task: Task): boolean {
    if (!isWanted(task)) return false;
    const nextId = this.#placed.size === 0 ? undefined : this.#placed.get(task.id);
    const next = nextId === undefined ? undefined : this.#records.get(nextId);
    if (next === undefined) return true;
    return next.task.nodeId !== task.nodeId && (next.requirements?.maxReplicas ?? 0) > 0;
  }
}

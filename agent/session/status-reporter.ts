/**
 * Collects task statuses until the leader acknowledges them. It keeps only the newest of each task,
 * which bounds its size, and the times of the states that it skipped.
 *
 * INVARIANT: each status is waiting or in flight until it is acknowledged or replaced by a newer
 * one. When the connection is lost, statuses in flight wait again.
 */
import type { skep } from "../../proto/messages.ts";
import { encodeTaskStatus } from "../../shared/domain/gen/objects.ts";
import type { Task, TaskStatus } from "../../shared/domain/objects.ts";
import { compareTaskStates, taskStateNumber } from "../../shared/domain/task-state.ts";
import type { StateTime } from "../../shared/domain/tasks/milestones.ts";
import { isSameStatus } from "../../shared/domain/tasks/same-status.ts";
import type { VolumesByPath } from "../../shared/domain/volumes/image-volumes.ts";
import type { TaskId } from "../../shared/util/ids.ts";

type Update = readonly [id: TaskId, status: TaskStatus, skipped: readonly StateTime[]];

export interface StatusReport {
  readonly seq: number;
  readonly updates: readonly Update[];
}

const MAX_UPDATES = 1_000;
const PROGRESS_DELAY_MS = 250;

export class StatusReporter {
  readonly #waiting = new Map<TaskId, Update>();
  #underWay: StatusReport | undefined;
  #seq = 0;
  #hasResult = false;

  /** @param isUrgent by default, RUNNING and all later states are */
  note(id: TaskId, status: TaskStatus, isUrgent?: boolean): void {
    const [, replaced = status, skipped = []] = this.#waiting.get(id) ?? [];
    const earlier = ({ state }: StateTime): boolean => compareTaskStates(state, status.state) < 0;
    this.#waiting.set(id, [id, status, [...skipped, replaced].filter(earlier)]);
    if (isUrgent ?? compareTaskStates(status.state, "running") >= 0) this.#hasResult = true;
  }

  /**
   * How long the next batch should wait for more; undefined when there is none to send. The states
   * before RUNNING mostly show progress, and each batch is a write on all managers.
   */
  get delayMs(): number | undefined {
    if (this.#underWay !== undefined || this.#waiting.size === 0) return undefined;
    return this.#hasResult ? 0 : PROGRESS_DELAY_MS;
  }

  next(): StatusReport | undefined {
    if (this.delayMs === undefined) return undefined;
    const updates: Update[] = [];
    for (const [id, update] of this.#waiting) {
      if (updates.length >= MAX_UPDATES) break;
      updates.push(update);
      this.#waiting.delete(id);
    }
    if (this.#waiting.size === 0) this.#hasResult = false;
    this.#underWay = { seq: ++this.#seq, updates };
    return this.#underWay;
  }

  /** The leader has stored all batches up to `seq`. */
  acknowledge(seq: number): void {
    if (this.#underWay !== undefined && this.#underWay.seq <= seq) this.#underWay = undefined;
  }

  /** The batch in flight waits again. */
  reconnect(): void {
    const lost = this.#underWay?.updates ?? [];
    this.#underWay = undefined;
    for (const update of lost) {
      const [id] = update;
      if (!this.#waiting.has(id)) this.#waiting.set(id, update);
      this.#hasResult = true;
    }
  }

  /**
   * Queues the statuses that the managers lack, as after a restore from a backup.
   * @param stored the tasks of a complete set of assignments
   */
  catchUp(
    current: Iterable<readonly [TaskId, TaskStatus]>,
    stored: readonly Pick<Task, "id" | "status">[],
  ): void {
    const known = new Map(stored.map(({ id, status }) => [id, status]));
    for (const [id, status] of current) {
      const theirs = known.get(id);
      if (theirs !== undefined && !isSameStatus(status, theirs)) this.note(id, status);
    }
  }
}

/** @param written the tasks' anonymous volumes that hold data */
export function encodeReport(
  { seq, updates }: StatusReport,
  written: ReadonlyMap<TaskId, VolumesByPath>,
): skep.v1.TaskStatusBatch.$Properties {
  return {
    seq,
    updates: updates.map(([taskId, status, skipped]) => ({
      taskId,
      status: encodeTaskStatus(status),
      ...(written.has(taskId) && { writtenVolumes: { ...written.get(taskId) } }),
      skipped: skipped.map(({ state, timestampMs }) => ({
        state: taskStateNumber(state),
        timestampMs,
      })),
    })),
  };
}

/**
 * Decides which tasks don't follow a tag without a digest. The tag may have moved to a new major
 * version, which must not get a service's data only because a task has crashed or its node has booted.
 */

import { isSameTemplate, isUnpinnedWriter } from "../../shared/domain/images/unpinned-writer.ts";
import type { Task, TaskStatus } from "../../shared/domain/objects.ts";
import type { ServiceSpec } from "../../shared/domain/spec.ts";
import type { TaskId } from "../../shared/util/ids.ts";
import type { RunnableTask } from "../runtime/runtime.ts";
import type { Assignment } from "./assignment.ts";

interface TaskWithSpec {
  readonly task: Task;
  readonly spec: ServiceSpec;
}

type KeptImage = Pick<RunnableTask, "keepsImageOf" | "keptImageId" | "movedTaskId">;

/** A task loses its status's container if that was removed while skepd was down. */
export function hasHadContainer(status: TaskStatus | undefined): boolean {
  return status?.container !== undefined || status?.reason?.kind === "no-container";
}

export class KeptImages {
  readonly #assignment: Assignment;
  /** The newest removed task of each service, because a scaling to 0 removes them all. */
  readonly #removed = new Map<string, TaskWithSpec & { imageId: string | undefined }>();

  constructor(assignment: Assignment) {
    this.#assignment = assignment;
  }

  /** Call it before tasks that have had a container leave the assignment. */
  remember(ids: readonly TaskId[], imageIdOf: (id: TaskId) => string | undefined): void {
    for (const { task, spec } of this.#withSpecs(ids)) {
      const knownMs = this.#removed.get(task.serviceId)?.task.meta.createdMs ?? 0;
      if (task.meta.createdMs >= knownMs && isUnpinnedWriter(task, spec))
        this.#removed.set(task.serviceId, { task, spec, imageId: imageIdOf(task.id) });
    }
  }

  /** @param earlier returns the assigned tasks that have had a container */
  of(id: TaskId, earlier: () => readonly TaskId[]): KeptImage {
    const [own] = this.#withSpecs([id]);
    if (own === undefined) return {};
    if (this.#assignment.tasks.get(id)?.followsOtherNode) return { movedTaskId: id };
    const last = keepsImageOf(own, () => [
      ...this.#withSpecs(earlier()),
      ...this.#removed.values(),
    ]);
    if (last === undefined) return {};
    const removed = this.#removed.get(own.task.serviceId);
    return {
      keepsImageOf: last,
      ...(removed?.task.id === last && { keptImageId: removed.imageId }),
    };
  }

  #withSpecs(ids: readonly TaskId[]): readonly TaskWithSpec[] {
    return ids.flatMap((id) => {
      const [task, spec] = [this.#assignment.tasks.get(id)?.task, this.#assignment.specOf(id)];
      return task && spec ? [{ task, spec }] : [];
    });
  }
}

/**
 * Returns the service's last task on this node, if the new task writes data and has the same
 * template.
 * @param earlier returns the node's tasks that have had a container
 */
export function keepsImageOf(
  { task, spec }: TaskWithSpec,
  earlier: () => readonly TaskWithSpec[],
): TaskId | undefined {
  const { serviceId } = task;
  if (!isUnpinnedWriter(task, spec)) return undefined;
  const [last] = earlier()
    .filter((one) => one.task.serviceId === serviceId && one.task.id !== task.id)
    .sort((a, b) => b.task.meta.createdMs - a.task.meta.createdMs);
  return last && isSameTemplate(last.spec, spec) ? last.task.id : undefined;
}

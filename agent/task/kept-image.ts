/**
 * Decides which tasks don't follow a tag without a digest. The tag may have moved to a new major
 * version, which must not get a service's data only because a task has crashed or its node has booted.
 */

import type { Task } from "../../shared/domain/objects.ts";
import type { ServiceSpec } from "../../shared/domain/spec.ts";
import { isSameSpec } from "../../shared/domain/specs/same-spec.ts";
import { imageOf } from "../../shared/domain/specs/spec-parts.ts";
import { writtenBy } from "../../shared/domain/volumes/storage.ts";
import type { TaskId } from "../../shared/util/ids.ts";

export interface TaskWithSpec {
  readonly task: Task;
  readonly spec: ServiceSpec;
}

/**
 * Returns the service's last task on this node, if the new task writes data and has the same
 * template. A job has no other moment than its next run to get a newer image.
 * @param earlier returns the node's tasks that have had a container
 */
export function keepsImageOf(
  { task, spec }: TaskWithSpec,
  earlier: () => readonly TaskWithSpec[],
): TaskId | undefined {
  const { serviceId } = task;
  if (task.jobIteration !== undefined || imageOf(spec).includes("@")) return undefined;
  if (serviceId === "" || writtenBy({ id: serviceId, spec }).length === 0) return undefined;
  const [last] = earlier()
    .filter((one) => one.task.serviceId === serviceId && one.task.id !== task.id)
    .sort((a, b) => b.task.meta.createdMs - a.task.meta.createdMs);
  const templateOf = ({ TaskTemplate = {} }: ServiceSpec): ServiceSpec => ({ TaskTemplate });
  return last && isSameSpec(templateOf(last.spec), templateOf(spec)) ? last.task.id : undefined;
}

/** Says which tasks keep their image when its tag moves (agent/task/kept-image.ts). */

import type { Task } from "../objects.ts";
import type { ServiceSpec } from "../spec.ts";
import { isSameSpec } from "../specs/same-spec.ts";
import { imageOf, withFileIds } from "../specs/spec-parts.ts";
import { writtenBy } from "../volumes/storage.ts";

/** A job has no other moment than its next run to get a newer image. */
export function isUnpinnedWriter({ serviceId, jobIteration }: Task, spec: ServiceSpec): boolean {
  if (serviceId === "" || jobIteration !== undefined || imageOf(spec).includes("@")) return false;
  return writtenBy({ id: serviceId, spec }).length > 0;
}

export function isSameTemplate(a: ServiceSpec, b: ServiceSpec): boolean {
  return isSameSpec(templateOf(a), templateOf(b));
}

/**
 * Leaves out the changes that ask for no new image. A new placement or restart policy may leave the
 * task running until it crashes, and new data of a secret or a config arrive without a deploy.
 */
function templateOf(spec: ServiceSpec): ServiceSpec {
  const { Placement, RestartPolicy, ...TaskTemplate } =
    withFileIds(spec, () => "").TaskTemplate ?? {};
  return { TaskTemplate };
}

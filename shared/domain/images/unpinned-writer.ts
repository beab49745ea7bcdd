/** Says which tasks keep their image when its tag moves (agent/task/kept-image.ts). */

import type { Task } from "../objects.ts";
import type { ServiceSpec } from "../spec.ts";
import { imageOf } from "../specs/spec-parts.ts";
import { writtenBy } from "../volumes/storage.ts";

/** A job has no other moment than its next run to get a newer image. */
export function isUnpinnedWriter({ serviceId, jobIteration }: Task, spec: ServiceSpec): boolean {
  if (serviceId === "" || jobIteration !== undefined || imageOf(spec).includes("@")) return false;
  return writtenBy({ id: serviceId, spec }).length > 0;
}

/** Adopts a container's anonymous volumes without a deploy, before a command ends that container. */

import type { SeenContainer } from "../../../shared/domain/api/stack.ts";
import type { Service, Task } from "../../../shared/domain/objects.ts";
import { covers } from "../../../shared/domain/volumes/image-volumes.ts";
import { refuse } from "../../../shared/util/document.ts";
import { adoptVolumes } from "../../image-volumes/adopt.ts";
import { isUpToDate } from "../../orchestrator/up-to-date.ts";
import type { ReadTx, WriteTx } from "../../store/types.ts";

/** An adoption takes the task's own spec for the service's, which would undo such an update. */
export function isUpdating(tx: ReadTx, service: Service, task: Task): boolean {
  return !isUpToDate(tx, service, task) || (service.canary ?? service.hold) !== undefined;
}

export function keepContainerVolumes(tx: WriteTx, service: Service, seen: SeenContainer): void {
  // The node's own report may have come first.
  if (Object.keys(seen.Volumes).every((path) => covers(service.spec, path))) return;
  const { spec } = adoptVolumes(tx, service, service.spec, seen);
  if (spec !== service.spec) return;
  refuse("", `the task of ${spec.Name} has changed meanwhile. Try again`, "FAILED_PRECONDITION");
}

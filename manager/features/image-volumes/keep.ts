/** Adopts a container's anonymous volumes without a deploy, before a command ends that container. */

import type { SeenContainer } from "../../../shared/domain/api/stack.ts";
import type { Service, Task } from "../../../shared/domain/objects.ts";
import { isSingleReplica, parseVolumePaths } from "../../../shared/domain/volumes/image-volumes.ts";
import { map, object, refuse, string } from "../../../shared/util/document.ts";
import type { TaskId } from "../../../shared/util/ids.ts";
import { type ServiceAction, serviceAction } from "../../api/action.ts";
import { isUpToDate } from "../../orchestrator/up-to-date.ts";
import type { ReadTx, WriteTx } from "../../store/types.ts";
import { adoptVolumes } from "./adopt.ts";

const CONTAINER = object({ TaskID: string, Volumes: map(string) });

/** For clients before 0.6.0, which ask the node themselves. */
export const keepAnonymousVolumes: ServiceAction = serviceAction(
  CONTAINER,
  (tx, service, _context, { TaskID = "", Volumes = {} }) => {
    const paths = Object.keys(Volumes);
    if (paths.length === 0 || parseVolumePaths(paths).length !== paths.length)
      refuse("Volumes", "expected the names of volumes, by their absolute paths");
    if (!isSingleReplica(service.spec)) deny("only a single replica can keep an anonymous volume");
    const task = tx.get("task", TaskID as TaskId);
    if (task === undefined || isUpdating(tx, service, task)) deny("its update has not finished");
    keepContainerVolumes(tx, service, { TaskID, Volumes });
  },
);

/** An adoption takes the task's own spec for the service's, which would undo such an update. */
export function isUpdating(tx: ReadTx, service: Service, task: Task): boolean {
  return !isUpToDate(tx, service, task) || (service.canary ?? service.hold) !== undefined;
}

export function keepContainerVolumes(tx: WriteTx, service: Service, seen: SeenContainer): void {
  const { spec } = adoptVolumes(tx, service, service.spec, seen);
  if (spec === service.spec) deny(`the task of ${spec.Name} has changed meanwhile. Try again`);
}

function deny(why: string): never {
  refuse("", why, "FAILED_PRECONDITION");
}

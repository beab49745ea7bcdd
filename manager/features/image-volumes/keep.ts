/** Adopts a container's anonymous volumes without a deploy, before a command ends that container. */

import { isSingleReplica, parseVolumePaths } from "../../../shared/domain/volumes/image-volumes.ts";
import { map, object, refuse, string } from "../../../shared/util/document.ts";
import type { TaskId } from "../../../shared/util/ids.ts";
import { type ServiceAction, serviceAction } from "../../api/action.ts";
import { isUpToDate } from "../../orchestrator/up-to-date.ts";
import { adoptVolumes } from "./adopt.ts";

const CONTAINER = object({ TaskID: string, Volumes: map(string) });

export const keepAnonymousVolumes: ServiceAction = serviceAction(
  CONTAINER,
  (tx, service, _context, { TaskID = "", Volumes = {} }) => {
    const deny = (why: string): never => refuse("", why, "FAILED_PRECONDITION");
    const paths = Object.keys(Volumes);
    if (paths.length === 0 || parseVolumePaths(paths).length !== paths.length)
      refuse("Volumes", "expected the names of volumes, by their absolute paths");
    if (!isSingleReplica(service.spec)) deny("only a single replica can keep an anonymous volume");
    const task = tx.get("task", TaskID as TaskId);
    // An adoption takes the task's own spec for the service's, which would undo the update.
    if (task === undefined || !isUpToDate(tx, service, task) || service.canary || service.hold)
      deny("its update has not finished");
    const { spec } = adoptVolumes(tx, service, service.spec, { TaskID, Volumes });
    if (spec === service.spec) deny("its task has changed meanwhile");
  },
);

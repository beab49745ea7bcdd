/**
 * A restored backup may be older than the nodes' reports of data in plain folders and anonymous
 * volumes. Such a service is taken to have data where its last task ran, and waits for that node.
 */

import { hasReportedData } from "../../shared/domain/migration/volumes.ts";
import type { Service, Task } from "../../shared/domain/objects.ts";
import { imageOf } from "../../shared/domain/specs/spec-parts.ts";
import { isStopped } from "../../shared/domain/specs/stopped.ts";
import { otherError, type TaskError } from "../../shared/domain/task-reasons/words.ts";
import { isWanted } from "../../shared/domain/task-state.ts";
import { shownName } from "../../shared/domain/volumes/folders.ts";
import { covers, isScratch, keepsImageVolumes } from "../../shared/domain/volumes/image-volumes.ts";
import { mayTie, plainFoldersOf } from "../../shared/domain/volumes/plain-folders.ts";
import { sh } from "../../shared/util/command-line.ts";
import type { State } from "../store/state.ts";
import { hasRun, homeAt } from "./home.ts";
import { hasOwnData, imageVolumesOf } from "./mounts/records.ts";
import { clusterWaits, needsHome, waitsForHome } from "./policy.ts";
import type { VolumeView } from "./volume-view.ts";

/** Gives the plain folders a home. ../image-volumes/unchecked-loop.ts deals with the mark on a service. */
export function assumeUnreportedData(state: State): void {
  for (const service of [...state.all("service")]) {
    const { id, spec, files } = service;
    if (!hasOwnData(service) || !waitsForHome(spec, clusterWaits(state))) continue;
    const slots = Map.groupBy(state.by("task", "service", id), ({ slot }) => slot);
    for (const last of Array.from(slots.values(), lastRunOf)) {
      const node = last && state.get("node", last.nodeId);
      if (!last || !node || hasReportedData(node)) continue;
      for (const folder of plainFoldersOf(spec, id, last.slot)) {
        const ties = needsHome(spec, folder) && mayTie(spec, shownName(folder.name), !!files);
        if (!ties || state.get("volumeHome", folder.name)) continue;
        const home = homeAt(folder.name, node.id, () => node, undefined);
        state.put("volumeHome", Object.freeze({ ...home, meta: last.meta, used: true }));
      }
      if (isWanted(last) && keepsImageVolumes(spec) && node.description?.runtime === "docker")
        state.put("service", Object.freeze({ ...service, hasUncheckedVolumes: true }));
    }
  }
}

export function lastRunOf(tasks: readonly Task[]): Task | undefined {
  return tasks.filter(hasRun).sort((a, b) => b.meta.createdMs - a.meta.createdMs)[0];
}

/** A stopped service has the same mark, and its start asks the node. */
export function isUnchecked(service: Service): boolean {
  return service.hasUncheckedVolumes === true && !isStopped(service);
}

/** Returns the image's `VOLUME` paths that may have data in an anonymous volume, if a node has read them. */
export function openPathsOf(service: Service): readonly string[] | undefined {
  const { spec } = service;
  if (!keepsImageVolumes(spec) || !waitsForHome(spec, true)) return [];
  return imageVolumesOf(service)?.paths.filter(
    (path) => !covers(spec, path) && !isScratch(spec, path),
  );
}

export function uncheckedReason(view: VolumeView, { serviceId }: Task): TaskError | undefined {
  const service = view.service(serviceId);
  if (service === undefined || !isUnchecked(service)) return undefined;
  const [path] = openPathsOf(service) ?? [];
  const { spec } = service;
  if (path === undefined)
    return otherError(`waits until a node has the image ${imageOf(spec)}, to read its VOLUME`);
  const mount = sh`skep service update --mount-add ${`source=NAME,target=${path}`} ${spec.Name ?? ""}`;
  return otherError(
    "waits for the node of its last task, which may have data of the image's " +
      `VOLUME ${path} that the cluster's backup does not name. If that node does not return, look ` +
      `up the volume of the service's last container on that machine, and run \`${mount}\`. ` +
      "A new name starts without the data",
  );
}

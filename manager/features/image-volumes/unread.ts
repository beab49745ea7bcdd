/** Marks a service whose deploy could not read its image, until its first container shows the `VOLUME` paths. */

import type { Service, Task } from "../../../shared/domain/objects.ts";
import { isWanted } from "../../../shared/domain/task-state.ts";
import {
  keepsImageVolumes,
  type VolumesByPath,
} from "../../../shared/domain/volumes/image-volumes.ts";
import type { ReadTx, WriteTx } from "../../store/types.ts";
import { hasRun } from "../../volumes/home.ts";
import { adoptVolumes } from "./adopt.ts";
import { isUpdating } from "./keep.ts";

/** The mark is an entry of `imageVolumes` with this image, which earlier releases ignore. */
const UNREAD = "";

export function isUnread({ imageVolumes = [] }: Service): boolean {
  return imageVolumes.some(({ image }) => image === UNREAD);
}

export function asUnread(service: Service): Service {
  if (isUnread(service)) return service;
  return {
    ...service,
    imageVolumes: [{ image: UNREAD, paths: [] }, ...(service.imageVolumes ?? [])],
  };
}

/** Returns the task whose anonymous volumes a marked service can adopt now. */
export function taskToAdopt(tx: ReadTx, service: Service): Task | undefined {
  if (!isUnread(service) || !keepsImageVolumes(service.spec)) return undefined;
  const started = tx
    .by("task", "service", service.id)
    .filter((task) => hasRun(task) && !isUpdating(tx, service, task))
    .sort((a, b) => b.meta.createdMs - a.meta.createdMs);
  return started.find(isWanted) ?? started.find(({ status }) => status.state === "complete");
}

/** Does nothing if another task has taken this one's place since its node answered. */
export function adoptUnread(tx: WriteTx, task: Task, Volumes: VolumesByPath): void {
  const service = tx.get("service", task.serviceId);
  if (service === undefined || taskToAdopt(tx, service)?.id !== task.id) return;
  const { imageVolumes = [], ...adopted } = adoptVolumes(tx, service, service.spec, {
    TaskID: task.id,
    Volumes,
  });
  const read = imageVolumes.filter(({ image }) => image !== UNREAD);
  tx.update("service", { ...adopted, ...(read.length > 0 && { imageVolumes: read }) });
}

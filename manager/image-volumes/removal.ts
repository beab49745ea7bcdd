/** Notes the volumes of a removed service, and passes them on to the service that takes its place. */

import { runOf } from "../../shared/domain/labels/run-label.ts";
import { isInStack, STACK_LABEL } from "../../shared/domain/labels/service-labels.ts";
import type { MountRecord, Service, Task } from "../../shared/domain/objects.ts";
import type { ServiceSpec } from "../../shared/domain/spec.ts";
import { imageOf } from "../../shared/domain/specs/spec-parts.ts";
import { isOnNode } from "../../shared/domain/task-state.ts";
import {
  covers,
  firstNameOf,
  isLasting,
  keepsImageVolumes,
} from "../../shared/domain/volumes/image-volumes.ts";
import { mountsOf, targetOf } from "../../shared/domain/volumes/kept-mounts.ts";
import { sh } from "../../shared/util/command-line.ts";
import { shellWord } from "../../shared/util/plain-text.ts";
import { newMeta } from "../store/new-meta.ts";
import { ownerByLabel } from "../store/owners.ts";
import { isPreviewOwner } from "../store/previews.ts";
import type { ReadTx, WriteTx } from "../store/types.ts";
import { binds } from "../volumes/home.ts";
import { inFirstSlot, mountAt, usualNameOf, withLastingMount } from "../volumes/lasting-mounts.ts";
import { earlierRecordsIn } from "../volumes/mounts/earlier.ts";
import { hasOwnData, impliedRecords, withId, writeRecords } from "../volumes/mounts/records.ts";
import { programOf } from "../volumes/mounts/twins.ts";

const REMOVAL_TIME_LEVEL = 8;

/** A deploy that has read the image finds a volume by its usual name, and other clients by its record. */
export function noteLastingVolumes(tx: WriteTx, service: Service): void {
  const { spec } = service;
  if (runOf(spec) !== undefined) return;
  const records = impliedRecords(tx, service).filter(({ origin }) => origin !== undefined);
  writeRecords(tx, [], records);
  for (const mount of mountsOf(spec).filter(isLasting)) {
    const [id, name] = [usualNameOf(spec, targetOf(mount)), firstNameOf(mount)];
    const before = tx.get("lastingVolume", id);
    if (name === id) {
      if (before !== undefined) tx.remove("lastingVolume", id);
    } else if (before !== undefined) tx.update("lastingVolume", { ...before, name });
    else tx.create("lastingVolume", { id, meta: newMeta(), name });
  }
}

/** The time tells a successor from a service that has run beside the removed one. */
export function noteRemovalInTasks(tx: WriteTx, { id, spec }: Service): void {
  if (tx.level < REMOVAL_TIME_LEVEL || !isInStack(spec) || !keepsImageVolumes(spec)) return;
  for (const task of tx.by("task", "service", id).filter(isOnNode))
    tx.update("task", { ...task, serviceRemovedMs: task.serviceRemovedMs ?? tx.nowMs });
}

/**
 * For the volumes that a removed service's task has written as it stopped. A renamed service that
 * was created meanwhile would have been refused for them, so it now has left them.
 */
export function noteLeftBySuccessors(
  tx: WriteTx,
  { serviceRemovedMs }: Task,
  removed: Service,
  volumes: readonly string[],
): void {
  if (serviceRemovedMs === undefined) return;
  const earlierOf = earlierRecordsIn({ tx, changes: [] });
  const left = [...tx.all("service")]
    .filter(({ spec }) => spec.Labels?.[STACK_LABEL] === removed.spec.Labels?.[STACK_LABEL])
    .filter((service) => service.meta.createdMs >= serviceRemovedMs && hasOwnData(service))
    .flatMap((after) =>
      earlierOf({ before: undefined, after })
        .filter(({ name }) => volumes.includes(name))
        .map((record) => withId({ ...record, state: "left", service: after.spec.Name ?? "" })),
    );
  writeRecords(tx, [], left);
}

/** Outside a stack, people use a name again for something else. */
export function isHeir(spec: ServiceSpec, earlierImage: string): boolean {
  return isInStack(spec) || programOf(imageOf(spec)) === programOf(earlierImage);
}

/** Gives a new service the lasting mounts of the removed one of its name, without reading its image. */
export function withInheritedVolumes(tx: WriteTx, spec: ServiceSpec): ServiceSpec {
  const records = tx
    .by("mountRecord", "service", spec.Name ?? "")
    .filter(({ state, origin }) => state === "kept" && origin !== undefined)
    .sort((a, b) => b.sinceMs - a.sinceMs);
  const isInherited = (heir: ServiceSpec, record: MountRecord): boolean => {
    const { target, origin, image, owner } = record;
    const hasPath = origin === "image" || mountAt(mountsOf(heir), target) !== undefined;
    const isEntitled = isHeir(heir, image) && owner === ownerByLabel(tx, heir);
    return keepsImageVolumes(heir) && hasPath && isEntitled && !covers(heir, target);
  };
  let heir = spec;
  for (const record of records) {
    if (isInherited(heir, record))
      heir = withLastingMount(heir, record.target, inFirstSlot(record.name), false);
    // The check of mounts must not expect an unrelated service to go on with these data.
    else if (record.stack === "") writeRecords(tx, [record], []);
  }
  return heir;
}

/** A test may count on an empty database, which Swarm and Compose give it after a removal. */
export function inheritanceWarnings(tx: ReadTx, service: Service): readonly string[] {
  const { spec, meta, owner } = service;
  // A preview's volumes are restored before it has any service.
  if (!hasOwnData(service) || isPreviewOwner(tx, owner)) return [];
  const inherited = mountsOf(spec).filter((mount) => {
    const home = isLasting(mount) ? tx.get("volumeHome", firstNameOf(mount)) : undefined;
    return binds(home) && home.used && home.meta.createdMs < meta.createdMs;
  });
  if (inherited.length === 0) return [];
  const remove = sh`skep service rm ${spec.Name ?? ""}`;
  const erase = `skep volume rm ${inherited.map(firstNameOf).map(shellWord).join(" ")}`;
  return [
    `it has the data that a removed service of this name left in ${inherited.map(targetOf).join(" and ")}. ` +
      `To start afresh, run \`${remove}\` and \`${erase}\`, and deploy again`,
  ];
}

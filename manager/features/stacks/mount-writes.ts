/** Puts a whole stack's change through the check of mounts (../../volumes/mounts). */

import type { Service } from "../../../shared/domain/objects.ts";
import { imageOf } from "../../../shared/domain/specs/spec-parts.ts";
import { shownName } from "../../../shared/domain/volumes/folders.ts";
import { keepsImageVolumes } from "../../../shared/domain/volumes/image-volumes.ts";
import { writtenBy } from "../../../shared/domain/volumes/storage.ts";
import { isSame } from "../../../shared/util/is-same.ts";
import { settleMounts, warningOf } from "../../control/mount-writes.ts";
import { nameKey } from "../../store/schema.ts";
import type { Files, MountChange, MountRequest } from "../../volumes/mounts/scene.ts";
import { baseName } from "../../volumes/mounts/twins.ts";
import { membersOf, nameOf } from "./members.ts";
import type { StackWrite } from "./outcome.ts";
import type { Deploy } from "./parse-deploy.ts";
import { isUnchanged, put, type WantedService } from "./service-writes.ts";

/** A rollback reads no image, so the service remembers those of its versions. */
const MAX_IMAGES = 10;

/** Call it after the write. Leaves out the services that were refused. */
export function changesOf(
  { tx }: StackWrite,
  written: readonly WantedService[],
  deploy?: Deploy,
): readonly MountChange[] {
  return written.flatMap(({ spec: { Name = "" }, stored: before }) => {
    const [after] = tx.by("service", "name", Name);
    if (after === undefined || after.specVersion === before?.specVersion) return [];
    return { before, after: withImageVolumes(after, deploy) };
  });
}

export function unchangedOf(wanted: readonly WantedService[]): readonly Service[] {
  return wanted.filter(isUnchanged).flatMap(({ stored }) => stored ?? []);
}

function withImageVolumes(service: Service, deploy: Deploy | undefined): Service {
  const { spec, imageVolumes = [] } = service;
  const [image, paths] = [imageOf(spec), deploy?.seen.get(spec.Name ?? "")?.Paths];
  if (paths === undefined) return service;
  const others = imageVolumes.filter((one) => one.image !== image);
  return { ...service, imageVolumes: [{ image, paths }, ...others].slice(0, MAX_IMAGES) };
}

export function composeFilesOf({ tx, stack }: StackWrite, deploy: Deploy): Files | undefined {
  const isOrphan = (service: Service): boolean => deploy.orphans.has(nameKey(nameOf(service)));
  const orphans = deploy.orphans.size > 0 ? membersOf(tx, "service", stack).filter(isOrphan) : [];
  return deploy.files && { names: deploy.files, orphans };
}

/** Returns the names of the services that leave data behind, unless the request asks for that. */
export function settleStackMounts(write: StackWrite, request: MountRequest): readonly string[] {
  const { tx, outcome } = write;
  const verdicts = settleMounts(tx, request, write);
  for (const verdict of verdicts) {
    const { service, place, outcome: Outcome } = verdict;
    const Storage = shownName(place.name);
    outcome.warn("service", service, warningOf(verdict));
    outcome.mounts.push({ Service: service, Target: place.target, Storage, Outcome });
  }
  return verdicts.flatMap(({ service, remark }) => (remark?.rule === "left-data" ? service : []));
}

/** Notes the files and the image's `VOLUME` of the services with data, for the next deploy's check. */
export function noteDeploy(
  { tx }: StackWrite,
  wanted: readonly WantedService[],
  deploy: Deploy,
): void {
  const { files = [] } = deploy;
  if (files.length + deploy.seen.size === 0) return;
  for (const { spec, stored } of wanted) {
    const [service] = tx.by("service", "name", spec.Name ?? "");
    if (service === undefined) continue;
    const isWritten = service.specVersion !== stored?.specVersion;
    const hasMoved =
      files.length > 0 && !isSame((service.files ?? files).map(baseName), files.map(baseName));
    const mayNote = hasMoved || isWritten;
    const seen = deploy.seen.get(spec.Name ?? "");
    const mayAdopt = keepsImageVolumes(spec) && seen !== undefined && seen.Paths?.length !== 0;
    if (!mayNote || (writtenBy(service).length === 0 && !mayAdopt)) continue;
    const noted = withImageVolumes(service, deploy);
    put(tx, { ...noted, ...(files.length > 0 && { files }) });
  }
}

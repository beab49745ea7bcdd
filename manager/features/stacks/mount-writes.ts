/** Puts a whole stack's change through the check of mounts (../../volumes/mounts). */

import type { MountRecord, Service } from "../../../shared/domain/objects.ts";
import { imageOf } from "../../../shared/domain/specs/spec-parts.ts";
import { shownName } from "../../../shared/domain/volumes/folders.ts";
import { keepsImageVolumes } from "../../../shared/domain/volumes/image-volumes.ts";
import { writtenBy } from "../../../shared/domain/volumes/storage.ts";
import { isSame } from "../../../shared/util/is-same.ts";
import { judgeMounts, storeMounts } from "../../control/mount-writes.ts";
import { nameKey } from "../../store/schema.ts";
import { writeRecords } from "../../volumes/mounts/records.ts";
import type { Files, MountChange, MountRequest } from "../../volumes/mounts/scene.ts";
import { baseName } from "../../volumes/mounts/twins.ts";
import { membersOf, nameOf } from "./members.ts";
import type { StackWrite } from "./outcome.ts";
import type { Deploy } from "./parse-deploy.ts";
import { put, type WantedService } from "./service-writes.ts";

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

/**
 * @param isRun true if the services stay as they are, and only a run gets the spec
 * @returns the names of the services that leave data behind, unless the request asks for that
 */
export function settleStackMounts(
  write: StackWrite,
  request: Omit<MountRequest, "isAccepted">,
  isRun = false,
): readonly string[] {
  const { tx, outcome } = write;
  const { remarks, ...check } = judgeMounts(tx, request, write);
  const { verdicts, records } = check;
  for (const { service: Name, text: Message, kind } of remarks) {
    const guarded = kind === "doubt" && { IsGuarded: true };
    const list = kind === "warning" ? outcome.warnings : outcome.refusals;
    list.push({ Kind: "service", Name, Message, ...guarded });
  }
  for (const { service, place, outcome: Outcome } of verdicts) {
    const Storage = shownName(place.name);
    outcome.mounts.push({ Service: service, Target: place.target, Storage, Outcome });
  }
  // A run gives a new volume its home, after which nothing else would tell of the nodes' own.
  const isOfNodes = ({ nodeIds }: MountRecord): boolean => nodeIds !== undefined;
  if (isRun) writeRecords(tx, [], records.filter(isOfNodes));
  else storeMounts(tx, check);
  return verdicts.flatMap(({ service, outcome: what, remark }) =>
    what === "leaves" && remark?.weight === "guard" ? service : [],
  );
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

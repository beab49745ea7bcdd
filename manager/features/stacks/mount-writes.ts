/** Puts a whole stack's change through the check of mounts (../../volumes/mounts). */

import { shownName } from "../../../shared/domain/folders.ts";
import type { MountRecord, Service } from "../../../shared/domain/objects.ts";
import { isSame } from "../../../shared/util/is-same.ts";
import { judgeMounts } from "../../control/mount-writes.ts";
import { KINDS, nameKey } from "../../store/schema.ts";
import type { MountRequest } from "../../volumes/mounts/check.ts";
import type { MountChange } from "../../volumes/mounts/leaving.ts";
import { storesMounts, writeRecords } from "../../volumes/mounts/records.ts";
import { writtenBy } from "../../volumes/mounts/storage.ts";
import { baseName, type Files } from "../../volumes/mounts/writers.ts";
import { membersOf, nameOf } from "./members.ts";
import type { StackWrite } from "./outcome.ts";
import type { Deploy } from "./parse-deploy.ts";
import { put, type WantedService } from "./service-writes.ts";

/** Call it after the write. Leaves out the services that were refused. */
export function changesOf(
  { tx }: StackWrite,
  written: readonly WantedService[],
  deploy?: Deploy,
): readonly MountChange[] {
  return written.flatMap(({ spec: { Name = "" }, stored: before }) => {
    const [after] = tx.by("service", "name", Name);
    if (after === undefined || after.specVersion === before?.specVersion) return [];
    return { before, after, imagePaths: deploy?.seen.get(Name)?.Paths };
  });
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
  const { verdicts, remarks, outdated, records } = judgeMounts(tx, request, write);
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
  writeRecords(tx, isRun ? [] : outdated, isRun ? records.filter(isOfNodes) : records);
  return verdicts.flatMap(({ service, outcome: what, remark }) =>
    what === "leaves" && remark?.weight === "guard" ? service : [],
  );
}

/**
 * Notes which files have deployed the services with data, so that a later deploy can tell a rename.
 * For a service of an earlier release, that alone does not raise the level in use.
 */
export function noteFiles(
  { tx }: StackWrite,
  wanted: readonly WantedService[],
  files: readonly string[] = [],
): void {
  if (files.length === 0 || !storesMounts(tx)) return;
  for (const { spec, stored } of wanted) {
    const [service] = tx.by("service", "name", spec.Name ?? "");
    if (service === undefined || writtenBy(service).length === 0) continue;
    const isWritten = service.specVersion !== stored?.specVersion;
    const isDue =
      service.files === undefined
        ? isWritten && (stored === undefined || tx.level >= KINDS.mountRecord.level)
        : !isSame(service.files.map(baseName), files.map(baseName));
    if (isDue) put(tx, { ...service, files });
  }
}

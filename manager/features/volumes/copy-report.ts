/** Describes a copy's record for clients. */

import type { CopySize, VolumeCopy } from "../../../shared/domain/objects.ts";
import type { CopyReport } from "../../../shared/features/volume-copies/copy-report.ts";
import { timestamp } from "../../api/json.ts";
import { awaitsSetAside, isHolder } from "../../volumes/copies.ts";
import { isChanged, isUnique, keptUntil } from "../../volumes/deletion.ts";
import { backupToRestore } from "../../volumes/last-backup.ts";
import type { VolumeRecords } from "../../volumes/records.ts";

export function sizeFields(size: CopySize | undefined): Pick<CopyReport, "Bytes" | "LastWrite"> {
  return size === undefined ? {} : { Bytes: size.bytes, LastWrite: timestamp(size.lastWriteMs) };
}

function stateOf(copy: VolumeCopy): CopyReport["State"] {
  if (copy.fate === "delete") return "being deleted";
  if (copy.fate === "set-aside" || awaitsSetAside(copy)) return "not yet set aside";
  if (copy.isDisputed) return "disputed";
  return copy.isTorn ? "incomplete" : undefined;
}

export function reportCopy(records: VolumeRecords, copy: VolumeCopy): CopyReport {
  const home = records.homeOf(copy.volume);
  const holder = isHolder(home, copy.holder) && !isChanged(copy) ? home : undefined;
  const until = holder && keptUntil(copy);
  const State = stateOf(copy);
  const savedMs = (holder && backupToRestore(records, holder)?.last?.takenMs) ?? 0;
  return {
    ID: copy.id,
    NodeID: copy.nodeId,
    Node: copy.hostname,
    Name: copy.name,
    Role: copy.role,
    ...sizeFields(copy.size),
    IsUnique: isUnique(records, copy),
    ...(savedMs > (copy.copiedMs ?? savedMs) && { PrecedesBackup: true }),
    ...(holder !== undefined && { HeldBy: holder.hostname }),
    ...(until !== undefined && { KeptUntil: timestamp(until) }),
    ...(State !== undefined && { State }),
  };
}

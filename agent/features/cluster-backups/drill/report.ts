/** Makes a drill's last report, within the size that the leader accepts. Pure. */

import { MAX_REPORT_BYTES } from "../../../../shared/domain/topic.ts";
import { titleOf } from "../../../../shared/domain/volumes/folders.ts";
import {
  type DrilledPart,
  type DrillReport,
  MAX_NOTE_LENGTH,
} from "../../../../shared/features/cluster-backups/drills-topic.ts";
import type { InventoryVolume } from "../../../../shared/features/cluster-backups/inventory.ts";
import type { RepositoryAccess } from "../../../../shared/features/volume-backups/repository.ts";
import { messageOf } from "../../../../shared/util/errors.ts";
import { isSame } from "../../../../shared/util/is-same.ts";

const NOT_IN_STATE = "the backup of the state lacks it or its secrets; `skep backup now` adds them";
const RESULTS = ["failed", "no backup", "restored"] as const;
/** The rest is for the message. */
const MAX_PARTS_BYTES = MAX_REPORT_BYTES - 4_096;

/**
 * Judges a volume that the drill could restore with the running cluster's secrets.
 * @param saved what the backup of the state knows of it, which is all that a recovery has
 */
export function volumeResult(
  saved: InventoryVolume | undefined,
  access: RepositoryAccess,
  notes: readonly string[],
): Pick<DrilledPart, "result" | "note"> {
  const isKnown = saved?.repositories.some((one) => isSame(one.access, access)) === true;
  const note = [...(isKnown ? [] : [NOT_IN_STATE]), ...notes].filter(Boolean).join("; ");
  return { result: isKnown ? "restored" : "failed", note };
}

/** @param error has ended the drill early */
export function reportOf(all: readonly DrilledPart[], error?: unknown): DrillReport {
  const rank = ({ name, result }: DrilledPart): number =>
    name === "" ? -1 : RESULTS.indexOf(result);
  let bytes = 0;
  const parts = all
    .map((part) => ({ ...part, note: part.note.slice(0, MAX_NOTE_LENGTH) }))
    .sort((a, b) => rank(a) - rank(b))
    .filter((part) => {
      bytes += new TextEncoder().encode(JSON.stringify(part)).length + 1;
      return bytes <= MAX_PARTS_BYTES;
    });
  const [first, ...others] = all.filter(({ result }) => result === "failed");
  const more = others.length === 0 ? "" : ` (and ${others.length} more)`;
  const failure =
    first && `${first.name === "" ? "the state" : titleOf(first.name)}${more}: ${first.note}`;
  const message = error === undefined ? failure : messageOf(error);
  return {
    state: message === undefined ? "done" : "failed",
    message: (message ?? "").slice(0, MAX_NOTE_LENGTH),
    parts,
    omitted: all.length - parts.length,
    restoreMs: all.reduce((sum, { restoreMs }) => sum + restoreMs, 0),
  };
}

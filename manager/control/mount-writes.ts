/** Puts a client's change of services through the check of mounts (../volumes/mounts). */

import type { Service } from "../../shared/domain/objects.ts";
import type { ServiceId } from "../../shared/util/ids.ts";
import type { ActionContext } from "../api/action.ts";
import type { WriteTx } from "../store/types.ts";
import { writeHome } from "../volumes/home.ts";
import { checkMounts, type MountCheck } from "../volumes/mounts/check.ts";
import { writeRecords } from "../volumes/mounts/records.ts";
import { MOUNT_VERDICTS } from "../volumes/mounts/rules.ts";
import type { MountRequest, MountVerdict } from "../volumes/mounts/scene.ts";

export type Reviewing = Pick<ActionContext, "views" | "review">;

/** Tells the rules what becomes of the services' data, and records that. Call it after their writes. */
export function settleMounts(
  tx: WriteTx,
  request: MountRequest,
  { views, review }: Reviewing,
): readonly MountVerdict[] {
  const check = checkMounts(tx, views, { ...request, accepts: (rule) => review.accepts(rule) });
  review.note(MOUNT_VERDICTS, check.verdicts);
  // The rules see the records that these replace.
  review.afterRules(() => storeMounts(tx, check, review.intent === "run"));
  return check.verdicts;
}

/**
 * For the write of one service.
 * @param read the `VOLUME` paths of images that the request has read. They are not stored
 * @returns warnings for the client
 */
export function settleMountsOf(
  tx: WriteTx,
  id: ServiceId,
  before: Service | undefined,
  context: Reviewing,
  read: Service["imageVolumes"] = [],
): readonly string[] {
  const stored = tx.get("service", id);
  if (stored === undefined || stored.spec === before?.spec) return [];
  const imageVolumes = [...read, ...(stored.imageVolumes ?? [])];
  const after = read.length === 0 ? stored : { ...stored, imageVolumes };
  return settleMounts(tx, { changes: [{ before, after }] }, context).flatMap(warningOf);
}

export function warningOf({ remark }: MountVerdict): readonly string[] {
  return remark === undefined || remark.rule !== undefined ? [] : [remark.text];
}

/** @param isRun true if the services stay as they are */
function storeMounts(
  tx: WriteTx,
  { outdated, records, homeless }: MountCheck,
  isRun: boolean,
): void {
  // A run gives a new volume its home, after which nothing else would tell of the nodes' own.
  const ofNodes = records.filter(({ nodeIds }) => nodeIds !== undefined);
  writeRecords(tx, isRun ? [] : outdated, isRun ? ofNodes : records);
  for (const name of isRun ? [] : homeless) writeHome(tx, tx.get("volumeHome", name), undefined);
}

/**
 * Decides whether Skep deletes a copy automatically. No other code does: a node deletes
 * only on an order, and an order follows from this verdict or from a person's command.
 *
 * |   | the copy                                                     | verdict   |
 * |---|--------------------------------------------------------------|-----------|
 * | A | has changed since it was copied, or is disputed              | `unique`  |
 * | B | is what a failed restore has left of a snapshot              | as F, I   |
 * | C | has no holder, or the holder is no longer the volume's home  | `unique`  |
 * | D | has a holder whose node is not ready, or has lost the volume | `unique`  |
 * | E | is an old one, and its holder has not been in use for a week | `wait`    |
 * | F | is not measured yet, or its volume is on its way             | `wait`    |
 * | G | has a holder whose node has not just confirmed it            | `confirm` |
 * | H | has a holder that its node does not find, or finds empty     | `unique`  |
 * | I | is anything else                                             | `delete`  |
 */

import type { VolumeCopy } from "../../shared/domain/objects.ts";
import type { CopyAnswer } from "../../shared/features/volume-copies/copies-topic.ts";
import type { Instant } from "../../shared/util/clock.ts";
import { isHolder } from "./copies.ts";
import { KEEP_MS } from "./moving.ts";
import type { VolumeRecords } from "./records.ts";
import { isUnderWay } from "./under-way.ts";

export type DeletionVerdict =
  /** It has writes that exist nowhere else, as far as the managers can see. */
  | { readonly kind: "unique" }
  | { readonly kind: "wait"; readonly until?: Instant }
  /** Ask the home's node, and decide again with its answer. */
  | { readonly kind: "confirm" }
  | { readonly kind: "delete" };

const UNIQUE: DeletionVerdict = { kind: "unique" };
const WAIT: DeletionVerdict = { kind: "wait" };

/** @param confirmation what the home's node has just said about the volume */
export function decideDeletion(
  records: VolumeRecords,
  copy: VolumeCopy,
  now: Instant,
  confirmation?: Pick<CopyAnswer, "size">,
): DeletionVerdict {
  const { size, holder } = copy;
  if (isChanged(copy) || copy.isDisputed) return UNIQUE;
  const isBusy = size === undefined || records.movesOf(copy.volume).some(isUnderWay);
  if (copy.snapshot !== undefined) return isBusy ? WAIT : { kind: "delete" };
  const home = records.homeOf(copy.volume);
  if (home === undefined || !isHolder(home, holder)) return UNIQUE;
  if (home.fault !== undefined || records.nodeOf(home.nodeId)?.status.state !== "ready")
    return UNIQUE;
  const until = keptUntil(copy);
  if (copy.role === "old" && until === undefined) return WAIT;
  if (until !== undefined && now < until) return { kind: "wait", until };
  if (isBusy) return WAIT;
  if (confirmation === undefined) return { kind: "confirm" };
  // An empty folder may have taken the place of a disk that is not mounted.
  const holds =
    confirmation.size !== undefined && confirmation.size.files >= Math.min(1, size.files);
  return holds ? { kind: "delete" } : UNIQUE;
}

/** That part of the verdict does not depend on the time. */
export function isUnique(records: VolumeRecords, copy: VolumeCopy): boolean {
  return decideDeletion(records, copy, 0).kind === "unique";
}

export function isChanged({ size, copiedMs = Number.POSITIVE_INFINITY }: VolumeCopy): boolean {
  return (size?.lastWriteMs ?? 0) > copiedMs;
}

/** The end of an old copy's week. */
export function keptUntil({ holder }: VolumeCopy): Instant | undefined {
  return holder?.usedSinceMs === undefined ? undefined : holder.usedSinceMs + KEEP_MS;
}

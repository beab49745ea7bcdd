/**
 * Tells a person where the data of a lost volume are: in a copy on some node, or else in a backup.
 * A backup comes first only if it is newer than every copy.
 */

import type { VolumeCopy, VolumeHome } from "../../shared/domain/objects.ts";
import { UNMARKED } from "../../shared/domain/volume-identity.ts";
import { formatMinute, type Instant } from "../../shared/util/clock.ts";
import { formatBytes } from "../../shared/util/size.ts";
import { awaitsSetAside, canAnswer, copiesOf } from "./copies.ts";
import { binds, isReachable } from "./home.ts";
import { backupAdvice, lastBackupOf } from "./last-backup.ts";
import type { VolumeRecords } from "./records.ts";

export interface Advice {
  /** Whole sentences. */
  readonly text: string;
  /** When an age in the text changes. */
  readonly until?: Instant;
  /** The first command of the text, if it loses no write that the managers know of. */
  readonly safeCommand?: string;
}

export function isLost(records: VolumeRecords, home: VolumeHome): boolean {
  return home.fault !== undefined || !isReachable(records.nodeOf(home.nodeId));
}

/** True for the home's own volume, on a machine that has joined again as a new node. */
function isTheVolume(records: VolumeRecords, { volume, identity }: VolumeCopy): boolean {
  return identity !== "" && identity !== UNMARKED && identity === records.homeOf(volume)?.identity;
}

/** The copy has every write of its volume up to this time. */
function dataTimeOf(records: VolumeRecords, copy: VolumeCopy): Instant {
  if (copy.isInUse || isTheVolume(records, copy)) return Number.MAX_SAFE_INTEGER;
  const writtenMs = copy.size?.lastWriteMs ?? copy.copiedMs ?? copy.meta.createdMs;
  return Math.max(writtenMs, copy.holder === undefined ? 0 : (copy.copiedMs ?? 0));
}

/** Newest first. */
function copiesWithData(records: VolumeRecords, name: string): readonly VolumeCopy[] {
  return copiesOf(records, name)
    .filter(({ isTorn, fate, size, isInUse }) => {
      return !isTorn && fate !== "delete" && (size?.files !== 0 || isInUse);
    })
    .sort((a, b) => dataTimeOf(records, b) - dataTimeOf(records, a));
}

function isUsable(records: VolumeRecords, copy: VolumeCopy): boolean {
  return canAnswer(records.nodeOf(copy.nodeId)) && !awaitsSetAside(copy);
}

/** A node chooses its hostname, and people paste the command. */
export function nodeWord({ hostname, nodeId }: Pick<VolumeCopy, "hostname" | "nodeId">): string {
  return /^\w[\w.-]*$/.test(hostname) ? hostname : nodeId;
}

/** One command takes the copies of one node, so that a task gets its volumes together. */
function onFirstNode(copies: readonly VolumeCopy[]): readonly VolumeCopy[] {
  return copies.filter(({ nodeId }) => nodeId === copies[0]?.nodeId);
}

/** A node is often drained because its volumes have moved away, and it takes no task then. */
function useCommand(records: VolumeRecords, copies: readonly VolumeCopy[]): string {
  const ids = copies.flatMap(({ role, id }) => (role === "other" ? [] : ["--copy", id]));
  const names = copies.map(({ volume }) => volume);
  const node = copies.slice(0, 1).map(nodeWord);
  const isIdle = copies.some(
    ({ nodeId }) => records.nodeOf(nodeId)?.spec.Availability !== "active",
  );
  // A machine that has joined again has the hostname of its earlier node.
  const first = isIdle ? [`docker node update --availability active ${copies[0]?.nodeId} &&`] : [];
  return [...first, "skep volume use", ...names, ...node, ...ids].join(" ");
}

/** Like `host-2 has an old copy of data (1.20 GiB, last written 2026-03-01 04:00 UTC)`. */
function whoHas(copies: readonly VolumeCopy[]): string {
  const each = copies.map(({ role, volume, size, isInUse }) => {
    const facts = isInUse
      ? "a container still runs with it"
      : size && `${formatBytes(size.bytes)}, last written ${formatMinute(size.lastWriteMs)}`;
    return `${role === "old" ? "an old" : "a"} copy of ${volume}${facts ? ` (${facts})` : ""}`;
  });
  return `${copies[0]?.hostname} has ${each.join(" and ")}`;
}

/**
 * For one task's volumes. Returns undefined unless a lost one has a copy or a backup.
 *
 * @param now undefined for a text without ages, which stays true
 */
export function recoveryAdvice(
  records: VolumeRecords,
  homes: readonly VolumeHome[],
  now?: Instant,
): Advice | undefined {
  const lost = homes.filter((home) => isLost(records, home));
  const node = lost[0] && records.nodeOf(lost[0].nodeId);
  const all = lost.map(({ id }) => copiesWithData(records, id));
  const best = all.flatMap((copies) => copies.find((one) => isUsable(records, one)) ?? []);
  const newest = best.filter((copy) => {
    const last = lastBackupOf(records.homeOf(copy.volume), records.backupOf(copy.volume));
    return last === undefined || last.takenMs <= dataTimeOf(records, copy);
  });
  const copies = onFirstNode(newest.length > 0 ? newest : best);
  const isSafe = copies.length > 0 && copies.every((copy) => isTheVolume(records, copy));
  const when =
    node?.status.state === "down" && !isSafe ? "If the node is off for good" : "To use that";
  const ofCopies =
    copies.length > 0 && `${whoHas(copies)}. ${when}: \`${useCommand(records, copies)}\`.`;
  const ofBackups = backupAdvice(lost, records, node, now);
  const sentences = [
    awayText(all, best),
    ...(newest.length > 0 ? [ofCopies, ofBackups?.text] : [ofBackups?.text, ofCopies]),
  ].filter(Boolean);
  if (sentences.length === 0) return undefined;
  return {
    text: sentences.join(" "),
    ...(ofBackups?.until !== undefined && { until: ofBackups.until }),
    ...(isSafe && { safeCommand: useCommand(records, copies) }),
  };
}

/** Asks which data the volumes' tasks shall use, after a restore of the cluster. */
export function disputeAdvice(
  records: VolumeRecords,
  names: readonly string[],
): Advice | undefined {
  const all = names.map((name) =>
    records
      .recordedCopiesOf(name)
      .filter(({ isDisputed }) => isDisputed)
      .sort((a, b) => dataTimeOf(records, b) - dataTimeOf(records, a)),
  );
  const best = all.flatMap((own) => own.find((one) => isUsable(records, one)) ?? own.slice(0, 1));
  const [first] = best;
  if (first === undefined) return undefined;
  const home = records.homeOf(first.volume);
  // One command takes only volumes that have the same home.
  const copies = onFirstNode(best).filter(
    ({ volume }) => (records.homeOf(volume)?.nodeId ?? "") === (home?.nodeId ?? ""),
  );
  const listed = copies.map(({ volume }) => volume).join(" ");
  const away = awayText(all, best);
  const isReady = isUsable(records, first);
  const isRival =
    binds(home) && home.nodeId !== first.nodeId && canAnswer(records.nodeOf(home.nodeId));
  const sentences = [
    away,
    `${whoHas(copies)}, which is newer than the backup that the cluster was restored from.`,
    isReady ? `To go on with it: \`${useCommand(records, copies)}\`.` : "That node is not ready.",
    isRival &&
      `To go on with the data on ${home.hostname}: \`skep volume use ${listed} ${nodeWord(home)}\`.`,
    `To start without it: \`skep volume forget ${listed}\`.`,
  ];
  // Tasks may have written at a home that has not set the volume aside.
  const hasLeft = all.flat().some(({ role, nodeId }) => role === "old" && nodeId === home?.nodeId);
  const isSafe = isReady && away === undefined && (!isRival || hasLeft);
  const text = sentences.filter(Boolean).join(" ");
  return { text, ...(isSafe && { safeCommand: useCommand(records, copies) }) };
}

/** Names the newest copies that are not offered. Each list is one volume's, newest first. */
function awayText(
  all: readonly (readonly VolumeCopy[])[],
  offered: readonly VolumeCopy[],
): string | undefined {
  const away = onFirstNode(all.flatMap(([one]) => (one && !offered.includes(one) ? one : [])));
  return away.length === 0 ? undefined : `${whoHas(away)}, but can't offer that now.`;
}

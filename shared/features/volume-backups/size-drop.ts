/**
 * Finds out from a repository's history whether the newest snapshot may have lost its data. The
 * history is the only input, so the answer outlives elections, moves and a restore of the cluster.
 */
import type { SizeDrop } from "../../domain/objects.ts";
import { formatBytes } from "../../util/size.ts";
import type { DropReport } from "./backup-report.ts";
import { type Snapshot, shortSnapshotId } from "./backups-topic.ts";

export interface Sizes {
  readonly bytes: number;
  /** Absent if the snapshot's tags don't say it. */
  readonly files?: number;
  /** The bytes at each path that the backup's command names (see dumps.ts). */
  readonly dumps?: Readonly<Record<string, number>>;
}

export interface MeasuredSnapshot extends Snapshot, Sizes {
  /**
   * The snapshot was in no drop when it was made. Once its neighbours are removed, its size alone
   * could look like one.
   */
  readonly isSound?: boolean;
}

type Shrinkage = Pick<SizeDrop, "fromBytes" | "toBytes" | "dump">;

function isFarSmaller({ fromBytes, toBytes }: Shrinkage): boolean {
  return toBytes < fromBytes / 2;
}

/** @param open a dump that has shrunk before. It has not recovered if the command no longer names it. */
function shrinkageOf(before: Sizes, after: Sizes, open: string | undefined): Shrinkage | undefined {
  const whole = { fromBytes: before.bytes, toBytes: after.bytes };
  if (isFarSmaller(whole) || (after.files === 0 && (before.files ?? 0) > 0)) return whole;
  const dumps = new Map(Object.entries(after.dumps ?? {}));
  return Object.entries(before.dumps ?? {})
    .filter(([dump]) => dumps.has(dump) || dump === open)
    .map(([dump, fromBytes]) => ({ dump, fromBytes, toBytes: dumps.get(dump) ?? 0 }))
    .find(isFarSmaller);
}

/**
 * Compares each snapshot of the series with the last one that was in no drop. The first is compared
 * with the snapshot before it, because a volume that has replaced another one may be empty too.
 *
 * @param history the repository's snapshots, oldest first
 * @param accepted the id of a snapshot whose size the operator has accepted
 */
export function openDrop(
  history: readonly MeasuredSnapshot[],
  series: string,
  accepted?: string,
): SizeDrop | undefined {
  const own = history.filter((snapshot) => snapshot.series === series);
  let before = own[0] && history[history.indexOf(own[0]) - 1];
  let drop: SizeDrop | undefined;
  for (const snapshot of own) {
    const isSettled = snapshot.isSound === true || snapshot.id === accepted;
    drop = isSettled || before === undefined ? undefined : dropOf(before, snapshot, drop?.dump);
    if (drop === undefined) before = snapshot;
  }
  return drop;
}

export function dropOf(
  before: Omit<MeasuredSnapshot, "series">,
  after: Sizes & Pick<Snapshot, "id">,
  openDump?: string,
): SizeDrop | undefined {
  const shrinkage = shrinkageOf(before, after, openDump);
  const { id: beforeSnapshot, takenMs: beforeMs, bytes: beforeBytes } = before;
  return shrinkage && { snapshot: after.id, beforeSnapshot, beforeMs, beforeBytes, ...shrinkage };
}

/** Returns the open drop of each series, the newest series last. */
export function openDrops(
  history: readonly MeasuredSnapshot[],
  accepted?: string,
): readonly SizeDrop[] {
  const all = new Set(history.map(({ series }) => series));
  return [...all].flatMap((series) => openDrop(history, series, accepted) ?? []);
}

/** Like `dump.gz has 20 B in snapshot 5c1f09ab, but had 1.20 GiB in snapshot 77e0c3d2`. */
export function dropText(drop: SizeDrop): string {
  const { dump = "the volume", fromBytes, toBytes, snapshot, beforeSnapshot } = drop;
  const now = toBytes === 0 ? "is empty" : `has ${formatBytes(toBytes)}`;
  const then = fromBytes === 0 ? "files" : formatBytes(fromBytes);
  const [after, before] = [snapshot, beforeSnapshot].map(shortSnapshotId);
  return `${dump} ${now} in snapshot ${after}, but had ${then} in snapshot ${before}`;
}

export function reportDrop(drop: SizeDrop): DropReport {
  const { snapshot, beforeSnapshot, beforeMs, beforeBytes } = drop;
  const Before = { ID: beforeSnapshot, Time: new Date(beforeMs).toISOString(), Bytes: beforeBytes };
  return { ID: snapshot, Before, Message: dropText(drop) };
}

/**
 * Restored managers don't know the snapshots since the cluster's backup, and those that they know may
 * be gone. No manager knows a snapshot whose node was lost before it could report it. When a
 * volume's data are needed in either case, the leader asks its repository, as a restore would.
 */

import type { ListedBackup, VolumeBackup, VolumeHome } from "../../../shared/domain/objects.ts";
import type { BackupReport } from "../../../shared/features/volume-backups/backups-topic.ts";
import type { Instant } from "../../../shared/util/clock.ts";
import type { ReadTx, WriteTx } from "../../store/types.ts";
import { isDisputed } from "../../volumes/copies.ts";
import { binds } from "../../volumes/home.ts";
import { failedRunMs, predatesRestore } from "../../volumes/last-backup.ts";
import { isLost, recordsOf } from "../../volumes/records.ts";
import { accessOf, orRefusal } from "../../volumes/repository-access.ts";
import type { Listing } from "./listings.ts";
import { readerOf, secretsOf } from "./request.ts";

/** Each listing is a process of restic on some node. */
const MAX_AT_ONCE = 4;
const RETRY_MS = 600_000;

export interface Relisting {
  readonly orders: ReadonlyMap<string, Listing>;
  readonly writes: readonly ((tx: WriteTx) => void)[];
  readonly wakeAt: Instant;
}

interface Question {
  readonly id: string;
  readonly listing: Listing;
  /** Set when the node has failed, or has answered what the record now says. */
  nextMs?: Instant;
}

export class Relister {
  readonly #newId: () => string;
  /** By the volume's name. */
  #questions = new Map<string, Question>();

  constructor(newId: () => string) {
    this.#newId = newId;
  }

  plan(
    tx: ReadTx,
    reportOf: (listing: Listing, id: string) => BackupReport | undefined,
    now: Instant,
  ): Relisting {
    const records = recordsOf(tx);
    const [earlier, orders] = [this.#questions, new Map<string, Listing>()];
    const writes: Relisting["writes"][number][] = [];
    let wakeAt = Infinity;
    this.#questions = new Map();
    for (const record of tx.all("volumeBackup")) {
      const home = records.homeOf(record.id);
      if (!binds(home)) continue;
      const restored = predatesRestore(records, record) ? records.restored : undefined;
      const atMs = restored?.atMs ?? failedRunMs(record);
      if (atMs === undefined) continue;
      const isNeeded = isLost(records, home) || (restored && isDisputed(records, home.id));
      const listing = isNeeded ? listingOf(tx, record) : undefined;
      if (listing === undefined) continue;
      const known = earlier.get(record.id);
      const isKnown = known?.listing.nodeId === listing.nodeId && now < (known.nextMs ?? Infinity);
      const question = isKnown ? known : { id: `list-${this.#newId()}`, listing };
      this.#questions.set(record.id, question);
      const report = question.nextMs === undefined ? reportOf(listing, question.id) : undefined;
      if (report?.state === "failed") question.nextMs = now + RETRY_MS;
      if (report?.state === "done") {
        // After a failed run, a snapshot from a wrong clock must not pass for that run's.
        const snapshots =
          report.snapshots?.filter(({ takenMs }) => restored || takenMs <= now) ?? [];
        const listed = listedOf(record, home, { ...report, snapshots }, { ...restored, atMs });
        // A node that is cut off may still be at work on its snapshot.
        const againMs = restored === undefined ? now + RETRY_MS : Infinity;
        if (isSameListed(record.listed, listed)) question.nextMs = againMs;
        else writes.push((next) => writeListed(next, record, listed));
      }
      if (question.nextMs !== undefined) wakeAt = Math.min(wakeAt, question.nextMs);
      else if (orders.size < MAX_AT_ONCE) orders.set(question.id, listing);
    }
    return { orders, writes, wakeAt };
  }
}

/** Returns undefined where `skep volume snapshots` would be refused. That command tells the reason. */
function listingOf(tx: ReadTx, { id, acceptedSnapshot }: VolumeBackup): Listing | undefined {
  const listing = orRefusal(() => {
    const access = accessOf(tx, secretsOf(tx, id), id);
    const accepted = acceptedSnapshot !== undefined && { acceptedSnapshot };
    const order = { action: "list", access, ...accepted } as const;
    return { nodeId: readerOf(tx, id, undefined).id, order };
  });
  return typeof listing === "string" ? undefined : listing;
}

/**
 * After the cluster's backup, the volume may have begun a series that the managers don't know.
 * `backupMs` is undefined after a failed run, whose series they know.
 */
export function listedOf(
  { last, meta }: VolumeBackup,
  home: VolumeHome,
  { snapshots = [], drops = [] }: BackupReport,
  { backupMs, atMs }: { readonly backupMs?: Instant; readonly atMs: Instant },
): ListedBackup {
  const own = snapshots.filter(({ series }) => series === home.series);
  // A run gives the home a series even if it never makes a snapshot.
  const isOpen = backupMs !== undefined && (home.isRestored === true || own.length === 0);
  // The cluster's backup may itself be that of restored managers.
  const knownMs = Math.min(backupMs ?? Infinity, last?.endedMs ?? meta.createdMs);
  const newest =
    (isOpen ? snapshots : own).findLast(({ takenMs }) => takenMs > knownMs) ??
    own.find(({ id }) => id === last?.snapshot) ??
    own.at(-1);
  const drop = drops.find(({ snapshot }) => snapshot === newest?.id);
  return {
    restoredMs: atMs,
    snapshot: drop?.beforeSnapshot ?? newest?.id ?? "",
    takenMs: drop?.beforeMs ?? newest?.takenMs ?? 0,
    precedesDrop: drop !== undefined,
  };
}

function isSameListed(a: ListedBackup | undefined, b: ListedBackup): boolean {
  return (
    a?.restoredMs === b.restoredMs && a.snapshot === b.snapshot && a.precedesDrop === b.precedesDrop
  );
}

function writeListed(tx: WriteTx, record: VolumeBackup, listed: ListedBackup): void {
  if (tx.get("volumeBackup", record.id) === record)
    tx.update("volumeBackup", { ...record, listed });
}

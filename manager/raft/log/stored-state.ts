/**
 * Loads a manager's raft state, and makes the first records of a new cluster or of a sole survivor.
 */

import { type Entry, EntryType, isConfChange, MemoryStorage } from "raft-ts";
import { releasesWith } from "../../../shared/domain/feature-level.ts";
import { withLevelNote, withoutLevelNote } from "../../../shared/domain/migration/raft-files.ts";
import { ClusterError } from "../../../shared/util/errors.ts";
import type { Logger } from "../../../shared/util/logger.ts";
import {
  applyMemberChange,
  encodeMembership,
  findMember,
  type MemberAddress,
  type MemberChange,
  type MemberList,
  NO_MEMBERS,
  parseMember,
} from "../membership.ts";
import { crc32 } from "./adapters/crc32.ts";
import { type Disk, join, replaceFile } from "./disk.ts";
import { isSound, laterEntry } from "./entry-fault.ts";
import type { StoredLog } from "./log-replay.ts";
import { changeEntry, decideChange } from "./member-entry.ts";
import type { SnapshotMeta } from "./snapshot-file.ts";
import type { SnapshotStore } from "./snapshot-store.ts";
import type { StateFormat } from "./state-format.ts";
import type { WalRecord } from "./wal-record.ts";
import { WAY_OUT } from "./way-out.ts";

const IDENTITY_FILE = "identity.json";

export interface Identity {
  readonly clusterId: string;
  readonly nodeId: string;
  readonly raftId: number;
  /** The leader named them at the join. */
  readonly peers: readonly MemberAddress[];
  /** The highest feature level in the log and the snapshots. Absent: the base level. */
  readonly level?: number;
}

export async function readIdentity(disk: Disk, dir: string): Promise<Identity | undefined> {
  const bytes = await disk.readFile(join(dir, IDENTITY_FILE));
  if (bytes === undefined) return undefined;
  try {
    const { version, crc, ...identity } = JSON.parse(
      new TextDecoder().decode(bytes),
    ) as Identity & {
      readonly version: number;
      readonly crc?: number;
    };
    if (version === 1 && Number.isSafeInteger(identity.raftId) && crc === checksum(identity)) {
      const peers = identity.peers.map(parseMember).filter((peer) => peer !== undefined);
      return { ...identity, clusterId: withoutLevelNote(identity.clusterId), peers };
    }
  } catch (error) {
    if (!(error instanceof SyntaxError)) throw error;
  }
  throw new ClusterError(
    "DATA_LOSS",
    `${join(dir, IDENTITY_FILE)} is damaged, it is not a version 1 identity: ${WAY_OUT}`,
  );
}

export async function writeIdentity(disk: Disk, dir: string, identity: Identity): Promise<void> {
  const { clusterId, level } = identity;
  const noted =
    level === undefined
      ? identity
      : { ...identity, clusterId: withLevelNote(clusterId, level, releasesWith(level)) };
  const document = { version: 1, ...noted, crc: checksum(noted) };
  const text = `${JSON.stringify(document, undefined, 2)}\n`;
  await replaceFile(disk, dir, IDENTITY_FILE, new TextEncoder().encode(text));
}

/** A flipped digit could give this manager another member's id. */
function checksum(identity: Identity): number {
  return crc32(new TextEncoder().encode(JSON.stringify(identity)));
}

export async function removeLeftovers(disk: Disk, dirs: readonly string[]): Promise<void> {
  for (const dir of dirs) {
    const names = await disk.list(dir);
    for (const name of names) await disk.remove(join(dir, name));
    if (names.length > 0) await disk.syncDir(dir);
  }
}

export interface LoadedState {
  readonly storage: MemoryStorage;
  readonly hardState: StoredLog["hardState"];
  /** As of the snapshot; later entries are applied again. */
  readonly membership: MemberList;
  readonly snapshot: SnapshotMeta | undefined;
}

/**
 * Throws DATA_LOSS if log and snapshots do not fit. A damaged snapshot is harmless if the log
 * continues from an older one.
 */
export async function loadState(
  log: StoredLog,
  snapshots: SnapshotStore,
  logger: Logger,
  format: StateFormat,
): Promise<LoadedState> {
  const snapshot = await newestIntact(log, snapshots, logger);
  const storage = new MemoryStorage();
  const at = snapshot?.index ?? 0;
  if (snapshot !== undefined) {
    const { index, term, confState, membership } = snapshot;
    const data = encodeMembership(membership);
    storage.applySnapshot({ meta: { index, term, confState }, data });
  }
  const entries = log.entries.filter((entry) => entry.index > at);
  const first = entries[0];
  if (first !== undefined && first.index !== at + 1) {
    throw lost(`the log begins at entry ${first.index}, the newest snapshot is at ${at}`);
  }
  const later = laterEntry(entries, format);
  if (later !== undefined) throw new ClusterError("FAILED_PRECONDITION", `the raft log's ${later}`);
  storage.append(entries.map((entry) => readable(entry, format, logger)));
  // Snapshots contain only committed entries.
  const commit = Math.max(log.hardState.commit, log.marks.at(-1)?.index ?? 0);
  if (commit > storage.lastIndex()) {
    throw lost(`entry ${commit} was committed, the log ends at ${storage.lastIndex()}`);
  }
  // The snapshot's term may be newer.
  const term = Math.max(log.hardState.term, snapshot?.term ?? 0);
  const hardState = { ...log.hardState, term, commit };
  storage.setHardState(hardState);
  return { storage, hardState, membership: snapshot?.membership ?? NO_MEMBERS, snapshot };
}

/**
 * Every manager skips an unreadable entry. Peers would refuse it, so an empty one takes its place.
 */
function readable(entry: Entry, format: StateFormat, logger: Logger): Entry {
  if (isSound(entry, format)) return entry;
  const { index, term } = entry;
  logger.error({ index, term }, "an entry of the raft log can't be read: every manager skips it");
  return { index, term, type: EntryType.Normal, data: new Uint8Array(0) };
}

async function newestIntact(
  log: StoredLog,
  snapshots: SnapshotStore,
  logger: Logger,
): Promise<SnapshotMeta | undefined> {
  let damage: ClusterError | undefined;
  for (const mark of [...log.marks].reverse()) {
    if (damage !== undefined && !covers(log, mark.index)) break;
    try {
      const meta = await snapshots.verify(mark);
      if (damage !== undefined) tellFallback(logger, damage, mark.index);
      return meta;
    } catch (error) {
      // A read error is not data loss: the next start may succeed.
      if (!(error instanceof ClusterError) || error.code !== "DATA_LOSS") throw error;
      damage ??= error;
    }
  }
  if (damage === undefined) return undefined;
  if (covers(log, 0)) {
    tellFallback(logger, damage, 0);
    return undefined;
  }
  throw new ClusterError(
    "DATA_LOSS",
    `${damage.message}, and the log continues from no older snapshot: ${WAY_OUT}`,
    { cause: damage },
  );
}

function covers({ entries, marks }: StoredLog, index: number): boolean {
  const [first, last] = [entries[0], entries.at(-1)];
  if (first === undefined || last === undefined) return false;
  return first.index <= index + 1 && last.index >= (marks.at(-1)?.index ?? 0);
}

function tellFallback(logger: Logger, damage: ClusterError, from: number): void {
  const what = from === 0 ? "the beginning of the log" : `the older snapshot at entry ${from}`;
  logger.error({ reason: damage.message, from }, `a snapshot is damaged: recovering from ${what}`);
}

function lost(what: string): ClusterError {
  return new ClusterError("DATA_LOSS", `the write-ahead log is incomplete: ${what}; ${WAY_OUT}`);
}

export function bootstrapRecords(self: MemberAddress): WalRecord[] {
  return [
    { kind: "entry", entry: changeEntry({ kind: "add-voter", member: self }, 1, 1) },
    { kind: "hard-state", term: 1, vote: 0, commit: 1 },
  ];
}

/** All entries count as committed, since some may have been acknowledged. */
export function soleSurvivorRecords(state: LoadedState, self: MemberAddress): WalRecord[] {
  const { storage, hardState } = state;
  const membership = membershipAt(state, storage.lastIndex());
  const changes: MemberChange[] = [];
  const before = findMember(membership, self.raftId);
  if (before === undefined || before.learner) changes.push({ kind: "add-voter", member: self });
  else if (before.addr !== self.addr) changes.push({ kind: "update", member: self });
  for (const { raftId } of membership.members) {
    if (raftId !== self.raftId) changes.push({ kind: "remove", raftId });
  }
  const term = Math.max(hardState.term, 1);
  const first = storage.lastIndex() + 1;
  const entries = changes.map((change, i) => changeEntry(change, term, first + i));
  return [
    ...entries.map((entry): WalRecord => ({ kind: "entry", entry })),
    { kind: "hard-state", term, vote: hardState.vote, commit: first + changes.length - 1 },
  ];
}

export function membershipAt({ storage, membership }: LoadedState, index: number): MemberList {
  const entries = storage.entries(storage.firstIndex(), index + 1, Infinity);
  let result = membership;
  for (const entry of typeof entries === "string" ? [] : entries) {
    if (!isConfChange(entry)) continue;
    const decided = decideChange(result, entry);
    if ("change" in decided) result = applyMemberChange(result, decided.change);
  }
  return result;
}

/**
 * The orders that make a node back volumes up or list their snapshots, and its reports on them. An
 * order's key is the id of its run or query. Orders carry secrets, so the leader withdraws each as
 * soon as it has the outcome. A node ends its work on a withdrawn order, and drops the report.
 */

import type { SizeDrop } from "../../domain/objects.ts";
import type { Topic } from "../../domain/topic.ts";
import {
  boolean,
  choice,
  conform,
  integer,
  list,
  object,
  refuse,
  show,
  string,
} from "../../util/document.ts";
import type { TaskId } from "../../util/ids.ts";
import { plainLine } from "../../util/plain-text.ts";
import { MAX_DUMP_LENGTH } from "./dumps.ts";
import type { RepositoryAccess } from "./repository.ts";

export const KEEP_UNITS = ["last", "hourly", "daily", "weekly", "monthly", "yearly"] as const;
export type KeepRule = { readonly [Unit in (typeof KEEP_UNITS)[number]]?: number };

/** Another volume's repository in the same place. */
export interface Neighbour {
  readonly name: string;
  readonly location: string;
}

/** Says where the snapshots of a volume, or of the cluster, go. */
export interface BackupTarget {
  readonly name: string;
  /** Marks the snapshots of these data. The rule removes no snapshot of another series. */
  readonly series: string;
  readonly access: RepositoryAccess;
  /** The backup fails unless the repository has a snapshot of this series. */
  readonly heldSeries?: string;
  /** The backup makes no repository if all of these are gone. */
  readonly neighbours?: readonly Neighbour[];
  /** The names of earlier homes that a person has declared off. Their locks hold nothing. */
  readonly deadHosts: readonly string[];
}

export interface VolumeToBackUp extends BackupTarget {
  /** See volume-identity.ts. The backup fails if the node has another volume of the name. */
  readonly identity: string;
  /** The backup warns if this is true, and the repository has no snapshot of the series. */
  readonly hasBackup: boolean;
  /** The operator has accepted this snapshot's size. */
  readonly acceptedSnapshot?: string;
  /** The paths that the command names in the volume (see dumps.ts). */
  readonly dumps?: readonly string[];
}

/** Runs in the running task of this slot. */
export interface BackupCommand {
  readonly argv: readonly string[];
  /** Set if the command has a pipeline. The probe succeeds if a failing part fails that pipeline. */
  readonly probe?: readonly string[];
  readonly serviceId: string;
  readonly slot: number;
}

/** Backs up the volumes of one task together, so that their snapshots fit each other. */
export interface BackupOrder {
  readonly action: "back-up";
  readonly volumes: readonly VolumeToBackUp[];
  readonly keep: KeepRule;
  /** Such a run frees unused data only once a day. */
  readonly isScheduled?: boolean;
  /** Such a run then rewrites at most this much of a repository, and leaves the rest to the next runs. */
  readonly maxRepackMiB?: number;
  /** A scheduled run then reports the last snapshots again, if no volume has changed since. */
  readonly skipsUnchanged?: boolean;
  /** The task whose volumes these are, if one is on the node. */
  readonly taskId?: TaskId;
  /** Runs before the first pass. */
  readonly command?: BackupCommand;
  /** The tasks that may write the volumes are paused for at most this long. With 0 they run on. */
  readonly pauseMs: number;
}

export interface ListOrder {
  readonly action: "list";
  readonly access: RepositoryAccess;
  /** Only the snapshots whose id begins with this are listed. */
  readonly prefix?: string;
  /** Later snapshots are left out, so that they leave room for older ones. */
  readonly untilMs?: number;
  readonly acceptedSnapshot?: string;
}

/**
 * How a snapshot was taken: while its writers were paused or stopped, while they ran and after a
 * command had made a dump, or while they ran and without a command.
 */
export const HOWS = ["still", "dump", "live"] as const;
export type How = (typeof HOWS)[number];

export interface Snapshot {
  readonly id: string;
  readonly takenMs: number;
  /** The size of the files, before restic compresses them. */
  readonly bytes: number;
  readonly series: string;
  /** Absent if the snapshot's tags don't say it. */
  readonly how?: How;
}

/** @param byLabels true if the service's backups now run a command and pause no task */
export function hasOnlyDump(how: How | undefined, byLabels: boolean): boolean {
  return how === undefined ? byLabels : how === "dump";
}

const STEPS = ["queued", "opening", "command", "copying", "paused", "pruning"] as const;
export type BackupStep = (typeof STEPS)[number];

export interface BackupReport {
  readonly state: BackupStep | "done" | "failed";
  /** The error of a failure, a warning about a success, or why a step makes no progress. */
  readonly message?: string;
  /** The step waits for a path that does not answer. */
  readonly isPathSilent?: true;
  readonly doneBytes?: number;
  readonly totalBytes?: number;
  /** How long the tasks were paused. */
  readonly pausedMs?: number;
  /** A backup has one for each volume of its order. A list has the newest ones, oldest first. */
  readonly snapshots?: readonly Snapshot[];
  /** The open drops of a backup's volumes, or of a list's series. */
  readonly drops?: readonly SizeDrop[];
}

/** About so many fit into a report. */
export const MAX_SNAPSHOTS = 180;
export const MAX_LISTED_DROPS = 4;
const MAX_MESSAGE_LENGTH = 600;

const COUNT = integer(0, Number.MAX_SAFE_INTEGER);
/** The year 9999 ends then. */
const INSTANT = integer(0, 253_402_300_799_999);
const DROP = object({
  snapshot: string,
  beforeSnapshot: string,
  beforeMs: INSTANT,
  beforeBytes: COUNT,
  dump: string,
  fromBytes: COUNT,
  toBytes: COUNT,
});
const REPORT = object({
  state: choice(...STEPS, "done", "failed"),
  message: string,
  isPathSilent: boolean,
  doneBytes: COUNT,
  totalBytes: COUNT,
  pausedMs: COUNT,
  snapshots: list(
    object({ id: string, takenMs: INSTANT, bytes: COUNT, series: string, how: choice(...HOWS) }),
  ),
  drops: list(DROP),
});

export function isSnapshotId(text: string): boolean {
  return /^[0-9a-f]{64}$/.test(text);
}

export function isSeries(text: string): boolean {
  return /^[0-9a-z]{1,25}$/.test(text);
}

export function shortSnapshotId(id: string): string {
  return id.slice(0, 8);
}

function parseSnapshot(snapshot: Partial<Snapshot> | undefined): Snapshot {
  const { id = "", takenMs = 0, bytes = 0, series = "", how } = snapshot ?? {};
  if (!isSnapshotId(id)) refuse("snapshots", `${show(id)}: expected a snapshot's id`);
  if (!isSeries(series)) refuse("snapshots", `${show(series)}: expected the id of a series`);
  return { id, takenMs, bytes, series, ...(how && { how }) };
}

function parseDrop(drop: Partial<SizeDrop> | undefined): SizeDrop {
  const { snapshot = "", beforeSnapshot = "", dump } = drop ?? {};
  const { beforeMs = 0, beforeBytes = 0, fromBytes = 0, toBytes = 0 } = drop ?? {};
  const faulty = [snapshot, beforeSnapshot].find((id) => !isSnapshotId(id));
  if (faulty !== undefined) refuse("drops", `${show(faulty)}: expected a snapshot's id`);
  const named = dump && { dump: plainLine(dump, MAX_DUMP_LENGTH) };
  return { snapshot, beforeSnapshot, beforeMs, beforeBytes, fromBytes, toBytes, ...named };
}

function parseReport(document: unknown): BackupReport {
  const report = conform(document, REPORT, "");
  const { state, message, doneBytes = 0, totalBytes = 0, pausedMs = 0, snapshots = [] } = report;
  if (state === undefined) refuse("state", "expected the state of a backup");
  return {
    state,
    ...(message && { message: plainLine(message, MAX_MESSAGE_LENGTH) }),
    ...(report.isPathSilent && { isPathSilent: true }),
    doneBytes,
    totalBytes,
    pausedMs,
    snapshots: snapshots.map(parseSnapshot),
    ...(report.drops && { drops: report.drops.map(parseDrop) }),
  };
}

export const BACKUPS: Topic<BackupOrder | ListOrder, BackupReport> = {
  name: "volume-backups",
  parseReport,
  maxReports: 1_000,
};

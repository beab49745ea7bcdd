/** What the routes about backups answer. */
import type { CommandLine } from "../../util/command-line.ts";
import type { BackupStep, How } from "./backups-topic.ts";

/** A part of a volume's row in GET /skep/v1/volumes, and of the live state. */
export interface BackupSummary {
  /** Empty if no service asks for backups any more. */
  readonly Schedule: string;
  readonly IsRunning: boolean;
  /** The last good backup of the volume's present data. */
  readonly Last?: { readonly Snapshot: string; readonly Time: string; readonly Bytes: number };
  /** Why the last run failed, or a warning about it. */
  readonly Error?: string;
  readonly Warning?: string;
  /** Says what has shrunk. `Last` is then the last backup before that. */
  readonly Drop?: string;
  /** Why the volume is not backed up, until the operator accepts that. */
  readonly Stopped?: string;
  /** The command that brings the last backup back, if the volume or its home is lost. */
  readonly Restore?: CommandLine;
}

/** A repository in a folder. Skep can't tell whether that folder is on the node's own disk. */
export interface FolderRepository {
  readonly Volume: string;
  /** The node that made the last good backup. */
  readonly NodeID: string;
  /** The name of the secret that holds the folder's path. */
  readonly Secret: string;
}

export interface BackupStart {
  /** The names of the homes that a new run backs up. */
  readonly Volumes?: readonly string[];
  readonly Run: string;
  /** True if the run began before the request, so that its snapshot may lack the latest writes. */
  readonly WasUnderWay: boolean;
}

export interface BackupProgress {
  readonly State: BackupStep | "done" | "failed";
  readonly Message?: string;
  readonly DoneBytes?: number;
  readonly TotalBytes?: number;
  readonly Snapshot?: string;
  readonly PausedSeconds?: number;
  /** The mounts that the service may write and that the backup lacks, each with the reason. */
  readonly LeftOut?: readonly string[];
}

export interface SnapshotReport {
  readonly ID: string;
  readonly Time: string;
  readonly Bytes: number;
  readonly Series: string;
  /** False for a snapshot of an earlier volume of the name, or of another cluster's. */
  readonly IsOfPresentData: boolean;
  readonly How?: How;
}

export interface DropReport {
  /** The id of the series' newest snapshot, which is far smaller than `Before`. */
  readonly ID: string;
  readonly Before: Pick<SnapshotReport, "ID" | "Time" | "Bytes">;
  readonly Message: string;
}

export interface SnapshotList {
  readonly Query: string;
  /** Oldest first. It is absent while the node reads the repository. */
  readonly Snapshots?: readonly SnapshotReport[];
  readonly Drops?: readonly DropReport[];
  /** True if the volume's service now has a backup command, and no pause. */
  readonly ReliesOnDump?: boolean;
  /** Why the node could not read it. */
  readonly Error?: string;
  readonly Warning?: string;
}

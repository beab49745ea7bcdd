/** What the routes of `skep recover` answer. */
import type { BackupSecrets } from "../../domain/objects.ts";
import type { SnapshotReport } from "../volume-backups/backup-report.ts";

export const RECOVERY_PATH = "/skep/v1/recovery";

export type ChosenSnapshot = Pick<SnapshotReport, "ID" | "Time" | "Bytes" | "How">;

export type OldNodeState =
  /** Nothing answers at its address. */
  | "silent"
  /** Some machine answers there. A worker has no port on which it could say who it is. */
  | "answers"
  /** The node itself answers there, as a manager. */
  | "manages"
  /** A person has declared it off for good. */
  | "lost";

/** A node of the backup that has not reported to the recovered cluster. */
export interface OldNode {
  readonly ID: string;
  readonly Hostname: string;
  readonly Addr: string;
  readonly WasManager: boolean;
  readonly State: OldNodeState;
}

/** A volume or a folder that is not back. */
export interface MissingVolume {
  readonly Name: string;
  /** Of a folder, or of the one that the volume binds. */
  readonly Path?: string;
  /** The nodes that had it. */
  readonly NodeIDs: readonly string[];
  readonly Services: readonly string[];
  readonly Snapshot?: ChosenSnapshot;
  /** Set if a person must choose, as `Note` explains. */
  readonly Choices?: readonly ChosenSnapshot[];
  /** The names of the secrets that open its repository. */
  readonly Secrets?: BackupSecrets;
  /** Set if that snapshot paused no task, so that only its dump is reliable. */
  readonly Dump?: "saved" | "restored";
  /** Why there is no snapshot, or what a person should know of the chosen one. */
  readonly Note?: string;
  /** True if the repository can't be read, or has lost the snapshots that it had. */
  readonly IsFaulty?: boolean;
  /** The id of its restore, while that is under way. */
  readonly Move?: string;
}

/** Data that Skep neither backs up nor awaits, because it can't tell which node has them. */
export interface UnsavedMount {
  readonly Service: string;
  readonly Source: string;
}

export interface Survey {
  readonly ClusterID: string;
  /** The backup of the state. It is absent if this machine manages the recovered cluster already. */
  readonly Backup?: ChosenSnapshot & { readonly Version: string };
  /** This machine's id and address in the recovered cluster. */
  readonly Self?: { readonly ID: string; readonly Addr: string };
  readonly Services: number;
  readonly Nodes: readonly OldNode[];
  readonly Volumes: readonly MissingVolume[];
  readonly Unsaved: readonly UnsavedMount[];
  /** The sites' host names. */
  readonly Hosts: readonly string[];
  readonly FloatingAddresses: readonly string[];
  readonly HasAutolock: boolean;
}

export interface Replacement {
  /** The labels that the node has got, so that it meets the lost nodes' constraints. */
  readonly Labels: readonly string[];
}

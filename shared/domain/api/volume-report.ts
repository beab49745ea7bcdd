/** What GET /skep/v1/volumes answers. */

import type { BackupSummary } from "../../features/volume-backups/backup-report.ts";
import type { CopyReport } from "../../features/volume-copies/copy-report.ts";
import type { Advice } from "../advice.ts";
import type { NodeState } from "../objects.ts";

export type VolumeState =
  | "ready"
  | "new"
  | "no home yet"
  | "not local"
  | "disputed"
  | "missing"
  | "replaced"
  | "node removed"
  | `node ${NodeState | "drained" | "paused"}`
  /** These go on with the node and the step, which `Moving` and `Move` have as values. */
  | `${"moving to" | "restoring on"} ${string}`;

export interface VolumeReport {
  /** A volume's name, or a folder's path. */
  readonly Name: string;
  /** Only for a folder: the names of the homes that services have for it, like `shop_db:/srv/pg`. */
  readonly Homes?: readonly string[];
  /** The home's id and hostname; empty without a home. */
  readonly NodeID: string;
  readonly Node: string;
  readonly State: VolumeState;
  /** While a move or a restore is under way. */
  readonly Moving?: { readonly To: string; readonly IsRestore: boolean };
  /** Tells the home's volume from a later one of the same name: see volume-identity.ts. */
  readonly Identity?: string;
  /** The names of the services that the home binds. */
  readonly Services: readonly string[];
  /** About the last start on a new volume. */
  readonly Warning?: string;
  /**
   * The volume's last move, while that is under way or if it has failed.
   * While there is advice, it leaves out a failed move of the current data.
   */
  readonly Move?: { readonly To: string; readonly Step: string; readonly Error?: string };
  /** Why the volume does not follow its service to another node. */
  readonly StaysBecause?: string;
  readonly OldCopies?: readonly OldCopyReport[];
  /** Those besides the current one. `skep volume ls` adds that, from GET /skep/v1/volume-copies. */
  readonly Copies?: readonly CopyReport[];
  /** Says what can stand in for a lost volume, or names a copy that a person must decide about. */
  readonly Advice?: string;
  /** The same advice as a list. */
  readonly Choice?: Advice;
  readonly Backup?: BackupSummary;
  /** Only while the home's node is down or removed. */
  readonly Source?: VolumeSource;
  /** With `Source`: the other volumes and folders of the tasks that use this one. */
  readonly Beside?: readonly string[];
  /** With `Source`: its services that start without it on any node that takes them. */
  readonly FailsOver?: readonly string[];
}

/** Where the newest data of a volume are, now that its node is gone. */
export type VolumeSource =
  /** No task has used the volume, or its machine has joined again. It needs no command. */
  | { readonly Kind: "unneeded" }
  /** The other replicas fill an empty volume. */
  | { readonly Kind: "replicas" }
  /** A node still measures a copy that may be the newest. */
  | { readonly Kind: "unknown" }
  | {
      readonly Kind: "copy";
      readonly NodeID: string;
      readonly Node: string;
      /** Absent for a copy that has the volume's own name. */
      readonly Copy?: string;
      /** The copy lacks later writes. Absent if it has them all. */
      readonly Time?: string;
    }
  /** Restored managers may not know the snapshot. */
  | { readonly Kind: "backup"; readonly Snapshot?: string }
  | { readonly Kind: "none" };

/** What a volume's earlier home keeps after a move or a restore. */
export interface OldCopyReport {
  readonly Node: string;
  /** The copy's name on that node. Absent until the node has set the copy aside. */
  readonly Name?: string;
  /** Absent until a task has run at the new home, and if that lacks some of the copy's writes. */
  readonly KeptUntil?: string;
  readonly IsUnique?: boolean;
}

export interface VolumePolicy {
  readonly Policy: "home" | "anywhere";
}

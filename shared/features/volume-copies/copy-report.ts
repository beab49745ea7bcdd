/** What the routes about the copies of volumes answer. */
import type { CopyRole } from "../../domain/objects.ts";
import type { VolumeFault } from "../../domain/volumes/volume-identity.ts";
import type { MoveReport } from "../volume-moves/move-report.ts";

export interface CopyReport {
  /** For `--copy`. Empty for the current copy, and for a volume that has no record. */
  readonly ID: string;
  readonly NodeID: string;
  readonly Node: string;
  /** The copy's name on that node. */
  readonly Name: string;
  readonly Role: "current" | CopyRole;
  /** Both are absent until the node has measured the copy. */
  readonly Bytes?: number;
  readonly LastWrite?: string;
  /** It has writes that exist nowhere else, as far as Skep can see, so only a person deletes it. */
  readonly IsUnique: boolean;
  /** The last backup has this copy's data, or newer ones. Skep keeps the copy all the same. */
  readonly PrecedesBackup?: true;
  /** The node whose copy was made from this one, or from which this incoming copy was made. */
  readonly HeldBy?: string;
  /** When Skep deletes it, if the holder is healthy then. */
  readonly KeptUntil?: string;
  readonly State?: "not yet set aside" | "incomplete" | "disputed" | "being deleted";
}

export interface CopySurvey {
  /** False while some node still lists or measures. */
  readonly IsDone: boolean;
  readonly Volumes: readonly {
    readonly Name: string;
    readonly Copies: readonly CopyReport[];
    /** Set if the list of the home's node lacks the volume that had the data. */
    readonly Fault?: VolumeFault;
  }[];
}

export interface DeletionReport {
  readonly Copies: readonly Pick<CopyReport, "ID" | "NodeID" | "Node" | "Name">[];
}

export interface DeletionProgress {
  readonly IsDone: boolean;
  /** The node is down, and deletes the copy when it returns. */
  readonly IsDeferred?: boolean;
  readonly Error?: string | undefined;
  /** The deletion has failed because a container uses the copy. */
  readonly IsInUse?: true;
}

export interface UseReport {
  readonly Node: string;
  /** Absent if the node's copies were the current ones already. */
  readonly Move?: MoveReport;
  /** Skep can't stop a task there. */
  readonly IsHomeDown?: boolean;
  /** The folders that had another home, once for each service. */
  readonly Folders?: readonly {
    readonly Path: string;
    readonly From: string;
    readonly IsHomeDown: boolean;
  }[];
}

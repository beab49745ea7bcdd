/** The routes of volumes: their homes, copies, moves and backups. */

import type { Consent } from "../domain/api/findings.ts";
import type { VolumePolicy, VolumeReport } from "../domain/api/volume-report.ts";
import type { BackupSecrets } from "../domain/objects.ts";
import type {
  BackupProgress,
  BackupStart,
  FolderRepository,
  SnapshotList,
  SnapshotReport,
} from "../features/volume-backups/backup-report.ts";
import type {
  CopySurvey,
  DeletionProgress,
  DeletionReport,
  UseReport,
} from "../features/volume-copies/copy-report.ts";
import type { MoveReport, SizeReport } from "../features/volume-moves/move-report.ts";
import type { Done, Warned } from "./common.ts";
import type { Bytes } from "./media.ts";

export interface UseRequest {
  /** The names of up to 100 volumes, or the paths of folders. */
  readonly Names: readonly string[];
  readonly Node: string;
  /** The ids of the copies to use, where the node has several of a volume. */
  readonly Copies?: readonly string[] | undefined;
}

export interface MoveRequest {
  readonly Name: string;
  /** The target. It is required without `AnyNode`. */
  readonly Node?: string | undefined;
  /** Takes the best node for the volume's services. */
  readonly AnyNode?: boolean;
  /** The nodes only check whether the move would work. */
  readonly DryRun?: boolean;
}

export interface BackupOptions {
  /** Ends the backup that is under way. */
  readonly Cancel?: boolean | undefined;
  /** Lets the backup create its repository again, if the earlier one is gone. */
  readonly NewRepository?: boolean | undefined;
}

export interface SnapshotsRequest {
  /** A volume's name, or a folder's path. */
  readonly Name: string;
  /** The node that reads the repository. By default, that is the volume's home or a manager. */
  readonly Node?: string | undefined;
  /** The names of secrets. They come before those in the labels of the volume's service. */
  readonly Secrets?: BackupSecrets;
  /** The beginning of a snapshot's id. */
  readonly Prefix?: string | undefined;
  /** Leaves out the snapshots after this time, in milliseconds since 1970. */
  readonly UntilMs?: number | undefined;
  /** Repeat the request with the answer's `Query`, until the answer has `Snapshots` or `Error`. */
  readonly Query?: string | undefined;
}

/** The fields beside `Name` and `From` are those of a row of the list of snapshots. */
export interface RestoredVolume extends Partial<SnapshotReport> {
  readonly Name: string;
  /** The volume whose snapshot it is, if that is another one. */
  readonly From?: string | undefined;
  /** The snapshot's whole id. */
  readonly ID: string;
}

export interface RestoreRequest extends Pick<SnapshotsRequest, "Secrets"> {
  /** Up to 100 volumes with the same home. */
  readonly Volumes: readonly RestoredVolume[];
  /** The node that gets the data, and becomes their home. */
  readonly Node?: string | undefined;
  /** Confirms that a home which is down is switched off, and not only cut off. */
  readonly HomeIsOff?: boolean | undefined;
  /** The nodes only check whether the restore would work. */
  readonly DryRun?: boolean | undefined;
}

/** The other parameters name secrets, as `Secrets` does in a request for snapshots. */
export interface ExtractQuery extends Omit<BackupSecrets, "team"> {
  /** A volume's name, or a folder's path. */
  readonly name: string;
  /** The snapshot's whole id. */
  readonly id: string;
  /** The file or folder in the volume. */
  readonly path: string;
  /** The node that reads the repository. */
  readonly node?: string;
}

export interface VolumeRoutes {
  "GET /skep/v1/volumes": {
    query: {
      /** Lists only the volumes of the service with this name. */
      service?: string;
    };
    answer: readonly VolumeReport[];
  };
  "POST /skep/v1/volumes/forget": {
    query: Consent;
    body: { Names: readonly string[] };
    answer: Warned;
  };
  "POST /skep/v1/volumes/leave": {
    query: Consent;
    body: { Names: readonly string[] };
    answer: Warned;
  };
  "GET /skep/v1/volumes/policy": { answer: VolumePolicy };
  "POST /skep/v1/volumes/policy": { body: VolumePolicy; answer: Warned };

  "GET /skep/v1/volume-copies": {
    query: {
      /** Lists only the copies of the volume with this name. */
      volume?: string;
      /** Has the nodes list and measure their copies again. */
      refresh?: boolean | 0 | 1;
    };
    answer: CopySurvey;
  };
  "GET /skep/v1/volume-copies/:id/deletion": { answer: DeletionProgress };
  "POST /skep/v1/volumes/use": { query: Consent; body: UseRequest; answer: UseReport };
  "POST /skep/v1/volumes/:id/discard": { query: Consent; answer: DeletionReport };
  "POST /skep/v1/volumes/:id/copies/discard": {
    query: Consent;
    body: { Copies: readonly string[] };
    answer: DeletionReport;
  };
  "POST /skep/v1/volumes/:id/remove": {
    query: Consent;
    body: {
      /** By default, the volume's home, or the only node that has it. */
      Node?: string | undefined;
      /** Answers with the copy, and deletes nothing. */
      DryRun?: boolean;
    };
    answer: DeletionReport;
  };

  "POST /skep/v1/volume-moves": { body: MoveRequest; answer: MoveReport };
  "GET /skep/v1/volume-moves": { answer: readonly MoveReport[] };
  "GET /skep/v1/volume-moves/:id": { answer: MoveReport };
  "POST /skep/v1/volume-moves/:id/cancel": { answer: MoveReport };
  "GET /skep/v1/volumes/:id/size": { answer: SizeReport };

  "POST /skep/v1/volumes/backup": { body: BackupOptions & { Name: string }; answer: BackupStart };
  "GET /skep/v1/volumes/backup": {
    query: {
      /** A volume's name, or a folder's path. */
      name: string;
      /** `Run` of the answer that has started the backup. */
      run: string;
    };
    answer: BackupProgress;
  };
  "GET /skep/v1/volumes/backup/folders": { answer: readonly FolderRepository[] };
  "POST /skep/v1/volumes/backup/accept": {
    body: { Name: string; Change: "size" | "stop" };
    answer: Done;
  };
  "POST /skep/v1/volumes/snapshots": { body: SnapshotsRequest; answer: SnapshotList };
  "GET /skep/v1/volumes/extract": { query: ExtractQuery; answer: Bytes };
  "POST /skep/v1/volumes/restore": { query: Consent; body: RestoreRequest; answer: MoveReport };
}

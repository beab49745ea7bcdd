/** The routes that compare, repair, back up and recover the cluster's state. */

import type { Consent } from "../domain/api/findings.ts";
import type { RaftStatus } from "../domain/api/raft-report.ts";
import type { ApiComparison } from "../domain/api/state-comparison.ts";
import type { BackupSecrets } from "../domain/objects.ts";
import type {
  PlaceRequest,
  PlaceTest,
  PlaceTestRequest,
} from "../features/backup-places/place-test.ts";
import type { DrillStatus } from "../features/cluster-backups/drills-topic.ts";
import type { ChosenSnapshot, Replacement } from "../features/cluster-backups/recovery.ts";
import type {
  ScheduleChange,
  ScheduleReport,
  Sheet,
} from "../features/cluster-backups/schedule-report.ts";
import type { BackupProgress, BackupStart } from "../features/volume-backups/backup-report.ts";
import type { How } from "../features/volume-backups/backups-topic.ts";
import type { MoveReport } from "../features/volume-moves/move-report.ts";
import type { Done } from "./common.ts";
import type { Bytes } from "./media.ts";
import type { BackupOptions } from "./volumes.ts";

export interface RepairRequest {
  /** The manager whose state is right. */
  readonly From: string;
  /** Only compares the states. */
  readonly DryRun?: boolean;
  /** The ids of the managers whose states the client has saved. */
  readonly BackedUp?: readonly string[];
}

export interface RepairReport {
  /** The number of objects. */
  readonly Repaired: number;
  readonly Comparison: ApiComparison;
}

/** What the request leaves out stays as it is. */
export interface BackupScheduleRequest {
  /** A cron expression, or `manual`. The first request must have it. */
  readonly Schedule?: string | undefined;
  readonly Timezone?: string | undefined;
  /** Which snapshots to keep, as in the label `skep.backup.keep`. */
  readonly Keep?: string | undefined;
  /** The names of secrets. An empty name removes a secret from the schedule. */
  readonly Secrets?: BackupSecrets;
  /** Lets teams' volumes use the place too. */
  readonly Teams?: boolean | undefined;
  /** Lets the volumes that belong to no team use the place too. */
  readonly Stacks?: boolean | undefined;
}

export interface DrillRequest {
  /** The node that restores the backups. */
  readonly Node?: string | undefined;
  /** The absolute path of the folder into which it restores them. */
  readonly Scratch?: string | undefined;
  /** A cron expression, or `off`. Without it, a drill starts now. */
  readonly Schedule?: string | undefined;
  readonly Timezone?: string | undefined;
  /** Ends the drill that is under way. */
  readonly Cancel?: boolean | undefined;
}

export interface ReplacementRequest {
  readonly Node: string;
  /** The nodes that are off for good. */
  readonly Lost?: readonly string[];
  /** The lost nodes for which `Node` stands in. */
  readonly Replaced?: readonly string[];
}

export interface VolumeRecoveryRequest {
  /** The new home. A folder must be on its disk already. */
  readonly Node: string;
  readonly Name: string;
  readonly Snapshot?: ChosenSnapshot | undefined;
  /** The names of the secrets that open the repository. */
  readonly Secrets?: BackupSecrets | undefined;
  /** The folder whose backup has brought the files of this one. */
  readonly From?: string | undefined;
  /** How that backup was taken. */
  readonly FromHow?: How | undefined;
  /** Lets the tasks start on files of which only the dump is reliable. */
  readonly Start?: boolean;
}

/** The answer for a folder, and for a volume that has only waited for `Start`. */
export interface FinishedRecovery {
  /** True if the tasks still wait, because only the dump is reliable. */
  readonly IsHeld?: boolean;
}

export interface ClusterStateRoutes {
  "GET /skep/v1/raft/status": { answer: RaftStatus };
  "POST /skep/v1/raft/check": { answer: ApiComparison };
  "POST /skep/v1/raft/repair": { body: RepairRequest; answer: RepairReport };
  "GET /skep/v1/raft/members/:id/backup": { answer: Bytes<"application/vnd.skep.backup"> };

  "GET /skep/v1/backup": { answer: Bytes<"application/vnd.skep.backup"> };
  "POST /skep/v1/backup/place/test": { body: PlaceTestRequest; answer: PlaceTest };
  "POST /skep/v1/backup/place": { query: Consent; body: PlaceRequest; answer: ScheduleChange };
  "GET /skep/v1/backup/schedule": { answer: ScheduleReport };
  "POST /skep/v1/backup/schedule": {
    query: Consent;
    body: BackupScheduleRequest;
    answer: ScheduleChange;
  };
  "DELETE /skep/v1/backup/schedule": { answer: Done };
  "POST /skep/v1/backup/run": {
    body: BackupOptions & {
      /** The manager that makes the backup. */
      Node?: string | undefined;
    };
    answer: BackupStart;
  };
  "GET /skep/v1/backup/run": {
    query: {
      /** `Run` of the answer that has started the backup. */
      run: string;
    };
    answer: BackupProgress;
  };
  "POST /skep/v1/backup/sheet": {
    body: {
      /** Adds the secrets' texts, and the unlock key. */
      WithSecrets?: boolean;
    };
    answer: Sheet;
  };
  "GET /skep/v1/backup/drill": { answer: DrillStatus };
  "POST /skep/v1/backup/drill": { body: DrillRequest; answer: DrillStatus };

  "POST /skep/v1/recovery/nodes": { body: ReplacementRequest; answer: Replacement };
  "POST /skep/v1/recovery/volume": {
    body: VolumeRecoveryRequest;
    answer: MoveReport | FinishedRecovery;
  };
}

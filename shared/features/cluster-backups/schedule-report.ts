/** What the routes about the schedule of the cluster's backups answer. */
import type { BackupSecrets } from "../../domain/objects.ts";
import type { BackupSummary } from "../volume-backups/backup-report.ts";
import type { SecretTexts } from "../volume-backups/repository.ts";

export interface ScheduleReport extends BackupSummary {
  readonly Keep: string;
  /** The names of the secrets. */
  readonly Secrets: BackupSecrets;
  /** True if teams' volumes may use the place too. */
  readonly Teams?: boolean;
  /** The same for the volumes that belong to no team. */
  readonly Stacks?: boolean;
  /** Absent if the schedule has no later time. */
  readonly Next?: string;
  /** The manager that made the last good backup. */
  readonly Node?: string;
}

export interface ScheduleChange extends ScheduleReport {
  readonly Warnings: readonly string[];
  /** The services whose backups have lost their place by this change. */
  readonly ShutOut: readonly string[];
}

/** What the operator must keep outside the cluster. */
export interface Sheet {
  readonly Cluster: string;
  readonly ClusterID: string;
  /** The text of the repository's secret. Without `Texts`, a password in it reads `PASSWORD`. */
  readonly Place: string;
  readonly HidesLogin: boolean;
  readonly Secrets: BackupSecrets;
  readonly IsAutolocked: boolean;
  /** These two are present only if the request asks for the secrets. */
  readonly Texts?: SecretTexts;
  readonly UnlockKey?: string;
}

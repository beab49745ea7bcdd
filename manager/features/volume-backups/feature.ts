/** Backs up volumes with restic on their homes, and restores them (README.md). */

import type { ManagerFeature } from "../../api/feature.ts";
import { seldom } from "../../checks/finding.ts";
import { acceptChange, backUpVolume, followBackup, listSnapshots } from "./actions.ts";
import { startBackups } from "./backups-loop.ts";
import { accessWarnings, checkBackups, checkSecret } from "./check.ts";
import { backupEvent } from "./event.ts";
import { planExtraction } from "./extract-driver.ts";
import { BACKUP_LABELS } from "./labels.ts";
import { backupMetrics } from "./metrics.ts";
import { mirrorNotices } from "./mirrors.ts";
import { folderRepositories } from "./place.ts";
import { backupFindings } from "./problems.ts";
import { restoreVolumes } from "./restore.ts";
import { BACKUP_ROUTES } from "./routes.ts";

export const VOLUME_BACKUPS: ManagerFeature = {
  problemChecks: [seldom(backupFindings), seldom(mirrorNotices)],
  labels: BACKUP_LABELS,
  check: checkBackups,
  checkUnchanged: accessWarnings,
  checkSecret,
  actingDuty: startBackups,
  routes: BACKUP_ROUTES,
  clusterActions: {
    "back-up-volume": backUpVolume,
    "accept-backup-change": acceptChange,
    "follow-backup": followBackup,
    "list-folder-repositories": () => (tx) => ({ answer: folderRepositories(tx) }),
    "list-snapshots": listSnapshots,
    "plan-extraction": planExtraction,
    "restore-volumes": restoreVolumes,
  },
  event: backupEvent,
  metrics: () => ({ families: (tx, _isLeader, now) => backupMetrics(tx, now) }),
};

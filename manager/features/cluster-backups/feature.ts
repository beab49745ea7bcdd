/** Backs up the cluster's state and built images with restic, by a schedule (README.md). */

import { jsonBytes } from "../../../shared/domain/api/json-bytes.ts";
import { LOCAL_BACKUPS_TOPIC } from "../../../shared/features/cluster-backups/local-backups-topic.ts";
import type { BackupProgress } from "../../../shared/features/volume-backups/backup-report.ts";
import { asking, askLeader } from "../../api/ask-leader.ts";
import type { ManagerFeature } from "../../api/feature.ts";
import { type HandlerOf, json, type Route, read } from "../../api/route.ts";
import { seldom } from "../../checks/finding.ts";
import { backupFamilies } from "../volume-backups/metrics.ts";
import { backUpCluster, followClusterBackup, makeSheet } from "./actions.ts";
import { startClusterBackups } from "./backups-loop.ts";
import { clusterBackupFindings, LOCAL_BACKUPS, localBackupFindings } from "./problems.ts";
import { backupOf, lastInPlace, requireSchedule } from "./record.ts";
import { BACKUP_PASSWORD, checkSecret, removeSchedule, reportOf, setSchedule } from "./schedule.ts";

const showSchedule: HandlerOf<"GET /skep/v1/backup/schedule"> = ({ signal, now }, ports) =>
  read(ports, signal, (tx) => json(reportOf(tx, requireSchedule(tx), now)));

const followRun: HandlerOf<"GET /skep/v1/backup/run"> = async ({ query, signal }, ports) => {
  const argumentsJson = jsonBytes({ Run: query.get("run") });
  const asked = { action: "follow-cluster-backup", argumentsJson };
  return json(await askLeader<BackupProgress>(ports, asked, signal));
};

const ROUTES: readonly Route[] = [
  {
    method: "GET",
    path: "/skep/v1/backup/schedule",
    access: "admin",
    handler: showSchedule,
    about:
      "Shows the schedule of the cluster's backups, and the last one (`skep backup schedule`).",
  },
  {
    method: "POST",
    path: "/skep/v1/backup/schedule",
    access: "admin",
    handler: asking("set-backup-schedule"),
    about: "Sets or changes the schedule of the cluster's backups.",
  },
  {
    method: "DELETE",
    path: "/skep/v1/backup/schedule",
    access: "admin",
    handler: asking("remove-backup-schedule"),
    about: "Removes the schedule of the cluster's backups. The snapshots stay.",
  },
  {
    method: "POST",
    path: "/skep/v1/backup/run",
    access: "admin",
    handler: asking("back-up-cluster"),
    about: "Starts or cancels a backup of the cluster to its repository (`skep backup now`).",
  },
  {
    method: "GET",
    path: "/skep/v1/backup/run",
    access: "admin",
    handler: followRun,
    about: "Shows the progress or the outcome of a backup of the cluster.",
  },
  {
    method: "POST",
    path: "/skep/v1/backup/sheet",
    access: "admin",
    handler: asking("make-backup-sheet"),
    about: "Says what a recovery needs, on request with the secrets (`skep backup sheet`).",
  },
];

export const CLUSTER_BACKUPS: ManagerFeature = {
  rules: [BACKUP_PASSWORD],
  problemChecks: [seldom(clusterBackupFindings), seldom(localBackupFindings)],
  checkSecret,
  actingDuty(ports, signal) {
    startClusterBackups(ports, signal);
    ports.views.publish(
      LOCAL_BACKUPS,
      ports.topics.open(LOCAL_BACKUPS_TOPIC, () => {}),
      signal,
    );
  },
  routes: ROUTES,
  clusterActions: {
    "set-backup-schedule": setSchedule,
    "remove-backup-schedule": removeSchedule,
    "back-up-cluster": backUpCluster,
    "follow-cluster-backup": followClusterBackup,
    "make-backup-sheet": makeSheet,
  },
  metrics: () => ({
    families(tx, _isLeader, now) {
      const record = backupOf(tx);
      const rows = record ? [{ record, last: lastInPlace(tx, record), labels: {} }] : [];
      return backupFamilies("cluster", rows, now);
    },
  }),
};

/**
 * The one list of a manager's features. The manager, `skep plan` and the simulator read it. After a
 * change of labels or routes, run `npm run generate`.
 */

import type { Label } from "../../shared/domain/labels/service-labels.ts";
import { NETWORK_LABELS } from "../../shared/domain/network/labels.ts";
import { labelsOf, type ManagerFeature } from "../api/feature.ts";
import { ACCESS } from "../features/access/feature.ts";
import { LOGINS } from "../features/access/logins/feature.ts";
import { ADDRESSES } from "../features/addresses/feature.ts";
import { API_SOCKETS } from "../features/api-sockets/feature.ts";
import { AUDIT } from "../features/audit/feature.ts";
import { AUTOSCALE } from "../features/autoscale/feature.ts";
import { BACKUP_PLACES } from "../features/backup-places/feature.ts";
import { BACKUP_DRILLS } from "../features/cluster-backups/drill/feature.ts";
import { CLUSTER_BACKUPS } from "../features/cluster-backups/feature.ts";
import { RECOVERY } from "../features/cluster-backups/recover/feature.ts";
import { CRON } from "../features/cron/feature.ts";
import { DEVICES } from "../features/devices/feature.ts";
import { ENCRYPTION } from "../features/encryption/feature.ts";
import { IMAGE_COPIES } from "../features/image-copies/feature.ts";
import { IMAGE_VOLUMES } from "../features/image-volumes/feature.ts";
import { LOGS } from "../features/logs/feature.ts";
import { MEMORY } from "../features/memory/feature.ts";
import { MIGRATION } from "../features/migration/feature.ts";
import { MONITORING } from "../features/monitoring/feature.ts";
import { NOTIFY } from "../features/notify/feature.ts";
import { PREVIEWS } from "../features/previews/feature.ts";
import { PROBLEMS } from "../features/problems/feature.ts";
import { REBALANCE } from "../features/rebalance/feature.ts";
import { RESTORE_ON_LOSS } from "../features/restore-on-loss/feature.ts";
import { RUN } from "../features/run/feature.ts";
import { SECRET_ROLLOUTS } from "../features/secret-rollouts/feature.ts";
import { SETTINGS } from "../features/settings/feature.ts";
import { LATE_REBOOTS } from "../features/setup/feature.ts";
import { CERTIFICATES } from "../features/sites/certificates/feature.ts";
import { SITES } from "../features/sites/feature.ts";
import { FLOATING_ADDRESSES } from "../features/sites/floating/feature.ts";
import { STACKS } from "../features/stacks/feature.ts";
import { START_ORDER } from "../features/start-order/feature.ts";
import { STOP } from "../features/stop/feature.ts";
import { SUCCESSION } from "../features/succession/feature.ts";
import { VOLUME_BACKUPS } from "../features/volume-backups/feature.ts";
import { VOLUME_COPIES } from "../features/volume-copies/feature.ts";
import { VOLUME_MOVES } from "../features/volume-moves/feature.ts";
import { VOLUMES } from "../features/volumes/feature.ts";
import { noNodeWarnings } from "../orchestrator/global.ts";
import { ORCHESTRATOR_LABELS } from "../orchestrator/labels.ts";
import { PROTECTIONS } from "../protections/feature.ts";
import { startLevelLoop } from "../store/level-loop.ts";

/** The labels that the orchestrator and the nodes' networks read, and the level's rise. */
const CORE: ManagerFeature = {
  labels: [...NETWORK_LABELS, ...ORCHESTRATOR_LABELS],
  check: (tx, spec, stored) => noNodeWarnings(tx.all("node"), spec, stored?.spec),
  standingDuty: startLevelLoop,
};

/** Checks run, and warnings appear, in this order. */
export const FEATURES: readonly ManagerFeature[] = [
  CORE,
  PROTECTIONS,
  AUDIT,
  ACCESS,
  LOGINS,
  ADDRESSES,
  ENCRYPTION,
  SITES,
  CERTIFICATES,
  FLOATING_ADDRESSES,
  API_SOCKETS,
  DEVICES,
  CRON,
  RUN,
  REBALANCE,
  START_ORDER,
  STOP,
  VOLUMES,
  VOLUME_MOVES,
  VOLUME_COPIES,
  VOLUME_BACKUPS,
  RESTORE_ON_LOSS,
  CLUSTER_BACKUPS,
  BACKUP_PLACES,
  SECRET_ROLLOUTS,
  RECOVERY,
  BACKUP_DRILLS,
  SETTINGS,
  STACKS,
  PREVIEWS,
  AUTOSCALE,
  PROBLEMS,
  MEMORY,
  SUCCESSION,
  LATE_REBOOTS,
  MIGRATION,
  IMAGE_VOLUMES,
  IMAGE_COPIES,
  NOTIFY,
  MONITORING,
  LOGS,
];

export const SERVICE_LABELS: readonly Label[] = labelsOf(FEATURES);

/**
 * The one list of a manager's features. The manager, `skep plan` and the simulator read it. After a
 * change of labels or routes, run `npm run generate`.
 */

import type { Label } from "../shared/domain/service-labels.ts";
import { NETWORK_LABELS } from "../shared/network/labels.ts";
import { ADDRESSES } from "./addresses/feature.ts";
import { AUTOSCALE } from "./autoscale/feature.ts";
import { CERTIFICATES } from "./certificates/feature.ts";
import { CRON } from "./cron/feature.ts";
import { DEVICES } from "./devices/feature.ts";
import { labelsOf, type ManagerFeature } from "./feature.ts";
import { HTTP } from "./http/feature.ts";
import { IMAGE_VOLUMES } from "./image-volumes/feature.ts";
import { MIGRATION } from "./migration/feature.ts";
import { NOTIFY } from "./notify/feature.ts";
import { ORCHESTRATOR_LABELS } from "./orchestrator/labels.ts";
import { slowStartWarnings } from "./orchestrator/slow-start.ts";
import { PROBLEMS } from "./problems/feature.ts";
import { READ_API } from "./read-api/feature.ts";
import { REBALANCE } from "./rebalance/feature.ts";
import { SECRET_ROLLOUTS } from "./secret-rollouts/feature.ts";
import { SETTINGS } from "./settings/feature.ts";
import { STACKS } from "./stacks/feature.ts";
import { START_ORDER } from "./start-order/feature.ts";
import { VOLUME_BACKUPS } from "./volume-backups/feature.ts";
import { VOLUME_COPIES } from "./volume-copies/feature.ts";
import { VOLUME_MOVES } from "./volume-moves/feature.ts";
import { VOLUMES } from "./volumes/feature.ts";

/** The labels that the orchestrator and the nodes' networks read. */
const CORE: ManagerFeature = {
  labels: [...NETWORK_LABELS, ...ORCHESTRATOR_LABELS],
  check: (tx, spec, stored) => slowStartWarnings(tx.all("node"), spec, stored?.spec),
};

/** Checks run, and warnings appear, in this order. */
export const FEATURES: readonly ManagerFeature[] = [
  CORE,
  ADDRESSES,
  HTTP,
  CERTIFICATES,
  READ_API,
  DEVICES,
  CRON,
  REBALANCE,
  START_ORDER,
  VOLUMES,
  VOLUME_MOVES,
  VOLUME_COPIES,
  VOLUME_BACKUPS,
  SECRET_ROLLOUTS,
  SETTINGS,
  STACKS,
  AUTOSCALE,
  PROBLEMS,
  MIGRATION,
  IMAGE_VOLUMES,
  NOTIFY,
];

export const SERVICE_LABELS: readonly Label[] = labelsOf(FEATURES);

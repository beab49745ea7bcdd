/** Restores a service's volumes on another node when their own is lost (README.md). */

import type { ManagerFeature } from "../../api/feature.ts";
import { RESTORE_LABEL } from "../../volumes/labels.ts";
import { checkRestoreLabel } from "./check.ts";
import { RestoresLoop } from "./restores-loop.ts";

export const RESTORE_ON_LOSS: ManagerFeature = {
  labels: [RESTORE_LABEL],
  check: checkRestoreLabel,
  actingDuty: (ports, signal) => new RestoresLoop(ports).start(signal),
};

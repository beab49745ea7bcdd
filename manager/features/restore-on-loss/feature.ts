/** Restores a service's volumes on another node when their own is lost (README.md). */

import type { ManagerFeature } from "../../api/feature.ts";
import { RESTORE_LABEL } from "../../volumes/labels.ts";
import { checkRestoreLabel } from "./check.ts";
import { startMachineWatch } from "./machines-loop.ts";
import { sharedProbeTopic } from "./probes.ts";
import { restoreFindings, restoreNotices } from "./problems.ts";
import { RestoresLoop } from "./restores-loop.ts";

export const RESTORE_ON_LOSS: ManagerFeature = {
  problemChecks: [restoreFindings, restoreNotices],
  labels: [RESTORE_LABEL],
  check: checkRestoreLabel,
  actingDuty(ports, signal) {
    const topic = sharedProbeTopic(ports.topics);
    startMachineWatch(ports, topic, signal);
    new RestoresLoop(ports, topic).start(signal);
  },
};

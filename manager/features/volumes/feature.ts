/** Gives each local volume and folder a home, and keeps its tasks there. */

import { PATHS_LABEL } from "../../../shared/domain/volumes/folders.ts";
import { FOLDERS_LABEL } from "../../../shared/domain/volumes/packed-folders.ts";
import type { ManagerFeature } from "../../api/feature.ts";
import { keepReports } from "../../api/keep-reports-loop.ts";
import { seldom } from "../../checks/finding.ts";
import { noteImageAtHomes } from "../../volumes/image-of-data.ts";
import { REPLICATED_LABEL, VOLUME_LABEL } from "../../volumes/labels.ts";
import { noteRemoval } from "../../volumes/mounts/records.ts";
import { volumeWarnings } from "../../volumes/warnings.ts";
import { acceptNewData, forgetVolumes, leaveVolumes, setVolumePolicy } from "./actions.ts";
import {
  CHANGED_STORAGE,
  changedStorageFindings,
  changedStorageNotices,
} from "./checks/changed-storage.ts";
import { leftDataFindings } from "./checks/left-data.ts";
import { lostAccessFindings, lostAccessNotices } from "./checks/lost-access.ts";
import { splitVolumeNotices } from "./checks/split-volumes.ts";
import { homeEvent } from "./event.ts";
import { startHomes } from "./homes-loop.ts";
import { LooksLoop } from "./looks-loop.ts";
import { lookAtStorage } from "./plan-looks-driver.ts";
import { VOLUME_ROUTES } from "./routes.ts";
import { startTies } from "./ties-loop.ts";

export const VOLUMES: ManagerFeature = {
  problemChecks: [
    changedStorageFindings,
    changedStorageNotices,
    lostAccessFindings,
    lostAccessNotices,
    splitVolumeNotices,
    seldom(leftDataFindings),
  ],
  labels: [VOLUME_LABEL, REPLICATED_LABEL, PATHS_LABEL, FOLDERS_LABEL],
  check: volumeWarnings,
  beforeRemove(tx, service) {
    noteRemoval(tx, service);
    noteImageAtHomes(tx, service);
  },
  serviceActions: { "accept-data": acceptNewData },
  duty: startHomes,
  actingDuty(ports, signal) {
    new LooksLoop(ports, signal);
    startTies(ports, signal);
    keepReports(ports, CHANGED_STORAGE, signal);
  },
  routes: VOLUME_ROUTES,
  clusterActions: {
    "forget-volumes": forgetVolumes,
    "leave-volumes": leaveVolumes,
    "set-volume-policy": setVolumePolicy,
    "look-at-storage": lookAtStorage,
  },
  event: homeEvent,
};

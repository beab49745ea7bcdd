/** Keeps the data in an image's `VOLUME`, and in a file's anonymous volume, across deploys. */

import { IMAGE_VOLUMES_LABEL } from "../../../shared/domain/volumes/image-volumes.ts";
import type { ManagerFeature } from "../../api/feature.ts";
import { seldom } from "../../checks/finding.ts";
import { noteLastingVolumes, noteRemovalInTasks } from "../../image-volumes/removal.ts";
import { startUnchecked } from "../../image-volumes/unchecked-loop.ts";
import { withLastingMounts } from "../../volumes/lasting-mounts.ts";
import { imageVolumeNotices } from "./notices.ts";

export const IMAGE_VOLUMES: ManagerFeature = {
  labels: [IMAGE_VOLUMES_LABEL],
  problemChecks: [seldom(imageVolumeNotices)],
  complete: withLastingMounts,
  beforeRemove(tx, service) {
    noteLastingVolumes(tx, service);
    noteRemovalInTasks(tx, service);
  },
  actingDuty: startUnchecked,
};

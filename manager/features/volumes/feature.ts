/** Gives each local volume and folder a home, and keeps its tasks there. */
import { PATHS_LABEL } from "../../../shared/domain/folders.ts";
import { FOLDERS_LABEL } from "../../../shared/domain/packed-folders.ts";
import type { ManagerFeature } from "../../api/feature.ts";
import { VOLUME_LABEL } from "../../volumes/labels.ts";
import { refuseSplit } from "../../volumes/split-check.ts";
import { volumeWarnings } from "../../volumes/warnings.ts";
import { forgetVolumes, setVolumePolicy } from "./actions.ts";
import { homeEvent } from "./event.ts";
import { startHomes } from "./homes-loop.ts";
import { VOLUME_ROUTES } from "./routes.ts";

export const VOLUMES: ManagerFeature = {
  labels: [VOLUME_LABEL, PATHS_LABEL, FOLDERS_LABEL],
  check(tx, spec, stored) {
    refuseSplit(tx, spec, stored);
    return volumeWarnings(tx, spec, stored);
  },
  duty: startHomes,
  routes: VOLUME_ROUTES,
  clusterActions: { "forget-volumes": forgetVolumes, "set-volume-policy": setVolumePolicy },
  event: homeEvent,
};

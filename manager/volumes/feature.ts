/** Gives each local volume a home, and keeps the volume's tasks there. */
import type { ManagerFeature } from "../feature.ts";
import { forgetVolumes, setVolumePolicy } from "./actions.ts";
import { homeEvent } from "./event.ts";
import { startHomes } from "./homes-loop.ts";
import { VOLUME_LABEL } from "./labels.ts";
import { VOLUME_ROUTES } from "./routes.ts";
import { volumeWarnings } from "./warnings.ts";

export const VOLUMES: ManagerFeature = {
  labels: [VOLUME_LABEL],
  check: volumeWarnings,
  duty: startHomes,
  routes: VOLUME_ROUTES,
  clusterActions: { "forget-volumes": forgetVolumes, "set-volume-policy": setVolumePolicy },
  event: homeEvent,
};

/** Keeps the data in an image's `VOLUME`, and in a file's anonymous volume, across deploys. */

import { IMAGE_VOLUMES_LABEL } from "../../../shared/domain/volumes/image-volumes.ts";
import type { ManagerFeature } from "../../api/feature.ts";
import { noteLastingVolumes } from "../../image-volumes/removal.ts";
import { withLastingMounts } from "../../volumes/lasting-mounts.ts";

export const IMAGE_VOLUMES: ManagerFeature = {
  labels: [IMAGE_VOLUMES_LABEL],
  complete: withLastingMounts,
  beforeRemove: noteLastingVolumes,
};

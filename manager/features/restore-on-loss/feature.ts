/** Restores a service's volumes on another node when their own is lost. */

import type { ManagerFeature } from "../../api/feature.ts";
import { RESTORE_LABEL } from "../../volumes/labels.ts";

export const RESTORE_ON_LOSS: ManagerFeature = {
  labels: [RESTORE_LABEL],
};

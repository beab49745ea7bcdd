/** Says whether backups leave their machines (README.md). */

import type { ManagerFeature } from "../../api/feature.ts";
import { followShares } from "./shares-loop.ts";

export const BACKUP_PLACES: ManagerFeature = {
  actingDuty: followShares,
};

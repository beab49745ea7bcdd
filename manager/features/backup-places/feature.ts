/** Sets up and tests the place of the backups, and says whether backups leave their machines (README.md). */

import { asking } from "../../api/ask-leader.ts";
import type { ManagerFeature } from "../../api/feature.ts";
import { setPlace, testPlace } from "./actions.ts";
import { followShares } from "./shares-loop.ts";
import { servePlaceTests } from "./tests-loop.ts";

export const BACKUP_PLACES: ManagerFeature = {
  actingDuty(ports, signal) {
    followShares(ports, signal);
    servePlaceTests(ports, signal);
  },
  clusterActions: { "test-backup-place": testPlace, "set-backup-place": setPlace },
  routes: [
    {
      method: "POST",
      path: "/skep/v1/backup/place/test",
      access: "admin",
      handler: asking("test-backup-place"),
      about:
        "Tests a place for backups from each node, and creates the cluster's repository there.",
    },
    {
      method: "POST",
      path: "/skep/v1/backup/place",
      access: "admin",
      handler: asking("set-backup-place"),
      about:
        "Stores a place's secrets, schedules the cluster's backups, and opens the place to the stacks (`skep backup to`).",
    },
  ],
};

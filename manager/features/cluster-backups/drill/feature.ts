/** The managers' part of `skep backup drill` (../recover/README.md). */

import { DRILL_PATH } from "../../../../shared/features/cluster-backups/drills-topic.ts";
import { asking } from "../../../api/ask-leader.ts";
import type { ManagerFeature } from "../../../api/feature.ts";
import { seldom } from "../../../checks/finding.ts";
import { changeDrill, showDrill } from "./actions.ts";
import { startDrills } from "./drills-loop.ts";
import { drillFindings } from "./problems.ts";

export const BACKUP_DRILLS: ManagerFeature = {
  problemChecks: [seldom(drillFindings)],
  actingDuty: startDrills,
  clusterActions: { "change-drill": changeDrill, "show-drill": showDrill },
  routes: [
    {
      method: "POST",
      path: DRILL_PATH,
      access: "admin",
      handler: asking("change-drill"),
      about: "Starts, cancels or schedules a drill of the backups (`skep backup drill`).",
    },
    {
      method: "GET",
      path: DRILL_PATH,
      access: "admin",
      handler: asking("show-drill"),
      about: "Shows the schedule of the drills, the one under way and the last one.",
    },
  ],
};

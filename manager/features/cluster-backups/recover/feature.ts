/** The managers' part of `skep recover` (README.md). */
import { RECOVERY_PATH } from "../../../../shared/features/cluster-backups/recovery.ts";
import { asking } from "../../../api/ask-leader.ts";
import type { ManagerFeature } from "../../../api/feature.ts";
import { recoverVolume, replaceNodes } from "./actions.ts";
import { startAwaiting } from "./awaited-loop.ts";

export const RECOVERY: ManagerFeature = {
  actingDuty: startAwaiting,
  clusterActions: { "replace-nodes": replaceNodes, "recover-volume": recoverVolume },
  routes: [
    {
      method: "POST",
      path: `${RECOVERY_PATH}/nodes`,
      access: "admin",
      handler: asking("replace-nodes"),
      about: "Declares nodes lost, and lets another one stand in for them (`skep recover`).",
    },
    {
      method: "POST",
      path: `${RECOVERY_PATH}/volume`,
      access: "admin",
      handler: asking("recover-volume"),
      about:
        "Brings a lost node's volume or folder back, unless a node has newer data (`skep recover`).",
    },
  ],
};

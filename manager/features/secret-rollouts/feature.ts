/** Gives secrets and configs versions, and rolls a new version out to the services that use it. */
import type { ManagerFeature } from "../../api/feature.ts";
import { seldom } from "../../checks/finding.ts";
import { rotatedSecretNotices } from "./notices.ts";
import { startRollouts } from "./rollout-loop.ts";
import { HISTORY_ROUTES } from "./routes.ts";

export const SECRET_ROLLOUTS: ManagerFeature = {
  duty: startRollouts,
  routes: HISTORY_ROUTES,
  problemChecks: [seldom(rotatedSecretNotices)],
};

/** Short-lived copies of a stack, each with its own address and data. README.md has the picture. */

import { gauge } from "../../../shared/util/metrics.ts";
import type { ManagerFeature } from "../../api/feature.ts";
import { keepReports } from "../../api/keep-reports-loop.ts";
import { previewsIn } from "../../store/previews.ts";
import { ownedBy } from "./belongings.ts";
import { openPreview } from "./open.ts";
import { beginRemoval } from "./removal.ts";
import { removePreviews } from "./removal-loop.ts";
import { PREVIEW_ROUTES } from "./routes.ts";
import { disablePreviews, enablePreviews } from "./settings.ts";
import { BLOCKED_HOSTS, blockedHostNotices } from "./way-out.ts";

export const PREVIEWS: ManagerFeature = {
  actingDuty(ports, signal) {
    removePreviews(ports, signal);
    keepReports(ports, BLOCKED_HOSTS, signal);
  },
  problemChecks: [blockedHostNotices],
  routes: PREVIEW_ROUTES,
  metrics: () => ({
    families: (tx) => [
      gauge(
        "skep_service_preview",
        "1 for each service of a preview. The alerts leave those out.",
        previewsIn(tx)
          .flatMap(({ owner }) => ownedBy(tx, "service", owner))
          .map(({ spec }) => ({ labels: { service: spec.Name ?? "" }, value: 1 })),
      ),
    ],
  }),
  clusterActions: {
    "enable-previews": enablePreviews,
    "disable-previews": disablePreviews,
    "open-preview": openPreview,
    "remove-preview": beginRemoval,
  },
};

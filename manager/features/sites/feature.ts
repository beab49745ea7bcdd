/** Serves services over HTTPS by label. README.md has the picture. */

import type { Service } from "../../../shared/domain/objects.ts";
import { EXCEPTION_LABELS } from "../../../shared/features/sites/exception-labels.ts";
import { HTTP_LABELS, placesOf } from "../../../shared/features/sites/labels.ts";
import { RULE_LABELS } from "../../../shared/features/sites/rule-labels.ts";
import { changeOf } from "../../api/event.ts";
import type { ManagerFeature } from "../../api/feature.ts";
import { seldom } from "../../checks/finding.ts";
import { dropClaims, listRoutes, setAccessLog, setTrust } from "./actions.ts";
import { grantPlaces } from "./claims.ts";
import { edgeFindings } from "./problems.ts";
import { HTTP_ROUTES } from "./routes.ts";
import { checkIngressMayOpen, checkUsersSecret, SITE_BYPASS } from "./rules/checks.ts";
import { grantExceptions } from "./rules/exceptions.ts";
import { siteRuleFindings } from "./rules/problems.ts";
import { checkFirstSite, checkSite } from "./site-check.ts";
import { startSites } from "./sites-loop.ts";
import { trialFamilies } from "./trial/metrics.ts";

const placesText = ({ spec }: Service): string => placesOf(spec).join(",");

export const SITES: ManagerFeature = {
  problemChecks: [seldom(edgeFindings), seldom(siteRuleFindings)],
  labels: [...HTTP_LABELS, ...RULE_LABELS, ...EXCEPTION_LABELS],
  rules: [SITE_BYPASS],
  check: checkSite,
  checkSecret: checkUsersSecret,
  checkCluster: checkIngressMayOpen,
  admit: (tx, write) => grantExceptions(grantPlaces(tx, write)),
  checkWritten: checkFirstSite,
  actingDuty: startSites,
  routes: HTTP_ROUTES,
  clusterActions: {
    "list-http-routes": listRoutes,
    "drop-http-claims": dropClaims,
    "set-access-log": setAccessLog,
    "set-http-trust": setTrust,
  },
  metrics: () => ({
    families: (tx, isLeader, now, views) => (isLeader ? trialFamilies(tx, now, views) : []),
  }),
  serviceEvent: (before, after) => changeOf("http", placesText(before), placesText(after)),
};

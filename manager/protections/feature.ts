/** Records the claims of the services that a client removes or changes, and names open databases. */

import type { ManagerFeature } from "../api/feature.ts";
import { seldom } from "../checks/finding.ts";
import { openDatabaseNotices } from "./database-ports.ts";
import { recordClaims } from "./next-claims.ts";

/** It must stand before AUDIT and ACCESS: a claim is no deed of the client, and needs no right. */
export const PROTECTIONS: ManagerFeature = {
  aroundWrite: (tx, _asked, write) => recordClaims(tx, write),
  problemChecks: [seldom(openDatabaseNotices)],
};

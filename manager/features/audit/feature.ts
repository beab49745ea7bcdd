/** Records who changed what, who entered a task, and who was refused. */

import type { ManagerFeature } from "../../api/feature.ts";
import { seldom } from "../../checks/finding.ts";
import { noteDeeds } from "./deeds-loop.ts";
import { expireRecords } from "./expiry-loop.ts";
import { noteRequest } from "./note-requests.ts";
import { NOTES, Notes } from "./notes-loop.ts";
import { fullAuditFindings } from "./problems.ts";
import { recordWrite, setAuditKeep, storeNotes } from "./records.ts";
import { AUDIT_ROUTES } from "./routes.ts";

/** It must stand before ACCESS in the list of features, to see that one's refusals and owners. */
export const AUDIT: ManagerFeature = {
  problemChecks: [seldom(fullAuditFindings)],
  aroundRequest: noteRequest,
  aroundWrite: recordWrite,
  actingDuty: (ports, signal) => {
    expireRecords(ports, signal);
    noteDeeds(ports, signal);
  },
  standingDuty: (ports, signal) => ports.views.publish(NOTES, new Notes(ports, signal), signal),
  routes: AUDIT_ROUTES,
  clusterActions: { "set-audit": setAuditKeep, "store-audit-notes": storeNotes },
};

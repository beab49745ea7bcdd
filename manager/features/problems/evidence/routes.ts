/** Serves the evidence. Only the leader has it, so each manager asks the leader. */

import type { EvidenceList } from "../../../../shared/domain/verdict/evidence.ts";
import type { AnsweringAction } from "../../../api/action.ts";
import { asking } from "../../../api/ask-leader.ts";
import { lookUpNode } from "../../../api/lookup.ts";
import type { Route } from "../../../api/route.ts";
import { evidenceOf } from "./items.ts";

/** Writes nothing. */
export const listEvidence: AnsweringAction<EvidenceList> =
  () =>
  (tx, _now, { views, subject }) => {
    const nodes = subject === "" ? tx.all("node") : [lookUpNode(tx, subject)];
    return { answer: { evidence: evidenceOf(tx, views, nodes) } };
  };

export const EVIDENCE_ROUTES: readonly Route[] = [
  {
    method: "GET",
    path: "/skep/v1/evidence",
    access: "read",
    handler: asking("list-evidence"),
    page: true,
    about: "Lists what was seen to work, and when (`skep status --verbose`).",
  },
  {
    method: "GET",
    path: "/skep/v1/nodes/:id/evidence",
    access: "read",
    handler: asking("list-evidence"),
    page: true,
    about: "Lists the evidence of one node, and the cluster's.",
  },
];

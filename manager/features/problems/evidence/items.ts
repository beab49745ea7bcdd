/** Lists the evidence for `skep status --verbose`, the page and the metrics. */

import type { Node } from "../../../../shared/domain/objects.ts";
import {
  type EvidenceItem,
  PROBE_KINDS,
  type ProbeKind,
} from "../../../../shared/domain/verdict/evidence.ts";
import { compareNames } from "../../../../shared/util/compare-names.ts";
import type { NodeId, ServiceId } from "../../../../shared/util/ids.ts";
import { nodeSubject, serviceSubject } from "../../../checks/finding.ts";
import type { ReadTx } from "../../../store/types.ts";
import type { ViewReader } from "../../../topics/duty-views.ts";
import { PROBLEMS_VIEW } from "../source.ts";
import { EVIDENCE, type EvidenceBoard } from "./board.ts";
import { commitEvidence } from "./commits.ts";
import { canAnswer } from "./paths.ts";

type ProbeItem = Omit<EvidenceItem, "kind" | "node">;

/** Returns the cluster's evidence and that of these nodes. Only the leader has any. */
export function evidenceOf(
  tx: ReadTx,
  views: ViewReader,
  nodes: Iterable<Node>,
): readonly EvidenceItem[] {
  const board = views.read(EVIDENCE);
  if (board === undefined) return [];
  const ofNodes = [...nodes].flatMap((node) =>
    PROBE_KINDS.flatMap((kind) =>
      itemsOf(tx, board, node, kind).map((item) => ({ kind, node: nodeSubject(node), ...item })),
    ),
  );
  ofNodes.sort((a, b) => compareNames(a.node.name, b.node.name));
  const commits = views.read(PROBLEMS_VIEW)?.commits;
  return commits === undefined ? ofNodes : [commitEvidence(commits, board), ...ofNodes];
}

function itemsOf(tx: ReadTx, board: EvidenceBoard, node: Node, kind: ProbeKind): ProbeItem[] {
  const probe = board.probesOf(kind).get(node.id);
  const notChecked = (detail: string): ProbeItem[] => [{ state: "not-checked", detail }];
  if (node.status.state === "down") return notChecked("the node is down");
  if (probe === undefined) return notChecked("the node does not report this");
  if (board.isOverdue(probe)) return [{ state: "overdue", ageMs: board.ageOf(probe.roundAt) }];
  if (probe.results.size === 0) {
    const reason = probe.whole.round === 0 ? "the first check is under way" : "nothing to check";
    return notChecked(probe.whole.detail ?? reason);
  }
  const items = [...probe.results.values()].flatMap(({ subject: id, state, okAt, detail }) => {
    const subject = subjectName(tx, kind, id);
    if (subject === undefined) return [];
    const age = okAt !== undefined && { ageMs: board.ageOf(okAt) };
    return { subject, state, ...age, ...(detail && { detail }) };
  });
  return items.sort((a, b) => compareNames(a.subject, b.subject));
}

/** Returns undefined for a peer or service that has been removed, and for a peer that cannot answer. */
function subjectName(tx: ReadTx, kind: ProbeKind, id: string): string | undefined {
  if (kind === "path") {
    const peer = tx.get("node", id as NodeId);
    return peer && canAnswer(peer) ? nodeSubject(peer).name : undefined;
  }
  if (kind !== "site") return id;
  const service = tx.get("service", id as ServiceId);
  return service && serviceSubject(service).name;
}

/** Finds nodes that count as ready although a probe of theirs has stopped reporting. */

import { onSystem } from "../../../../shared/domain/advice.ts";
import { hostnameOf } from "../../../../shared/domain/nodes/hostname.ts";
import type { Node } from "../../../../shared/domain/objects.ts";
import { PROBE_KINDS, type ProbeKind } from "../../../../shared/domain/verdict/evidence.ts";
import { cached } from "../../../../shared/util/cached.ts";
import { sh } from "../../../../shared/util/command-line.ts";
import { type Finding, newFinding, nodeSubject, type Scene } from "../../../checks/finding.ts";
import { type EvidenceBoard, OVERDUE_MS } from "./board.ts";

const QUESTIONS: Readonly<Record<ProbeKind, string>> = {
  disk: "its disks take writes",
  path: "it reaches the other nodes",
  network: "its networks work",
  site: "its edge reaches the sites",
  loop: "the background work of its skepd succeeds",
};

/** A node that returns counts as ready a moment before its reports arrive. */
const GRACE_MS = 5_000;

export function checkOverdue(
  { tx, now, hasLasted }: Scene,
  board: EvidenceBoard,
): readonly Finding[] {
  const overdue = new Map<Node, ProbeKind[]>();
  for (const kind of PROBE_KINDS) {
    for (const [nodeId, probe] of board.probesOf(kind)) {
      const node = board.isOverdue(probe) ? tx.get("node", nodeId) : undefined;
      if (node?.status.state === "ready" && hasLasted("no-evidence", nodeId, GRACE_MS))
        cached(overdue, node, () => []).push(kind);
    }
  }
  return [...overdue].map(([node, kinds]): Finding => {
    const name = hostnameOf(node);
    return newFinding({
      key: `no-evidence ${node.id}`,
      kind: "no-evidence",
      explainedBy: ["failing-disk", "engine", "edge", "quorum", "stalled-writes"],
      severity: "warning",
      title: `Skep cannot tell whether ${name} works`,
      cause: `The node counts as ready, but a check there has given no result for ${OVERDUE_MS / 1_000} s.`,
      startedMs: now - OVERDUE_MS,
      consequences: kinds.map((kind) => ({ text: `It is unknown whether ${QUESTIONS[kind]}` })),
      next: {
        text: `On ${name}, read the log of skepd. Restarting skepd stops no container.`,
        ...onSystem(nodeSubject(node), sh`journalctl --unit skepd --lines 50`),
      },
      nodes: [nodeSubject(node)],
    });
  });
}

/** Puts the reports of the nodes' probes on the leader's board. */

import { PROBE_KINDS, type ProbeKind } from "../../../../shared/domain/verdict/evidence.ts";
import { probeTopic } from "../../../../shared/domain/verdict/probe-topic.ts";
import type { NodeId } from "../../../../shared/util/ids.ts";
import type { ActingPorts } from "../../../api/feature.ts";
import { onChange } from "../../../store/on-change.ts";
import { EVIDENCE, EvidenceBoard } from "./board.ts";

/** @param onReport called when the board has a node's new round */
export function followProbes(
  { topics, views, clock, store }: ActingPorts,
  onReport: (kind: ProbeKind, nodeId: NodeId) => void,
  signal: AbortSignal,
): EvidenceBoard {
  const board = new EvidenceBoard();
  for (const kind of PROBE_KINDS) {
    const topic = topics.open(probeTopic(kind), (nodeId) => {
      board.advance(clock.now());
      board.note(kind, nodeId, topic.reportsOf(nodeId));
      onReport(kind, nodeId);
    });
  }
  const forget = (): void =>
    store.view((tx) => board.forgetNodes((id) => tx.get("node", id) === undefined));
  onChange(store, ({ table, after }) => table === "node" && !after, forget, signal);
  views.publish(EVIDENCE, board, signal);
  return board;
}

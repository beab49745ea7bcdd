/** The leader's duty that answers the nodes' questions about the volumes that services mount. */

import { MOUNTERS, type MountersAnswer } from "../../../shared/domain/volumes/mounters-topic.ts";
import type { NodeId } from "../../../shared/util/ids.ts";
import type { ActingPorts } from "../../api/feature.ts";
import { runDuty } from "../../store/duty.ts";
import type { ReadTx } from "../../store/types.ts";
import { mountedAmong } from "./mounters.ts";

export function startMounters(ports: ActingPorts, signal: AbortSignal): void {
  const askers = new Set<NodeId>();
  const answers = new Map<NodeId, ReadonlyMap<string, MountersAnswer>>();
  const topic = ports.topics.open(MOUNTERS, (nodeId) => {
    askers.add(nodeId);
    wake();
  });

  function answer(tx: ReadTx, nodeId: NodeId): void {
    const [node, known] = [tx.get("node", nodeId), answers.get(nodeId)];
    const questions = [...(topic.reportsOf(nodeId) ?? [])];
    answers.delete(nodeId);
    if (node === undefined || questions.length === 0) return;
    const rows = questions.map(
      ([key, { volumes }]) =>
        [key, known?.get(key) ?? { mounted: mountedAmong(tx, node, volumes) }] as const,
    );
    answers.set(nodeId, new Map(rows));
  }

  const wake = runDuty(ports, signal, {
    apply: () => false,
    plan: (tx) => {
      for (const nodeId of askers) answer(tx, nodeId);
      askers.clear();
      topic.order(new Map(answers));
    },
    execute: async () => null,
    failure: "cannot tell the nodes which volumes are mounted yet",
  });
}

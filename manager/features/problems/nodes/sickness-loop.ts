/** Stores on the leader which nodes are sick, for the scheduler and the orchestrator. */

import type { Sickness } from "../../../../shared/domain/nodes/node-reason.ts";
import { withState } from "../../../../shared/domain/nodes/node-reason.ts";
import { sicknessOf, withSickness } from "../../../../shared/domain/nodes/node-sickness.ts";
import type { Node } from "../../../../shared/domain/objects.ts";
import type { NodeId } from "../../../../shared/util/ids.ts";
import { type DutyOptions, runDuty } from "../../../store/duty.ts";
import type { ReadTx, WriteTx } from "../../../store/types.ts";
import { updateInParts } from "../../../store/update-in-parts.ts";
import { Patience } from "../patience.ts";
import { diagnose, type Symptoms } from "./sickness.ts";

const LOOK_AGAIN_MS = 1_000;

interface Diagnosis {
  readonly node: Node;
  readonly sickness: Sickness | undefined;
}

/**
 * @param symptomsOf undefined while the node has not reported to this leader; its record stays then
 * @returns a function to call when a node's reports change
 */
export function followSickness(
  options: DutyOptions,
  symptomsOf: (id: NodeId) => Symptoms | undefined,
  signal: AbortSignal,
): (id: NodeId) => void {
  const { store, clock } = options;
  const patience = new Patience();
  /** The nodes with a symptom, and those whose reports have changed. */
  const watched = new Set<NodeId>();
  const examine = (tx: ReadTx, id: NodeId): readonly Diagnosis[] => {
    watched.delete(id);
    const node = tx.get("node", id);
    const symptoms = symptomsOf(id);
    if (node === undefined || symptoms === undefined) return [];
    const sickness = diagnose(node, symptoms, (symptom) => {
      watched.add(id);
      return patience.heldMs(`${id} ${symptom}`);
    });
    if (node.status.state !== "ready" || sickness === sicknessOf(node)) return [];
    // The write may fail.
    watched.add(id);
    return [{ node, sickness }];
  };
  const wake = runDuty(options, signal, {
    apply: () => false,
    plan: (tx) => {
      patience.beginPass(clock.now());
      return [...watched].flatMap((id) => examine(tx, id));
    },
    execute: async (diagnoses) => {
      if (diagnoses.length > 0) await updateInParts(store, diagnoses, signal, record);
      return watched.size > 0 ? clock.now() + LOOK_AGAIN_MS : null;
    },
    failure: "cannot store which nodes are sick",
    retryMs: LOOK_AGAIN_MS,
  });
  return (id) => {
    watched.add(id);
    wake();
  };
}

/** Returns false if the node has changed since. */
function record(tx: WriteTx, { node, sickness }: Diagnosis): boolean {
  if (tx.get("node", node.id) !== node) return false;
  const status = withState(node.status, node.status.state, withSickness(node.status, sickness));
  tx.update("node", { ...node, status });
  return true;
}

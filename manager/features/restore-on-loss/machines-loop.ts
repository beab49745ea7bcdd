/**
 * The leader's duty: it has the nodes probe each silent machine whose tasks write data, or whose
 * proxy may be the last to serve the sites. It stores whether that machine still answers.
 * When it no longer does, its node counts as down from then on.
 */

import { absenceOf, isAnswering, withWitness } from "../../../shared/domain/nodes/node-absence.ts";
import { withState } from "../../../shared/domain/nodes/node-reason.ts";
import type { Node } from "../../../shared/domain/objects.ts";
import type { Instant } from "../../../shared/util/clock.ts";
import type { NodeId } from "../../../shared/util/ids.ts";
import type { ActingPorts } from "../../api/feature.ts";
import { hasWriter } from "../../orchestrator/failover.ts";
import { runDuty } from "../../store/duty.ts";
import { lostEdgesIn } from "../../store/sites.ts";
import type { ReadTx, WriteTx } from "../../store/types.ts";
import { updateInParts } from "../../store/update-in-parts.ts";
import { Probes, type ProbeTopic } from "./probes.ts";

/** A witness that never answers is passed over after some time, which no change tells. */
const ROUND_MS = 5_000;

interface Verdict {
  readonly node: Node;
  /** The hostname of a node that reaches the machine. Undefined if none does any more. */
  readonly witness: string | undefined;
}

export function startMachineWatch(
  ports: ActingPorts,
  topic: ProbeTopic,
  signal: AbortSignal,
): void {
  const { store, clock } = ports;
  const silent = new Set<NodeId>();
  const probes = new Probes(topic, () => silent.size > 0 && wake(), clock.now());
  const note = (id: NodeId, node: Node | undefined): void => {
    if (absenceOf(node) === "silent") silent.add(id);
    else silent.delete(id);
  };
  const wake = runDuty(ports, signal, {
    load: (tx) => {
      silent.clear();
      tx.each("node", (node) => note(node.id, node));
    },
    apply: ({ table, before, after }) => {
      if (table !== "node") return false;
      const hadAny = silent.size > 0;
      note((after ?? before).id, after);
      return (hadAny || silent.size > 0) && before?.status !== after?.status;
    },
    plan: (tx) => {
      const nodes = [...silent].flatMap((id) => tx.get("node", id) ?? []);
      const edges = nodes.length > 0 ? lostEdgesIn(tx).map(({ id }) => id) : [];
      const verdicts = nodes
        .filter((node) => isAnswering(node) || edges.includes(node.id) || hasWriter(tx, node))
        .flatMap((node) => verdictOn(tx, probes, node, clock.now()) ?? []);
      probes.send();
      return verdicts;
    },
    execute: async (verdicts) => {
      await updateInParts(store, verdicts, signal, (tx, one) => write(tx, one, clock.now()));
      return silent.size > 0 ? clock.now() + ROUND_MS : null;
    },
    failure: "cannot record which lost machines still answer yet",
    neededBy: "cluster",
  });
}

/** Returns undefined if the store says the right thing already. */
function verdictOn(tx: ReadTx, probes: Probes, node: Node, now: Instant): Verdict | undefined {
  const { reachedBy, answersDueMs } = probes.reachOf(tx, node, now);
  const [witness] = reachedBy;
  if (witness !== undefined) return isAnswering(node) ? undefined : { node, witness };
  return isAnswering(node) && answersDueMs <= now ? { node, witness } : undefined;
}

function write(tx: WriteTx, { node: seen, witness }: Verdict, now: Instant): void {
  const node = tx.get("node", seen.id);
  if (node === undefined || absenceOf(node) !== "silent") return;
  const status = withState(node.status, "down", withWitness(node.status, witness));
  tx.update("node", { ...node, status, ...(witness === undefined && { downSinceMs: now }) });
}

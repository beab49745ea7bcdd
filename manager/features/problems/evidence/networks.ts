/** Judges the faults that nodes find in their own networks. Each cause is one problem. */

import type { Node } from "../../../../shared/domain/objects.ts";
import type { Notice, Subject } from "../../../../shared/domain/verdict/problem.ts";
import { UNANSWERED } from "../../../../shared/features/problems/network-causes.ts";
import {
  type Finding,
  newFinding,
  nodeSubject,
  type Scene,
  serviceSubject,
} from "../../../checks/finding.ts";
import { reasonText } from "../../../checks/wording.ts";
import type { EvidenceBoard } from "./board.ts";
import { distinct, listed, NetworkUse } from "./network-use.ts";
import { type HarmfulCause, isHarmful, wordsOf } from "./network-wording.ts";

interface NodeFault {
  readonly key: string;
  readonly node: Node;
  readonly cause: string;
  readonly detail: string;
  readonly about: readonly string[];
  readonly services: readonly Subject[];
}

/** This is longer than a node's round, so a fault that the node repairs at once is never shown. */
const GRACE_MS = 15_000;

export function checkNetworks(scene: Scene, board: EvidenceBoard): readonly (Finding | Notice)[] {
  const use = new NetworkUse(scene.tx);
  const faults = board
    .failuresOf("network")
    .filter(({ cause }) => cause !== UNANSWERED)
    .flatMap(({ nodeId, cause = "", detail = "", about = [] }): NodeFault | [] => {
      const node = scene.tx.get("node", nodeId);
      const key = `network ${cause} ${nodeId}`;
      if (node === undefined || node.status.state === "down") return [];
      if (!scene.hasLasted("network", key, GRACE_MS)) return [];
      const services = isHarmful(cause) ? use.onNode(node, about).map(serviceSubject) : [];
      return { key, node, cause, detail, about, services };
    });
  const harmful = Map.groupBy(
    faults.filter(({ services }) => services.length > 0),
    ({ cause }) => cause,
  );
  const harmless = Map.groupBy(
    faults.filter(({ services }) => services.length === 0),
    ({ detail }) => detail,
  );
  return [
    ...[...harmful].flatMap(([cause, alike]) =>
      isHarmful(cause) ? findingOf(scene, use, cause, alike) : [],
    ),
    ...[...harmless].map(([detail, alike]) => noticeOf(detail, alike)),
  ];
}

function findingOf(
  { now }: Scene,
  use: NetworkUse,
  cause: HarmfulCause,
  faults: readonly NodeFault[],
): Finding {
  const nodes = distinct(faults.map(({ node }) => nodeSubject(node)));
  const services = distinct(faults.flatMap((fault) => fault.services));
  const networks = use.networksOf(faults.flatMap(({ about }) => about));
  const first = faults.find(({ node }) => node.id === nodes[0]?.id);
  return newFinding({
    key: `network ${cause}`,
    aliases: faults.map(({ key }) => key),
    kind: "network",
    severity: "critical",
    cause: `On ${nodes[0]?.name ?? ""}, ${reasonText(first?.detail ?? "")}`,
    startedMs: now - GRACE_MS,
    consequences: [{ text: `Connections of ${listed(services)} fail there` }],
    services: services.map((service) => ({ ...service, isUnreachable: true })),
    nodes,
    ...wordsOf(cause, { nodes, services, networks }),
  });
}

/** @notice network An unused network does not work, or a subnet hides a node's route. */
function noticeOf(detail: string, faults: readonly NodeFault[]): Notice {
  const nodes = distinct(faults.map(({ node }) => nodeSubject(node)));
  return {
    kind: "network",
    text: `On ${listed(nodes)}, ${reasonText(detail)}`,
    services: [],
    nodes,
  };
}

/** Reports each service whose ready tasks don't answer the connections of other tasks. */

import { onSystem } from "../../../../shared/domain/advice.ts";
import type { Node, Service } from "../../../../shared/domain/objects.ts";
import { UNANSWERED } from "../../../../shared/features/problems/network-causes.ts";
import { sh } from "../../../../shared/util/command-line.ts";
import type { TaskId } from "../../../../shared/util/ids.ts";
import {
  type Finding,
  newFinding,
  nodeSubject,
  type Scene,
  serviceSubject,
} from "../../../checks/finding.ts";
import { reasonText } from "../../../checks/wording.ts";
import { isPausedBySkep } from "../tasks/frozen-tasks.ts";
import type { EvidenceBoard, NodeResult } from "./board.ts";
import { isPresent, ownProblemsOf, serves } from "./expected.ts";
import { distinct, listed } from "./network-use.ts";

interface Call {
  readonly service: Service;
  readonly from: Node;
  readonly to: Node;
  readonly detail: string;
}

/** The node has already watched for 20 s. */
const GRACE_MS = 7_000;

export function checkConnections(scene: Scene, board: EvidenceBoard): readonly Finding[] {
  const calls = board
    .failuresOf("network")
    .filter(({ cause }) => cause === UNANSWERED)
    .flatMap((result) => callsOf(scene, result));
  return [...Map.groupBy(calls, ({ service }) => `network ${UNANSWERED} ${service.id}`)]
    .filter(([key]) => scene.hasLasted("network", key, GRACE_MS))
    .flatMap(([key, alike]) => findingOf(scene, key, alike) ?? []);
}

/** Returns nothing if any called task has a reason for its silence. */
function callsOf(scene: Scene, { nodeId, about = [], detail = "" }: NodeResult): readonly Call[] {
  const { tx } = scene;
  const from = tx.get("node", nodeId);
  if (from === undefined || !isPresent(scene, from)) return [];
  const calls = about.flatMap((id): Call | [] => {
    const task = tx.get("task", id as TaskId);
    if (task === undefined || !serves(task) || isPausedBySkep(scene, task)) return [];
    const [service, to] = [tx.get("service", task.serviceId), tx.get("node", task.nodeId)];
    return service && to && isPresent(scene, to) ? { service, from, to, detail } : [];
  });
  return calls.length === about.length ? calls : [];
}

function findingOf(scene: Scene, key: string, calls: readonly Call[]): Finding | undefined {
  const [first] = calls;
  if (first === undefined) return undefined;
  const service = serviceSubject(first.service);
  const from = distinct(calls.map((call) => nodeSubject(call.from)));
  const to = distinct(calls.map((call) => nodeSubject(call.to)));
  const nodes = distinct([...from, ...to]);
  return newFinding({
    key,
    aliases: [key],
    kind: "network",
    explainedBy: [
      ...ownProblemsOf(scene, first.service),
      "lost-node",
      "failing-disk",
      "network",
      "lost-rules",
    ],
    severity: "critical",
    title: `Connections to ${service.name} on ${listed(to)} get no answer`,
    cause: `On ${nodeSubject(first.from).name}, ${reasonText(first.detail)}`,
    startedMs: scene.now - GRACE_MS,
    consequences: [
      { text: `Tasks on ${listed(from)} wait for ${service.name} until they time out` },
    ],
    next: {
      text: `On ${listed(nodes)}, look for a firewall rule that drops this port, as in the chain DOCKER-USER. If there is none, see in the log of ${service.name} why it accepts no connections.`,
      ...onSystem(nodes[0], sh`nft list ruleset`),
    },
    services: [{ ...service, isUnreachable: true }],
    nodes,
  });
}

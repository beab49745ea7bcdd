/** Reports the parts of Skep that keep failing: a problem if a service needs one, else a notice. */

import { onSystem } from "../../../../shared/domain/advice.ts";
import { isEdge } from "../../../../shared/domain/nodes/edge-nodes.ts";
import { hostnameOf } from "../../../../shared/domain/nodes/hostname.ts";
import type { Node, Service } from "../../../../shared/domain/objects.ts";
import { isTerminal } from "../../../../shared/domain/task-state.ts";
import type { Notice } from "../../../../shared/domain/verdict/problem.ts";
import { sh } from "../../../../shared/util/command-line.ts";
import { MINUTE_MS } from "../../../../shared/util/time-units.ts";
import {
  type Finding,
  newFinding,
  nodeSubject,
  type Scene,
  serviceSubject,
} from "../../../checks/finding.ts";
import { namesOf, sentence } from "../../../checks/wording.ts";
import { sitesIn } from "../../../store/sites.ts";
import type { ReadTx } from "../../../store/types.ts";
import type { EvidenceBoard, NodeResult } from "./board.ts";

/** The node has waited a minute already. This lets a loop recover that only lacked a leader. */
const GRACE_MS = 5_000;

export function checkLoops(scene: Scene, board: EvidenceBoard): readonly (Finding | Notice)[] {
  const findings: Finding[] = [];
  const notices: Notice[] = [];
  for (const [nodeId, { failures }] of board.probesOf("loop")) {
    const node = failures.length > 0 ? scene.tx.get("node", nodeId) : undefined;
    if (node === undefined || node.status.state === "down") continue;
    if (!scene.hasLasted("failing-loop", nodeId, GRACE_MS)) continue;
    const needed = new Map<NodeResult, readonly Service[]>();
    for (const failure of failures) {
      const services = dependentsOf(scene.tx, node, failure);
      if (services.length > 0) needed.set(failure, services);
      else notices.push(noticeOf(node, failure));
    }
    if (needed.size > 0) findings.push(findingOf(scene, node, needed));
  }
  return [...findings, ...notices];
}

/** A worker may lie, so it speaks only for the services that have a task or an edge there. */
function dependentsOf(tx: ReadTx, node: Node, { cause, about }: NodeResult): readonly Service[] {
  if (cause === "cluster" && node.manager !== undefined) return [...tx.all("service")];
  const tasks = tx.by("task", "node", node.id).filter(({ status }) => !isTerminal(status.state));
  const sites = isEdge(node) ? sitesIn(tx).map(({ id }) => id) : [];
  return [...new Set([...tasks.map(({ serviceId }) => serviceId), ...sites])]
    .filter((id) => cause !== undefined || about?.includes(id))
    .flatMap((id) => tx.get("service", id) ?? []);
}

function textOf({ subject, detail = "unknown error" }: NodeResult): string {
  return sentence(`${subject}: ${detail}`);
}

function titleOf(node: Node): string {
  return `A part of Skep keeps failing on ${hostnameOf(node)}`;
}

/** @notice failing-loop A part of Skep keeps failing, but no service depends on it. */
function noticeOf(node: Node, failure: NodeResult): Notice {
  const text = `${titleOf(node)}. ${textOf(failure)}`;
  return { kind: "failing-loop", text, services: [], nodes: [nodeSubject(node)] };
}

function findingOf(
  { now }: Scene,
  node: Node,
  needed: ReadonlyMap<NodeResult, readonly Service[]>,
): Finding {
  const [cause = "", ...others] = [...needed.keys()].map(textOf);
  const services = [...new Set([...needed.values()].flat())].map(serviceSubject);
  const key = `failing-loop ${node.id}`;
  return newFinding({
    key,
    aliases: [key],
    kind: "failing-loop",
    explainedBy: ["failing-disk", "stalled-writes", "engine", "disk", "network", "edge"],
    severity: "warning",
    title: titleOf(node),
    cause,
    startedMs: now - MINUTE_MS,
    consequences: [
      { text: `That may affect ${namesOf(services.map(({ name }) => name))}` },
      ...others.map((text) => ({ text })),
    ],
    next: {
      text: `On ${hostnameOf(node)}, fix what the error names. The log of skepd may say more.`,
      ...onSystem(nodeSubject(node), sh`journalctl --unit skepd --lines 50`),
    },
    services,
    nodes: [nodeSubject(node)],
  });
}

/** Changes and removes nodes. */

import { BUILDER_LABEL } from "../../shared/domain/labels/service-labels.ts";
import { EDGE_LABEL } from "../../shared/domain/nodes/edge-nodes.ts";
import { hostnameOf } from "../../shared/domain/nodes/hostname.ts";
import { downBecause, isAnswering } from "../../shared/domain/nodes/node-absence.ts";
import { withState } from "../../shared/domain/nodes/node-reason.ts";
import { REBOOT_LABEL, rebootOf, withReboot } from "../../shared/domain/nodes/node-reboot.ts";
import type { Node } from "../../shared/domain/objects.ts";
import { NODE_SPEC, type NodeSpec } from "../../shared/domain/spec.ts";
import { lifeOf } from "../../shared/node/pki.ts";
import type { Instant } from "../../shared/util/clock.ts";
import { checkLabels, conform, refuse } from "../../shared/util/document.ts";
import type { NodeId } from "../../shared/util/ids.ts";
import { DAY_MS } from "../../shared/util/time-units.ts";
import { parseSwitch } from "../../shared/util/typed-text.ts";
import { hasWriter } from "../orchestrator/failover.ts";
import type { RaftMember } from "../raft/consensus.ts";
import { checkNodeLevel } from "../store/cluster-level.ts";
import { onlyCluster } from "../store/the-cluster.ts";
import type { ReadTx, WriteTx } from "../store/types.ts";
import { answeringText, SILENCE_IT } from "../volumes/sole-writers.ts";
import { decidedOn } from "./decided-on.ts";
import { find } from "./find.ts";
import { orphanSomeTasks } from "./removed-nodes.ts";

const DEFAULT_CERTIFICATE_MS = 90 * DAY_MS;
/** A removed node is remembered for this long after its certificate has expired. */
const REMOVED_NODE_GRACE_MS = 7 * DAY_MS;

export interface RaftGroupView {
  readonly members: readonly RaftMember[];
  canRemove(raftId: number): boolean;
}

export function parseNodeSpec(document: unknown): NodeSpec {
  const spec = conform(document, NODE_SPEC, "");
  if (spec.Role === undefined) refuse("Role", 'invalid Role: "": expected worker or manager');
  if (spec.Availability === undefined) {
    refuse("Availability", 'invalid Availability: "": expected active, pause or drain');
  }
  checkLabels(spec.Labels, "Labels");
  return spec;
}

export function updateNode(
  tx: WriteTx,
  id: NodeId,
  versionIndex: number,
  spec: NodeSpec,
  raft: RaftGroupView,
): void {
  const node = find(tx, "node", id);
  if (node.spec.Role === "manager" && spec.Role === "worker") checkDemotion(tx, node, raft);
  if (node.spec.Role !== "manager" && spec.Role === "manager") {
    checkNodeLevel(tx, `node ${hostnameOf(node)}`, node.description?.skepVersion);
  }
  tx.update("node", {
    ...node,
    ...decidedOn(tx, node, versionIndex),
    spec: withCleanEdgeLabel(
      withCleanLabel(withoutEndedReboot(spec, node.spec), node.spec),
      node.spec,
    ),
  });
}

/** An operator who chooses another availability takes the node away from `skep node reboot`. */
function withoutEndedReboot(spec: NodeSpec, stored: NodeSpec): NodeSpec {
  const isSame = spec.Labels?.[REBOOT_LABEL] === stored.Labels?.[REBOOT_LABEL];
  const ends = isSame && spec.Availability !== stored.Availability && rebootOf(stored);
  return ends ? withReboot(spec, undefined) : spec;
}

/** Nodes trust a builder only for `on`. A stored `true` must not gain that trust unasked. */
function withCleanLabel(spec: NodeSpec, stored: NodeSpec): NodeSpec {
  const typed = spec.Labels?.[BUILDER_LABEL];
  if (typed === undefined || typed === stored.Labels?.[BUILDER_LABEL]) return spec;
  return parseSwitch(typed) ? { ...spec, Labels: { ...spec.Labels, [BUILDER_LABEL]: "on" } } : spec;
}

/** Another value stays as it is and has no effect, because a user may mean something else by it. */
function withCleanEdgeLabel(spec: NodeSpec, stored: NodeSpec): NodeSpec {
  const typed = spec.Labels?.[EDGE_LABEL];
  if (typed === undefined || typed === stored.Labels?.[EDGE_LABEL]) return spec;
  const isOn = parseSwitch(typed);
  if (isOn === undefined) return spec;
  return { ...spec, Labels: { ...spec.Labels, [EDGE_LABEL]: isOn ? "on" : "off" } };
}

function checkDemotion(tx: ReadTx, node: Node, raft: RaftGroupView): void {
  const managers = [...tx.all("node")].filter((other) => other.spec.Role === "manager");
  if (managers.length <= 1) {
    refuse("", "attempting to demote the last manager of the swarm", "FAILED_PRECONDITION");
  }
  const member = raft.members.find((m) => m.nodeId === node.id);
  if (member !== undefined && !raft.canRemove(member.raftId)) {
    const message = "can't remove member from the raft: this would result in a loss of quorum";
    refuse("", message, "FAILED_PRECONDITION");
  }
}

/**
 * Refuses the node's certificate from now on. Orphans its tasks, because no agent will report on
 * them.
 */
export function removeNode(
  tx: WriteTx,
  id: NodeId,
  force: boolean,
  now: Instant,
  raft: RaftGroupView,
): void {
  const node = find(tx, "node", id);
  const isManager = node.spec.Role === "manager" || node.manager !== undefined;
  if (isManager && raft.members.some((member) => member.nodeId === id)) {
    const message = `node ${id} is a cluster manager and is a member of the raft cluster`;
    const remedy = "It must be demoted to worker before removal";
    refuse("", `${message}. ${remedy}`, "FAILED_PRECONDITION", {
      kind: "node-is-manager",
      node: id,
    });
  }
  if (!force && node.status.state === "ready") {
    const message = `node ${id} is not down and can't be removed`;
    refuse("", message, "FAILED_PRECONDITION", { kind: "node-not-down", node: id });
  }
  if (!force && isAnswering(node) && hasWriter(tx, node)) {
    const ahead = `${SILENCE_IT} and wait 10 s. If you have stopped its containers, add --force`;
    refuse("", `${answeringText(node)}. ${ahead}`, "FAILED_PRECONDITION");
  }
  orphanSomeTasks(tx, id, now);
  rememberRemoval(tx, id, now);
  tx.remove("node", id);
}

function rememberRemoval(tx: WriteTx, id: NodeId, now: Instant): void {
  const cluster = onlyCluster(tx);
  const configuredMs = (cluster.spec.CAConfig?.NodeCertExpiry ?? 0) / 1e6;
  // The certificate may have been issued under another setting.
  const lifeMs = Math.max(configuredMs, DEFAULT_CERTIFICATE_MS);
  // One from a clock that was ahead lasts longer.
  const lastMs = lifeOf(tx.get("node", id)?.certificatePem)?.notAfterMs ?? 0;
  const expiresMs = Math.max(now + lifeMs, lastMs) + REMOVED_NODE_GRACE_MS;
  const removedNodes = cluster.removedNodes.filter((removed) => removed.expiresMs > now);
  tx.update("cluster", { ...cluster, removedNodes: [...removedNodes, { nodeId: id, expiresMs }] });
}

export function leaveNode(tx: WriteTx, id: NodeId, now: Instant): void {
  const node = find(tx, "node", id);
  if (node.status.state === "down") return;
  tx.update("node", {
    ...node,
    status: withState(node.status, "down", downBecause("left")),
    downSinceMs: now,
  });
}

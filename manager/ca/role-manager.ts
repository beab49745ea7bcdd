/**
 * Plans the changes of roles and Raft members that nodes' specs ask for, by these rows:
 *
 * | row | desired | role    | member         | action                                         |
 * |-----|---------|---------|----------------|------------------------------------------------|
 * | A   | worker  | worker  | no             | none                                           |
 * | B   | worker  | any     | this manager   | transfer the lead; the next leader does C      |
 * | C   | worker  | any     | removable      | remove it from Raft                            |
 * | D   | worker  | any     | not removable  | wait: the quorum would be lost                 |
 * | E   | worker  | manager | no             | role becomes worker: its agent may renew now   |
 * | F   | manager | worker  | yes            | role becomes manager                           |
 * | G   | manager | worker  | no, or learner | wait: it gets its certificate and joins        |
 * | H   | manager | manager | yes            | copy `manager` {raftId, addr} from Raft        |
 * | I   | manager | manager | no             | clear `manager`, if set                        |
 * | J   | (gone)  |         | yes            | remove it from Raft, as in B, C and D          |
 * | K   | manager | manager | this manager   | transfer the lead if it is drained to reboot   |
 */

import { rebootOf } from "../../shared/domain/nodes/node-reboot.ts";
import type { Node, NodeRole } from "../../shared/domain/objects.ts";
import type { Instant } from "../../shared/util/clock.ts";
import type { NodeId } from "../../shared/util/ids.ts";
import type { RaftMember } from "../raft/consensus.ts";

export type RoleNode = Pick<Node, "id" | "spec" | "role" | "manager">;

export interface RoleView {
  /** May leave out plain workers that are no members. */
  readonly nodes: readonly RoleNode[];
  readonly members: readonly RaftMember[];
  readonly selfRaftId: number;
  /** Whether the reachable members without this one are a quorum. */
  readonly canRemove: (raftId: number) => boolean;
}

export type RoleAction =
  | {
      readonly kind: "set-node";
      readonly nodeId: NodeId;
      readonly role: NodeRole;
      readonly manager: { readonly raftId: number; readonly addr: string } | undefined;
    }
  | { readonly kind: "remove-member"; readonly nodeId: NodeId; readonly raftId: number }
  | { readonly kind: "transfer-leadership"; readonly nodeId: NodeId };

interface RoleWait {
  readonly nodeId: NodeId;
  readonly why: "quorum" | "certificate" | "last-manager";
}

export interface RolePlan {
  /** At most one of them changes Raft's members: each change affects the next decision. */
  readonly actions: readonly RoleAction[];
  readonly waitingOn: readonly RoleWait[];
  readonly wakeAt: Instant | null;
}

/** As in Swarm. An unreachable member may be back by then. */
export const RECONCILE_MS = 5_000;

/** Nearly every node of a large cluster. Row A, unless it is a member. */
export function isPlainWorker({ spec, role, manager }: RoleNode): boolean {
  return spec.Role !== "manager" && role === "worker" && manager === undefined;
}

export function planRoles(view: RoleView, now: Instant): RolePlan {
  const memberOf = new Map(view.members.map((member) => [member.nodeId, member]));
  const actions: RoleAction[] = [];
  const waitingOn: RoleWait[] = [];
  const leaving: RaftMember[] = [];
  for (const node of view.nodes.toSorted((a, b) => (a.id < b.id ? -1 : 1))) {
    const member = memberOf.get(node.id);
    memberOf.delete(node.id);
    if (node.spec.Role !== "manager") {
      if (member !== undefined) leaving.push(member);
      else if (node.role === "manager" || node.manager !== undefined) {
        actions.push({ kind: "set-node", nodeId: node.id, role: "worker", manager: undefined });
      }
      continue;
    }
    if (member === undefined || member.learner) {
      if (node.role === "worker") waitingOn.push({ nodeId: node.id, why: "certificate" });
      else if (node.manager !== undefined) actions.push(setNode(node, undefined));
    } else if (node.role === "worker" || !sameManager(node.manager, member)) {
      actions.push(setNode(node, { raftId: member.raftId, addr: member.addr }));
    }
  }
  // Row J.
  leaving.push(...memberOf.values());
  const change = chooseRemoval(leaving, view, waitingOn) ?? leadBeforeReboot(view);
  if (change !== undefined) actions.push(change);
  const looksAgain = change !== undefined || waitingOn.some(({ why }) => why !== "certificate");
  return { actions, waitingOn, wakeAt: looksAgain ? now + RECONCILE_MS : null };
}

/** Row K. */
function leadBeforeReboot({ nodes, members, selfRaftId }: RoleView): RoleAction | undefined {
  const self = nodes.find(({ manager }) => manager?.raftId === selfRaftId);
  if (self?.spec.Availability !== "drain" || rebootOf(self.spec) === undefined) return undefined;
  const canLead = (one: RaftMember): boolean =>
    one.raftId !== selfRaftId && one.reachable && !one.learner;
  return members.some(canLead) ? { kind: "transfer-leadership", nodeId: self.id } : undefined;
}

function setNode(
  node: RoleNode,
  manager: { readonly raftId: number; readonly addr: string } | undefined,
): RoleAction {
  return { kind: "set-node", nodeId: node.id, role: "manager", manager };
}

/** Rows B, C and D. Removes others first, so that the lead moves once, to a member that stays. */
function chooseRemoval(
  leaving: readonly RaftMember[],
  view: RoleView,
  waitingOn: RoleWait[],
): RoleAction | undefined {
  let chosen: RoleAction | undefined;
  for (const { nodeId, raftId } of leaving) {
    if (raftId === view.selfRaftId) continue;
    if (chosen === undefined && view.canRemove(raftId)) {
      chosen = { kind: "remove-member", nodeId, raftId };
    } else {
      waitingOn.push({ nodeId, why: "quorum" });
    }
  }
  const self = leaving.find(({ raftId }) => raftId === view.selfRaftId);
  if (self === undefined || chosen !== undefined) return chosen;
  if (view.members.length === 1) waitingOn.push({ nodeId: self.nodeId, why: "last-manager" });
  else if (view.canRemove(self.raftId)) return { kind: "transfer-leadership", nodeId: self.nodeId };
  else waitingOn.push({ nodeId: self.nodeId, why: "quorum" });
  return undefined;
}

function sameManager(manager: RoleNode["manager"], member: RaftMember): boolean {
  return manager?.raftId === member.raftId && manager.addr === member.addr;
}

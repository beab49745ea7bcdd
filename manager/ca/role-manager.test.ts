import { describe, expect, test } from "vitest";
import type { NodeRole } from "../../shared/domain/objects.ts";
import type { NodeId } from "../../shared/util/ids.ts";
import { drainedFor, rebootAt } from "../../test/lib/reboot.ts";
import type { RaftMember } from "../raft/consensus.ts";
import { planRoles, RECONCILE_MS, type RoleNode, type RolePlan } from "./role-manager.ts";

const NOW = 1_000_000;
const X = "x" as NodeId;
const LEADER = "leader" as NodeId;

function node(
  id: NodeId,
  desired: NodeRole,
  role: NodeRole,
  manager?: { raftId: number; addr: string },
): RoleNode {
  const base = { id, spec: { Role: desired }, role };
  return manager === undefined ? base : { ...base, manager };
}

function member(nodeId: NodeId, raftId: number, learner = false): RaftMember {
  const addr = `${nodeId}:2377`;
  return { raftId, nodeId, addr, learner, reachable: true, leader: raftId === 1 };
}

const leaderNode = node(LEADER, "manager", "manager", { raftId: 1, addr: "leader:2377" });
const leaderMember = member(LEADER, 1);
const third = member("zz" as NodeId, 3);
const thirdNode = node("zz" as NodeId, "manager", "manager", { raftId: 3, addr: "zz:2377" });

interface Row {
  readonly row: string;
  readonly nodes: readonly RoleNode[];
  readonly members: readonly RaftMember[];
  readonly removable?: boolean;
  readonly want: Partial<RolePlan>;
}

const nothing = { actions: [], waitingOn: [], wakeAt: null };
const again = NOW + RECONCILE_MS;
const asX = { raftId: 2, addr: "x:2377" };
const removeX = { kind: "remove-member", nodeId: X, raftId: 2 } as const;

const rows: readonly Row[] = [
  { row: "A ignores a worker", nodes: [node(X, "worker", "worker")], members: [], want: nothing },
  {
    row: "B a demoted leader transfers its leadership",
    nodes: [node(LEADER, "worker", "manager"), thirdNode],
    members: [leaderMember, third],
    want: { actions: [{ kind: "transfer-leadership", nodeId: LEADER }], wakeAt: again },
  },
  {
    row: "B keeps the last manager when it is demoted",
    nodes: [node(LEADER, "worker", "manager")],
    members: [leaderMember],
    want: { actions: [], waitingOn: [{ nodeId: LEADER, why: "last-manager" }], wakeAt: again },
  },
  {
    row: "B removes another demoted manager before the leader",
    nodes: [node(LEADER, "worker", "manager"), node(X, "worker", "manager", asX), thirdNode],
    members: [leaderMember, member(X, 2), third],
    want: { actions: [removeX], wakeAt: again },
  },
  {
    row: "C removes a demoted follower from Raft",
    nodes: [node(X, "worker", "manager", asX)],
    members: [member(X, 2)],
    want: { actions: [removeX], waitingOn: [], wakeAt: again },
  },
  {
    row: "C removes a member that never became a manager",
    nodes: [node(X, "worker", "worker")],
    members: [member(X, 2, true)],
    want: { actions: [removeX] },
  },
  {
    row: "D keeps a demoted manager that the quorum needs",
    nodes: [node(X, "worker", "manager", asX)],
    members: [member(X, 2)],
    removable: false,
    want: { actions: [], waitingOn: [{ nodeId: X, why: "quorum" }], wakeAt: again },
  },
  {
    row: "E makes a demoted node a worker once it has left Raft",
    nodes: [node(X, "worker", "manager", asX)],
    members: [],
    want: {
      actions: [{ kind: "set-node", nodeId: X, role: "worker", manager: undefined }],
      wakeAt: null,
    },
  },
  {
    row: "F makes a promoted node a manager once it has joined Raft",
    nodes: [node(X, "manager", "worker")],
    members: [member(X, 2)],
    want: { actions: [{ kind: "set-node", nodeId: X, role: "manager", manager: asX }] },
  },
  {
    row: "G waits for a promoted node to join Raft",
    nodes: [node(X, "manager", "worker")],
    members: [],
    want: { actions: [], waitingOn: [{ nodeId: X, why: "certificate" }], wakeAt: null },
  },
  {
    row: "G waits while a promoted node is a learner",
    nodes: [node(X, "manager", "worker")],
    members: [member(X, 2, true)],
    want: { actions: [], waitingOn: [{ nodeId: X, why: "certificate" }] },
  },
  {
    row: "H leaves an unchanged manager alone",
    nodes: [node(X, "manager", "manager", asX)],
    members: [member(X, 2)],
    want: nothing,
  },
  {
    row: "H updates a manager's changed address",
    nodes: [node(X, "manager", "manager", { raftId: 2, addr: "old:2377" })],
    members: [member(X, 2)],
    want: { actions: [{ kind: "set-node", nodeId: X, role: "manager", manager: asX }] },
  },
  {
    row: "I clears the Raft ID of a manager outside Raft (force-new-cluster)",
    nodes: [node(X, "manager", "manager", asX)],
    members: [],
    want: { actions: [{ kind: "set-node", nodeId: X, role: "manager", manager: undefined }] },
  },
  {
    row: "J removes a member whose node was removed",
    nodes: [],
    members: [member(X, 2)],
    want: { actions: [removeX] },
  },
];

describe("role changes", () => {
  test.each(rows)("$row", ({ nodes, members, removable, want }) => {
    const all = nodes.some(({ id }) => id === LEADER) ? nodes : [...nodes, leaderNode];
    const plan = planRoles(
      {
        nodes: all,
        members: members.some(({ raftId }) => raftId === 1) ? members : [leaderMember, ...members],
        selfRaftId: 1,
        canRemove: () => removable ?? true,
      },
      NOW,
    );
    expect(plan).toMatchObject(want);
  });

  test("removes only one Raft member at a time", () => {
    const nodes = [node(X, "worker", "manager"), node("y" as NodeId, "worker", "manager")];
    const members = [leaderMember, member(X, 2), member("y" as NodeId, 4)];
    const view = { nodes: [...nodes, leaderNode], members, selfRaftId: 1, canRemove: () => true };
    const plan = planRoles(view, NOW);
    expect(plan.actions).toEqual([removeX]);
    expect(plan.waitingOn).toEqual([{ nodeId: "y", why: "quorum" }]);
  });
});

test("K transfers the lead of a node that is drained to reboot, if another manager can take it", () => {
  const actions = (spec: RoleNode["spec"], others: readonly RaftMember[]) => {
    const nodes = [{ ...leaderNode, spec }, ...others.map(() => thirdNode)];
    const members = [leaderMember, ...others];
    return planRoles({ nodes, members, selfRaftId: 1, canRemove: () => true }, NOW).actions;
  };
  const leaving = drainedFor(leaderNode.spec, rebootAt("leaving"));
  expect(actions(leaving, [third])).toEqual([{ kind: "transfer-leadership", nodeId: LEADER }]);
  expect(actions(leaving, [])).toEqual([]);
  expect(actions(leaving, [{ ...third, reachable: false }])).toEqual([]);
  expect(actions({ ...leaderNode.spec, Availability: "drain" }, [third])).toEqual([]);
});

import { expect, test } from "vitest";
import { ip, ips, subnet } from "../../../../test/lib/network-values.ts";
import type { Overlay } from "../../segments.ts";
import type { Peer, Topology, TopologyMember } from "../topology.ts";
import { leaveOut } from "./leave-out.ts";

const INGRESS = {
  ...{ id: "in", networkId: "in", name: "ingress" },
  subnets: [{ subnet: subnet("10.0.0.0/24"), gateway: ip("10.0.0.2") }],
} as unknown as Overlay;
const HOST = {
  networkHost: "here",
  addresses: new Set(ips("192.0.2.1", "172.17.0.1")),
  onLoopback: false,
};
const peer = (nodeId: string, addr: string, gateway = "10.0.0.9"): Peer => ({
  ...{ nodeId, networkHost: nodeId, addr: ip(addr), keys: [] },
  gateways: [{ overlayId: "in", addresses: ips(gateway) }],
});
const member = (nodeId: string, more: Partial<TopologyMember> = {}): TopologyMember =>
  ({
    ...{ id: `t-${nodeId}/in`, taskId: `t-${nodeId}`, networkId: "in", overlayId: "in" },
    ...{ nodeId, networkHost: nodeId, addresses: ips("10.0.0.50"), hostAddr: "", hostPorts: [] },
    ...more,
  }) as TopologyMember;
const topology = (peers: readonly Peer[], members: readonly TopologyMember[]): Topology => ({
  ...{ networks: [INGRESS], peers, members, services: [] },
});

test.each([
  ["inside a network", "10.0.0.7", "is in subnet 10.0.0.0/24 of network ingress"],
  ["this host's own", "192.0.2.1", "is this host's own"],
  ["of a bridge of this host", "172.17.0.1", "is this host's own"],
  ["loopback", "127.0.0.1", "is a loopback address"],
])("leaves out a node whose address is %s, and its tasks", (_, addr, why) => {
  const given = topology(
    [peer("bad", addr), peer("good", "192.0.2.2")],
    [member("bad"), member("good")],
  );
  const { topology: left, leftOut } = leaveOut(given, HOST);
  expect(leftOut).toEqual([{ row: "node bad", why: `its address ${addr} ${why}` }]);
  expect(left.peers).toEqual([given.peers[1]]);
  expect(left.members).toEqual([given.members[1]]);
});

test("accepts peers on loopback addresses when this node has one too", () => {
  const given = topology([peer("n2", "127.0.0.2")], []);
  expect(leaveOut(given, { ...HOST, onLoopback: true }).leftOut).toEqual([]);
});

test.each<[string, Partial<TopologyMember>, string | undefined]>([
  ["at its own host", { hostAddr: ip("192.0.2.2") }, undefined],
  ["at this host, and says that it is another", { hostAddr: ip("192.0.2.1") }, "this host's own"],
  [
    "at this host, beside this agent",
    { hostAddr: ip("192.0.2.1"), networkHost: "here" },
    undefined,
  ],
  ["at everybody's own loopback", { hostAddr: ip("127.0.0.1"), networkHost: "here" }, "loopback"],
])("checks the address of a process %s", (_, more, why) => {
  const process = member("n2", { addresses: [], ...more });
  const { topology: left, leftOut } = leaveOut(topology([], [process]), HOST);
  expect(left.members).toEqual(why === undefined ? [process] : []);
  expect(leftOut.map((one) => one.why)).toEqual(
    why === undefined ? [] : [expect.stringMatching(why)],
  );
});

test("leaves out tasks and gateways that claim this node's address", () => {
  const given = topology(
    [peer("n2", "192.0.2.2", "10.0.0.2")],
    [member("n2", { addresses: ips("10.0.0.2") })],
  );
  const { topology: left, leftOut } = leaveOut(given, HOST);
  expect(left.members).toEqual([]);
  expect(left.peers[0]?.gateways).toEqual([]);
  expect(leftOut).toEqual([
    { row: "task t-n2 of node n2", why: "its address 10.0.0.2 is this node's own" },
  ]);
});

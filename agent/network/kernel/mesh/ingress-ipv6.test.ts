import { expect, test } from "vitest";
import { ip, ips, subnet } from "../../../../test/lib/network-values.ts";
import type { Overlay } from "../../segments.ts";
import type { Topology, TopologyMember } from "../topology.ts";
import { withIngressIpv6 } from "./ingress-ipv6.ts";

const INGRESS = {
  id: "ing",
  ingress: true,
  options: {},
  subnets: [{ subnet: subnet("10.0.0.0/24"), gateway: ip("10.0.0.2") }],
} as unknown as Overlay;
const FRONT = { ...INGRESS, id: "front", ingress: false };
const member = (networkId: string, addresses: readonly string[]): TopologyMember =>
  ({ id: `t/${networkId}`, networkId, addresses: ips(...addresses) }) as unknown as TopologyMember;
const topology = (networks: readonly Overlay[], members: readonly TopologyMember[]): Topology => ({
  networks,
  members,
  services: [],
  peers: [
    {
      nodeId: "n",
      networkHost: "there",
      addr: ip("192.0.2.2"),
      keys: [],
      gateways: networks.map(({ id }) => ({ overlayId: id, addresses: ips("10.0.0.3") })),
    },
  ],
});

test("derives an IPv6 address from each IPv4 address on the ingress network", () => {
  const given = topology(
    [INGRESS, FRONT],
    [member("ing", ["10.0.0.7"]), member("front", ["10.0.1.7"])],
  );
  const { networks, members, peers } = withIngressIpv6(given);
  expect(networks.map(({ subnets }) => subnets)).toEqual([
    [
      { subnet: "10.0.0.0/24", gateway: "10.0.0.2" },
      { subnet: "fd53:6b65:7000::a00:0/120", gateway: "fd53:6b65:7000::a00:2" },
    ],
    FRONT.subnets,
  ]);
  expect(members.map(({ addresses }) => addresses)).toEqual([
    ["10.0.0.7", "fd53:6b65:7000::a00:7"],
    ["10.0.1.7"],
  ]);
  expect(peers[0]?.gateways.map(({ addresses }) => addresses)).toEqual([
    ["10.0.0.3", "fd53:6b65:7000::a00:3"],
    ["10.0.0.3"],
  ]);
});

test("skips an ingress network with its own IPv6 or a small MTU", () => {
  const own = {
    ...INGRESS,
    subnets: [...INGRESS.subnets, { subnet: subnet("fd00::/64"), gateway: "" as const }],
  };
  const small = { ...INGRESS, options: { "com.docker.network.driver.mtu": "1200" } };
  for (const networks of [[own], [small], [FRONT]]) {
    const given = topology(networks, [member("ing", ["10.0.0.7"])]);
    expect(withIngressIpv6(given)).toBe(given);
  }
});

test("derives no IPv6 address without an IPv4 address", () => {
  const nothing = {
    ...INGRESS,
    subnets: [{ subnet: subnet("10.0.0.0/24"), gateway: "" as const }],
  };
  const { networks, members } = withIngressIpv6(topology([nothing], [member("ing", [])]));
  expect(networks[0]?.subnets[1]?.gateway).toBe("");
  expect(members[0]?.addresses).toEqual([]);
});

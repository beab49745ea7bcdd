import { expect, test } from "vitest";
import { bridgeName } from "../names.ts";
import {
  type DesiredNetwork,
  DOCKER_NETWORKS,
  LIBPOD_NETWORKS,
  type NetworkApi,
  sameNetwork,
  usesNftables,
} from "./engine-network.ts";

const PLAN = {
  id: "n1",
  name: "front",
  engineName: "skep-n1",
  bridge: "skbn1",
  mtu: 1450,
  internal: false,
  subnets: [
    { subnet: "10.0.1.0/24", gateway: "10.0.1.3" },
    { subnet: "fd00:1::/64", gateway: "fd00:1::3" },
  ],
  ways: [],
  unfiltered: false,
} as unknown as DesiredNetwork;

/** Shortened answers of Docker 28.5 and Podman 5.8. */
const DOCKER = {
  Id: "d1",
  Internal: false,
  IPAM: {
    Config: [
      { Subnet: "10.0.1.0/24", Gateway: "10.0.1.3" },
      { Subnet: "fd00:1::/64", Gateway: "fd00:1::3" },
    ],
  },
  Containers: {
    c1: { MacAddress: "02:42:0a:00:01:09", IPv4Address: "10.0.1.9/24", IPv6Address: "" },
  },
  Options: {
    "com.docker.network.bridge.name": "skbn1",
    "com.docker.network.driver.mtu": "1450",
  },
  Labels: { "skep.network.id": "n1" },
};
const PODMAN = {
  name: "skep-n1",
  id: "p1",
  network_interface: "skbn1",
  subnets: PLAN.subnets,
  internal: false,
  labels: { "skep.network.id": "n1" },
  options: { isolate: "true", mtu: "1450" },
  containers: {
    c1: { name: "c", interfaces: { eth0: { subnets: [{ ipnet: "10.0.1.9/24" }] } } },
  },
};

test.each<[string, NetworkApi, object]>([
  ["Docker", DOCKER_NETWORKS, DOCKER],
  ["Podman", LIBPOD_NETWORKS, PODMAN],
])("%s: recognizes an overlay's network and its containers", (_name, api, document) => {
  const network = api.read(document);
  expect(network.containers).toEqual([{ id: "c1", addresses: ["10.0.1.9"] }]);
  expect(sameNetwork(network, PLAN)).toBe(true);
  expect(sameNetwork(network, { ...PLAN, mtu: 1400 })).toBe(false);
  expect(sameNetwork(network, { ...PLAN, bridge: bridgeName("other") })).toBe(false);
  expect(sameNetwork(network, { ...PLAN, subnets: PLAN.subnets.slice(1) })).toBe(false);
});

test("a network is unfiltered only under Docker's nftables backend", () => {
  const drivers = ["iptables", "iptables+firewalld", "nftables", "nftables+firewalld"];
  const engines = [{}, ...drivers.map((Driver) => ({ FirewallBackend: { Driver } }))];
  expect(engines.map(usesNftables)).toEqual([false, false, false, true, true]);
  const plan = { ...PLAN, unfiltered: true };
  expect(sameNetwork(DOCKER_NETWORKS.read(DOCKER), plan)).toBe(false);
  expect(sameNetwork(DOCKER_NETWORKS.read(DOCKER_NETWORKS.body(plan)), plan)).toBe(true);
});

test("disables Podman's name server on an overlay", () => {
  expect(LIBPOD_NETWORKS.body(PLAN)).toMatchObject({ dns_enabled: false, ipv6_enabled: true });
});

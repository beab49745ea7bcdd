import { expect, test } from "vitest";
import type { NetworkSpec } from "../../shared/domain/spec.ts";
import type { NetworkId } from "../../shared/util/ids.ts";
import { type NetworkPlanContext, planNetwork } from "./network-plan.ts";

const AROUND: NetworkPlanContext = {
  cluster: { id: "c", defaultAddressPool: ["10.0.0.0/8"], subnetSize: 24 } as never,
  networks: [],
  lingering: [],
  hostNetworks: [],
  nodeNetworks: [],
};

function subnetsOf(spec: NetworkSpec, around: Partial<NetworkPlanContext>): readonly string[] {
  const plan = planNetwork(spec, { ...AROUND, ...around });
  if (plan.kind !== "planned") return [plan.kind];
  return plan.pools.map(({ subnet }) => subnet);
}

test.each<[string, Partial<NetworkPlanContext>, string]>([
  ["the lowest one", {}, "10.0.0.0/24"],
  ["skips a host network", { hostNetworks: ["10.0.0.50/24", "fd00::1/64"] }, "10.0.1.0/24"],
  ["skips partial overlaps", { hostNetworks: ["10.0.5.7/20", "10.0.18.3/23"] }, "10.0.16.0/24"],
  ["ignores host networks outside the pool", { hostNetworks: ["192.0.2.2/24"] }, "10.0.0.0/24"],
  ["uses a host network as a last resort", { hostNetworks: ["10.1.2.3/8"] }, "10.0.0.0/24"],
  ["skips networks of a node's engine", { nodeNetworks: ["10.0.0.0/23"] }, "10.0.2.0/24"],
  [
    "ignores a node that claims every address",
    { nodeNetworks: ["0.0.0.0/0"], hostNetworks: ["10.0.0.50/24"] },
    "10.0.1.0/24",
  ],
  [
    "skips an engine's networks even if its pool covers the cluster's",
    { nodeNetworks: ["10.0.0.0/8", "10.0.0.0/24", "10.0.1.0/24"] },
    "10.0.2.0/24",
  ],
  [
    "skips the name servers of all machines even if a route covers the pool",
    { hostNetworks: ["10.0.0.0/8", "10.0.0.2/32"], nodeNetworks: ["10.0.0.0/8", "10.0.1.2/32"] },
    "10.0.2.0/24",
  ],
  ["skips addresses that tasks hold", { lingering: ["10.0.0.7/24"] }, "10.0.1.0/24"],
])("chooses a subnet from the pool: %s", (_name, around, expected) => {
  expect(subnetsOf({ Name: "n" }, around)).toEqual([expected]);
});

test("accepts a requested subnet even if it overlaps a host network", () => {
  const spec = { Name: "n", IPAM: { Config: [{ Subnet: "10.0.0.0/24" }] } };
  expect(subnetsOf(spec, { hostNetworks: ["10.0.0.50/24"] })).toEqual(["10.0.0.0/24"]);
});

const config = (...subnets: readonly string[]): NetworkSpec => ({
  Name: "n",
  EnableIPv6: subnets.some((subnet) => subnet.includes(":")),
  IPAM: { Config: subnets.map((Subnet) => ({ Subnet })) },
});

test.each<[string, NetworkSpec, readonly string[]]>([
  ["two of one family", config("10.1.0.0/24", "10.2.0.0/24"), ["10.1.0.0/24", "10.2.0.0/24"]],
  [
    "adds IPv6 to every segment",
    config("10.1.0.0/24", "10.2.0.0/24", "fd00:1::/64"),
    ["10.1.0.0/24", "10.2.0.0/24", "fd00:1::/64", expect.stringMatching(/^fd.*::\/64$/)],
  ],
  [
    "adds IPv4 to every segment",
    config("fd00:1::/64", "fd00:2::/64"),
    ["fd00:1::/64", "fd00:2::/64", "10.0.0.0/24", "10.0.1.0/24"],
  ],
])("plans several subnets: %s", (_name, spec, expected) => {
  expect(subnetsOf(spec, {})).toEqual(expected);
});

test("gives each segment an unused VNI", () => {
  const plan = (spec: NetworkSpec, networks: NetworkPlanContext["networks"]): object =>
    planNetwork(spec, { ...AROUND, networks });
  const two = config("10.1.0.0/24", "10.2.0.0/24");
  const driverState = { vni: 4096, furtherVnis: [4097] };
  expect(plan(two, [])).toMatchObject({ driverState });
  const known = { id: "k" as NetworkId, spec: {}, driverState };
  expect(plan({ Name: "n" }, [known])).toMatchObject({ driverState: { vni: 4098 } });
  const last = { id: "l" as NetworkId, spec: {}, driverState: { vni: 2 ** 24 - 1 } };
  expect(plan(two, [known, last])).toMatchObject({
    driverState: { vni: 4098, furtherVnis: [4099] },
  });
});

test("refuses a subnet that overlaps another network's, in any segment", () => {
  const ipam = { pools: [{ subnet: "10.2.0.0/16", gateway: "10.2.0.1" }] };
  const networks = [{ id: "k" as NetworkId, spec: { Name: "known" }, ipam }];
  const plan = planNetwork(config("10.1.0.0/24", "10.2.5.0/24"), { ...AROUND, networks });
  expect(plan).toEqual({ kind: "overlap", config: 1, subnet: "10.2.0.0/16", network: "known" });
});

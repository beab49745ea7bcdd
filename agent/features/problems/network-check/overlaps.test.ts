import { expect, test } from "vitest";
import { overlapFaults } from "./overlaps.ts";

const OVERLAYS = [{ name: "ingress", networkId: "in", subnets: [{ subnet: "10.0.0.0/24" }] }];
const ROUTE = "overlaps the route to 10.0.0.0/16";
const SERVER = "hides the name server 10.0.0.2";

test.each([
  ["other ranges", ["default", "0.0.0.0/1", "10.0.9.0/24"], ["10.0.9.2"], [], []],
  ["a wider route", ["10.0.0.0/16"], [], [], [["remark", ROUTE]]],
  ["its only name server", ["10.0.0.0/16"], ["10.0.0.2"], [], [["hidden-name-server", SERVER]]],
  ["one of two name servers", ["10.0.0.0/16"], ["10.0.0.2", "192.0.2.9"], [], [["remark", SERVER]]],
  ["a resolver's upstream", [], ["127.0.0.53"], ["10.0.0.2"], [["remark", SERVER]]],
  ["a name server that may be a task", [], ["10.0.0.2"], [], [["remark", SERVER]]],
  ["a route to the server", ["10.0.0.0/16", "10.0.0.2"], ["10.0.0.2"], [], [["remark", ROUTE]]],
])("judges an overlay on a host with %s", (_name, destinations, asked, upstream, expected) => {
  const routes = [
    { dst: "10.0.0.0/24", dev: "skbin" },
    ...destinations.map((dst) => ({ dst, dev: "eth1" })),
  ];
  expect(overlapFaults(OVERLAYS, routes, { asked, upstream })).toMatchObject(
    expected.map(([cause, harm]) => ({
      cause,
      detail: `the subnet 10.0.0.0/24 of network ingress ${harm}`,
    })),
  );
});

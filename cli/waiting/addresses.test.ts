import { expect, test } from "vitest";
import { addressesIn, addressLines } from "./addresses.ts";
import { service, snapshotOf, task } from "./testing.ts";

const port = (PublishedPort: number, TargetPort: number, more = {}) => ({
  Protocol: "tcp",
  PublishMode: "ingress",
  TargetPort,
  ...(PublishedPort > 0 && { PublishedPort }),
  ...more,
});
const HOST_MODE = { PublishMode: "host" };
const bind = (value: string) => ({ Labels: { "skep.publish.bind": value } });

function lines(Ports: readonly object[], spec = {}, endpoint = Ports): readonly string[] {
  const PortStatus = { Ports: [port(32768, 80, HOST_MODE)] };
  const tasks = [task("t", "running", { NodeID: "n2", PortStatus })];
  const more = { Endpoint: { Ports: endpoint } };
  const web = service("web", tasks, { ...spec, EndpointSpec: { Ports } }, more);
  const open = addressesIn(snapshotOf([web]), "example.org").map((one) => [one, { kind: "open" }]);
  return addressLines(new Map(open)).map((line) => line.slice(12));
}

// biome-ignore format: a row a case
test.each<[string, object[], object, string[]]>([
  ["a web port", [port(8080, 80)], {}, ["http://example.org:8080"]],
  ["TLS", [port(443, 443)], {}, ["https://example.org:443"]],
  ["a database", [port(15432, 5432)], {}, ["example.org:15432"]],
  ["UDP", [port(8125, 8125, { Protocol: "udp" })], {}, ["example.org:8125/udp"]],
  ["a range", [port(7000, 7000), port(7001, 7001), port(7002, 7002)], {}, ["example.org:7000-7002"]],
  ["one loopback port of two", [port(81, 80), port(90, 80)], bind("[::1]:81:80"), ["http://[::1]:81 (only from a node itself)", "http://example.org:90"]],
  ["all addresses", [port(81, 80)], bind("0.0.0.0:81:80"), ["http://example.org:81"]],
  ["skep.publish.address", [port(81, 80)], { Labels: { "skep.publish.address": "192.0.2.9" } }, ["http://192.0.2.9:81"]],
  ["host mode", [port(81, 80, HOST_MODE)], {}, ["http://192.0.2.2:81 (on host-2)"]],
  ["host mode without a number", [port(0, 80, HOST_MODE)], {}, ["http://192.0.2.2:32768 (on host-2)"]],
  ["host mode on loopback", [port(81, 80, HOST_MODE)], bind("127.0.0.1:81:80"), ["http://127.0.0.1:81 (only from host-2 itself)"]],
  ["the host's network", [], { TaskTemplate: { Networks: [{ Target: "host" }] } }, ["the host's network of host-2"]],
  ["a site", [], { Labels: { "skep.http": "a.test:80,a.test/api" } }, ["https://a.test", "https://a.test/api"]],
  ["no port", [], {}, []],
])("names the address of %s", (_, ports, spec, expected) => {
  expect(lines(ports, spec)).toEqual(expected);
});

test("finds the bound address of a port whose number the cluster chose", () => {
  expect(lines([port(0, 80)], bind("127.0.0.1::80"), [port(30000, 80)])).toEqual([
    "http://127.0.0.1:30000 (only from a node itself)",
  ]);
});

import { expect, test } from "vitest";
import { ipv4OnlyNotices } from "./ipv4-only.ts";

test.each([
  ["a port of the mesh", {}, {}, "a", 1],
  ["a port that is bound to IPv6", {}, { "skep.publish.bind": "[::]:8080:80" }, "a", 1],
  ["a port that is bound to IPv4", {}, { "skep.publish.bind": "0.0.0.0:8080:80" }, "a", 0],
  ["a service on one IPv4 address", {}, { "skep.publish.address": "192.0.2.1" }, "a", 0],
  ["a port in host mode", { PublishMode: "host" }, {}, "a", 0],
  ["another port", { TargetPort: 81 }, {}, "a", 0],
  ["another node's claim", {}, {}, "b", 0],
])("judges a server without IPv6 behind %s", (_name, port, Labels, reporter, count) => {
  const EndpointSpec = { Ports: [{ TargetPort: 80, PublishedPort: 8080, ...port }] };
  const rows = {
    node: { status: { state: "ready" } },
    task: { nodeId: "a", serviceId: "s", status: { state: "running" } },
    service: { id: "s", spec: { Name: "web", Labels, EndpointSpec } },
  };
  const views = { read: () => new Map([[reporter, new Map([["t", { ports: [80] }]])]]) };
  const text = expect.stringMatching(/^web refuses IPv6 clients.* port 80\./);
  expect(ipv4OnlyNotices({ tx: { get: (kind) => rows[kind] }, views })).toMatchObject(
    Array(count).fill({ kind: "ipv4-only", text }),
  );
});

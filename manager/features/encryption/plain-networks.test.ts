import { expect, test } from "vitest";
import { downBecause } from "../../../shared/domain/nodes/node-absence.ts";
import { plainNetworkNotices } from "./plain-networks.ts";

const node = (addr, status = {}, description = {}) => ({
  description: { os: "linux", runtime: "docker", networkHost: addr, ...description },
  status: { state: "ready", message: "", addr, ...status },
});
const overlay = (Name, Options = {}) => ({ id: Name, spec: { Name, Driver: "overlay", Options } });
const [A, B] = ["203.0.113.1", "203.0.113.2"];

function noticesOf(changes) {
  const rows = {
    cluster: [{ spec: {} }],
    node: [node(A), node(B)],
    network: [overlay("ingress"), overlay("shop"), overlay("fast", { encrypted: "false" })],
    task: [],
    ...changes,
  };
  return plainNetworkNotices({ tx: { all: (kind) => rows[kind], by: (kind) => rows[kind] } });
}

test("names the unencrypted networks between public addresses, and the command that encrypts them", () => {
  const [{ title, text }] = noticesOf({});
  expect(title).toBe("The networks ingress and shop are not encrypted between public addresses");
  expect(String(text)).toContain("`skep settings set network-encryption on`");
});

test.each([
  ["a node is down", [node(A), node(B, { state: "down" })]],
  ["a node is behind a NAT", [node(A), node(B, { dataAddr: "192.168.1.2" })]],
  ["a private cluster's node has moved", [node("10.0.0.1"), node("10.0.0.2", { dataAddr: B })]],
])("tells of them also when %s", (_name, nodes) => {
  expect(noticesOf({ node: nodes })).toHaveLength(1);
});

test.each([
  ["one node", { node: [node(A)] }],
  ["a node that has left", { node: [node(A), node(B, { state: "down", ...downBecause("left") })] }],
  ["a node without an engine", { node: [node(A), node(B, {}, { runtime: "process" })] }],
  [
    "a private data path",
    { node: [node(A, { dataAddr: "10.0.0.1" }), node(B, { dataAddr: "10.0.0.2" })] },
  ],
  ["encrypted networks", { network: [overlay("ingress", { encrypted: "" })] }],
  [
    "trusted links",
    { cluster: [{ spec: { Labels: { "skep.trusted-links": "203.0.113.0/24" } } }] },
  ],
])("says nothing with %s", (_name, changes) => {
  expect(noticesOf(changes)).toEqual([]);
});

test("counts nodes without an engine once a process is on a plain network", () => {
  const nodes = [A, B].map((addr) => node(addr, {}, { runtime: "process" }));
  const on = (networkId) => [{ status: { state: "running" }, networks: [{ networkId }] }];
  expect(noticesOf({ node: nodes, task: on("ingress") })).toHaveLength(1);
  expect(noticesOf({ node: nodes, task: on("fast") })).toEqual([]);
});

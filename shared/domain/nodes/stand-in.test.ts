import { expect, test } from "vitest";
import { nodeMeets } from "../specs/constraint.ts";
import { standInLabels } from "./stand-in.ts";

const node = (id: string, Labels = {}) => ({
  id,
  role: "manager",
  spec: { Labels },
  status: { addr: "192.0.2.9" },
  description: { hostname: `host-${id}`, architecture: id },
});
const first = { ...node("a", { db: "1" }), status: { addr: "192.0.2.1" } };
const second = node("b", { db: "2", ...standInLabels(first, "worker") });
const heir = node("c", standInLabels(second, "manager"));

test.each([
  [["node.hostname==host-c"], true],
  [["node.id==b", "node.labels.db==2"], true],
  [["node.hostname==host-a", "node.role==worker", "node.ip==192.0.2.1"], true],
  [["node.hostname==host-a", "node.labels.db==2"], false],
  [["node.platform.arch==a"], false],
])("a stand-in meets %j: %s", (constraints, meets) => {
  expect(nodeMeets(constraints, heir)).toBe(meets);
});

test.each(["on", "null", '{"Role":7}'])("the label's value %s stands for no node", (value) => {
  expect(nodeMeets(["node.hostname==x"], node("c", { "skep.replaces.x": value }))).toBe(false);
});

import { expect, test } from "vitest";
import { withCausesJoined } from "./causes.ts";
import { EMPTY_LEDGER, record } from "./ledger.ts";

const subjects = (...ids) => ids.map((id) => ({ id, name: id }));
const finding = (kind, more = {}) => ({
  key: kind,
  kind,
  title: kind,
  severity: "warning",
  startedMs: 0,
  evidence: {},
  consequences: [],
  next: { text: "" },
  nodes: subjects("a"),
  services: [],
  ...more,
});
const disk = finding("failing-disk");
const engine = finding("engine", { explainedBy: ["failing-disk"] });
const site = finding("unreachable-site", {
  explainedBy: ["engine"],
  severity: "critical",
  services: subjects("web"),
});

test("a chain of effects is one problem, with their worst severity and their services", () => {
  expect(withCausesJoined([site, engine, disk])).toMatchObject([
    {
      kind: "failing-disk",
      severity: "critical",
      services: [{ id: "web" }],
      consequences: [{ text: "unreachable-site", service: "web" }, { text: "engine" }],
    },
  ]);
});

test.each([
  ["is on another node", { nodes: subjects("b") }],
  ["belongs to a team alone", { owner: "shop" }],
])("a finding that %s explains nothing", (_name, more) => {
  expect(withCausesJoined([{ ...disk, ...more }, engine])).toHaveLength(2);
});

test("of two findings that explain each other, one stays", () => {
  expect(withCausesJoined([{ ...disk, explainedBy: ["engine"] }, engine])).toHaveLength(1);
});

test("a problem keeps its id when its cause is found", () => {
  const first = record(EMPTY_LEDGER, [engine], 1_000, true);
  const { open } = record(first, withCausesJoined([engine, disk]), 2_000, true);
  expect(open).toMatchObject([{ problem: { id: first.open[0].problem.id, kind: "failing-disk" } }]);
});

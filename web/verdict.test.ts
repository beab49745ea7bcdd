import { expect, test } from "vitest";
import { liveNode, liveProblem } from "./testing.ts";
import { clusterVerdict, lastedAt, pathOf } from "./verdict.ts";

const warning = liveProblem({ severity: "warning" });

test.each([
  ["ok", "All is well", [], true],
  ["warning", "1 problem", [warning], true],
  ["critical", "2 problems", [warning, liveProblem()], true],
  ["unknown", "State unknown", undefined, true],
  ["critical", "No leader", [], false],
  ["critical", "No leader", [warning], false],
  ["critical", "1 problem", [liveProblem()], false],
] as const)("the verdict is %s: %s", (kind, text, problems, hasLeader) => {
  expect(clusterVerdict({ problems, hasLeader, services: [], nodes: [] })).toEqual({ kind, text });
});

test.each([
  ["busy", "web is starting", { state: "starting", isOk: false }, {}],
  ["unsure", "web is down", { state: "down", isOk: false }, {}],
  ["unsure", "A node is not answering", {}, { state: "disconnected" }],
  ["unsure", "A node is not answering", {}, { reachability: "unreachable" }],
  ["unsure", "A node is not answering", {}, { state: "down", role: "worker" }],
  ["ok", "All is well", {}, { state: "down", role: "worker", reason: { kind: "left" } }],
  ["ok", "All is well", {}, { state: "down", availability: "drain" }],
])("without a problem the verdict is %s: %s", (kind, text, service, node) => {
  const services = [{ name: "web", state: "well", isOk: true, ...service }];
  const facts = { problems: [], hasLeader: true, services, nodes: [liveNode(node)] };
  expect(clusterVerdict(facts)).toEqual({ kind, text });
});

test("a notice with a title is not green", () => {
  const title = "Several services write the same data";
  const notices = [
    { label: "Backups", text: "none" },
    { label: "Writers", text: "More.", title },
  ];
  const facts = { problems: [], hasLeader: true, services: [], nodes: [], notices };
  expect(clusterVerdict(facts)).toEqual({ kind: "unsure", text: title });
});

test.each([
  ["ok", "All is well in shop", ["shop"]],
  ["ok", "All is well in 2 stacks", ["shop", "blog"]],
  ["unknown", "No services to show", []],
])("a team's verdict is %s: %s", (kind, text, stacks) => {
  const services = stacks.map((name) => ({ name, state: "well", isOk: true }));
  const facts = { problems: [], hasLeader: true, services, nodes: [], stacks };
  expect(clusterVerdict(facts)).toEqual({ kind, text });
});

test("a problem lasts from its start until just before its end", () => {
  const problem = liveProblem({ startedMs: 10, endedMs: 20 });
  expect([9, 10, 19, 20].map((at) => lastedAt(problem, at))).toEqual([false, true, true, false]);
  expect(lastedAt(liveProblem({ startedMs: 10 }), 1e12)).toBe(true);
});

test("a problem leads to the view of what it is about", () => {
  const web = { id: "s1", name: "web" };
  const about = { services: [web], nodes: [{ id: "n1", name: "box" }] };
  expect(pathOf(liveProblem(about))).toBe("/services/web");
  expect(pathOf(liveProblem({ ...about, kind: "lost-node" }))).toBe("/nodes/n1");
  expect(pathOf(liveProblem({ services: [web, web] }))).toBe("/services");
  expect(pathOf(liveProblem())).toBeUndefined();
});

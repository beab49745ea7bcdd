import { expect, test } from "vitest";
import { inProd } from "../../../test/lib/addressed.ts";
import { withCausesJoined } from "./causes.ts";
import { EMPTY_LEDGER, record } from "./ledger.ts";

const subjects = (...ids) => ids.map((id) => ({ id, name: id }));
const finding = (kind, more = {}) => ({
  key: kind,
  kind,
  title: kind,
  cause: "Why.",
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
      consequences: [
        { text: "unreachable-site", service: "web" },
        { text: "Why." },
        { text: "engine" },
      ],
    },
  ]);
});

test("an effect that only shares a service with its cause keeps its advice", () => {
  const elsewhere = { ...site, nodes: subjects("b"), next: { text: "Check b.", command: "ls" } };
  const [joined] = withCausesJoined([elsewhere, { ...engine, services: subjects("web") }]);
  expect(joined.consequences).toContainEqual({ text: "Why. Check b. Run `ls`." });
});

test("a command for one node's skepd is no command for the cluster", () => {
  const next = { text: "Check b.", command: "skep backup ls", runsOn: { kind: "skepd" } };
  const elsewhere = { ...site, nodes: subjects("b"), next };
  const [joined] = withCausesJoined([elsewhere, { ...engine, services: subjects("web") }]);
  const { text } = joined.consequences[1];
  expect(inProd(text)).toBe('Why. Check b. Run "skep backup ls".');
});

test.each([
  ["warning", 2],
  ["critical", 1],
])(
  "a lost node that is a %s, and a site that fails elsewhere, are %i problems",
  (severity, count) => {
    const lost = finding("lost-node", { severity, nodes: subjects("b"), services: site.services });
    expect(withCausesJoined([lost, { ...site, explainedBy: ["lost-node"] }])).toHaveLength(count);
  },
);

test.each([
  ["is on another node", { nodes: subjects("b") }],
  ["belongs to a team alone", { owner: "shop" }],
])("a finding that %s explains nothing", (_name, more) => {
  expect(withCausesJoined([{ ...disk, ...more }, engine])).toHaveLength(2);
});

test("one node's disk does not explain the silent engines of two nodes", () => {
  const both = { ...engine, nodes: subjects("a", "b") };
  expect(withCausesJoined([disk, both])).toEqual([disk, both]);
  const joined = withCausesJoined([disk, { ...disk, nodes: subjects("b") }, both]);
  expect(joined.map(({ kind }) => kind)).toEqual(["failing-disk", "failing-disk"]);
});

test("a disk explains a failure only once it is full", () => {
  const loop = finding("failing-loop", { explainedBy: ["disk"] });
  expect(withCausesJoined([finding("disk"), loop])).toHaveLength(2);
  expect(withCausesJoined([finding("disk", { severity: "critical" }), loop])).toHaveLength(1);
});

test("of two findings that explain each other, one stays", () => {
  expect(withCausesJoined([{ ...disk, explainedBy: ["engine"] }, engine])).toHaveLength(1);
});

test("a problem keeps its id when its cause is found", () => {
  const first = record(EMPTY_LEDGER, [engine], 1_000, true);
  const { open } = record(first, withCausesJoined([engine, disk]), 2_000, true);
  expect(open).toMatchObject([{ problem: { id: first.open[0].problem.id, kind: "failing-disk" } }]);
});

const mount = finding("disk", {
  severity: "critical",
  explainedBy: ["disk"],
  path: "/mnt/block",
  services: subjects("full"),
});

test.each([
  ["a full mount", mount],
  ["a crash loop", finding("crash-loop", { services: subjects("full") })],
])("%s explains its own service's failures, and not those of a neighbour", (_, cause) => {
  const failing = (name) => ({ ...site, explainedBy: [cause.kind], services: subjects(name) });
  const joined = withCausesJoined([cause, failing("full"), failing("hang")]);
  expect(joined.map(({ services }) => services)).toEqual([subjects("full"), subjects("hang")]);
});

test("a full mount explains neither another one nor a trouble of its node", () => {
  const other = { ...mount, path: "/mnt", key: "other" };
  const loop = finding("failing-loop", { explainedBy: ["disk"] });
  expect(withCausesJoined([mount, other, loop])).toHaveLength(3);
});

test.each([
  ["/", 1],
  ["/var", 1],
  ["/var/lib/docker", 1],
  ["/var/li", 2],
  ["/mnt/block", 2],
])("a full mount at %s and the engine's full disk are %i problems", (path, count) => {
  const ofEngine = finding("disk", { severity: "critical", path: "/var/lib/docker" });
  expect(withCausesJoined([ofEngine, { ...mount, path }])).toHaveLength(count);
});

import { expect, onTestFinished, test } from "vitest";
import { on, ProblemCluster } from "../../../../test/features/problems/problem-cluster.ts";
import { networkFor } from "../../../allocator/testing.ts";
import { EDGE_REPORTS } from "../../sites/edge-reports.ts";
import { edgeFindings } from "../../sites/problems.ts";
import { FROZEN_TASKS } from "../tasks/frozen-tasks.ts";
import { FULL_MOUNTS } from "../tasks/full-mounts.ts";
import { EVIDENCE, EvidenceBoard } from "./board.ts";

/** The node a is the edge, and the sites' tasks run on d. */
async function start() {
  const cluster = await ProblemCluster.withManagers();
  const life = new AbortController();
  onTestFinished(() => life.abort());
  const [board, frozen] = [new EvidenceBoard(), new Map()];
  cluster.views.publish(EVIDENCE, board, life.signal);
  cluster.views.publish(FROZEN_TASKS, frozen, life.signal);
  await cluster.changeNode("a", { spec: { Labels: { "skep.edge": "on" } } });
  await cluster.store.update((tx) => tx.create("network", networkFor(tx, "in", { Ingress: true })));
  for (const name of ["shop", "blog"])
    await cluster.create(name, on("d", { Labels: { "skep.http": `${name}.test:80` } }));
  await cluster.run(12);
  const taskOf = (name) => cluster.tasks(name)[0].id;
  const report = (
    cause,
    { names = ["shop"], edge = "a", about = undefined, state = "failing", round = undefined } = {},
  ) => {
    const rows = names.map((name) => [
      cluster.tasks(name)[0].serviceId,
      { state, cause, about: about ?? [taskOf(name)] },
    ]);
    board.note("site", edge, new Map([["*", { state: "ok", round }], ...rows]));
  };
  const freeze = (name, row, node = "d") => frozen.set(node, new Map([[taskOf(name), row]]));
  const after = async (seconds) => {
    await cluster.run(seconds);
    return cluster.problems();
  };
  return { cluster, taskOf, report, freeze, frozen, after };
}

const setOwner = (cluster, name, owner) =>
  cluster.store.update((tx) =>
    tx.update("service", { ...tx.get("service", cluster.tasks(name)[0].serviceId), owner }),
  );

test("names the site, the service, the edge and the task's node, until the edge reaches it", async () => {
  const { cluster, report, after } = await start();
  report("broken");
  expect(await after(3)).toMatchObject([
    {
      kind: "unreachable-site",
      title: "Requests for shop.test fail at the edge host-a",
      cause: expect.stringContaining("1 task of shop on host-d"),
      nodes: [{ id: "d" }, { id: "a" }],
    },
  ]);
  expect(
    cluster
      .manager()
      .verdicts()
      .filter(({ isOk }) => !isOk),
  ).toMatchObject([{ name: "shop", state: "down" }]);
  report(undefined);
  expect(await after(6)).toEqual([]);
});

test("joins the sites that one edge cannot connect to, but not those of two teams", async () => {
  const { cluster, report, after } = await start();
  report("no-connection", { names: ["shop", "blog"] });
  expect(await after(3)).toMatchObject([{ services: [{ name: "shop" }, { name: "blog" }] }]);
  await setOwner(cluster, "shop", "sales");
  const owners = (await after(6)).map(({ owner, services }) => `${owner} ${services.length}`);
  expect(owners.sort()).toEqual(["sales 1", "undefined 1"]);
});

test("gives an edge time to learn of a task", async () => {
  const { report, after } = await start();
  report("no-task", { about: [] });
  expect(await after(12)).toEqual([]);
  expect(await after(8)).toMatchObject([{ kind: "unreachable-site" }]);
});

test.each([
  ["errors", "site-errors"],
  ["maintenance", "site-maintenance"],
  ["bad-gateway", "site-bad-gateway"],
  ["bypassed", "site-bypassed"],
  ["abandoned", "site-abandoned"],
  ["busy", "site-busy"],
])("makes only a notice of the cause %s", async (cause, kind) => {
  const { cluster, report, after } = await start();
  report(cause, { about: [] });
  expect(await after(3)).toEqual([]);
  expect(cluster.manager().list().notices).toMatchObject([{ kind }]);
});

test("ignores a node that is no edge, unknown causes, and tasks that are not the site's", async () => {
  const { taskOf, report, after } = await start();
  report("broken", { edge: "d" });
  report("constructor");
  expect(await after(3)).toEqual([]);
  report("broken", { about: ["gone", taskOf("blog")] });
  expect(await after(3)).toEqual([]);
});

test.each(["a", "d"])("expects failures while %s is being rebooted", async (node) => {
  const { cluster, report, after } = await start();
  const reboot = {
    step: "returning",
    named: [],
    upgrade: false,
    ifNeeded: false,
    waits: [],
    keeps: [],
    enough: {},
    runMs: 1,
    untilMs: cluster.clock.now() + 60_000,
    availability: "active",
  };
  const Labels = { "skep.edge": "on", "skep.reboot": JSON.stringify(reboot) };
  await cluster.changeNode(node, { spec: { Labels } });
  report("no-connection");
  expect(await after(5)).toMatchObject([{ kind: "reboot" }]);
});

test("a frozen task explains its own site's failure, and not that of a neighbour", async () => {
  const { report, freeze, after } = await start();
  report("frozen", { names: ["shop", "blog"] });
  freeze("shop", { how: "paused" });
  expect((await after(32)).map(({ title }) => title)).toEqual([
    "shop has 1 frozen task on host-d",
    "Requests for blog.test fail at the edge host-a",
  ]);
});

test("a lasting freeze is one problem through a restart of skepd, and stops no task", async () => {
  const { cluster, freeze, frozen, after } = await start();
  freeze("blog", { how: "paused" }, "b");
  freeze("shop", { how: "stopped" });
  expect(await after(20)).toEqual([]);
  await after(5);
  freeze("shop", {});
  expect(await after(15)).toMatchObject([{ kind: "frozen-tasks", severity: "critical" }]);
  frozen.clear();
  expect(await after(6)).toEqual([]);
  expect(cluster.news).toHaveLength(2);
  expect(cluster.tasks("shop")).toMatchObject([{ desiredState: "running" }]);
});

test("of two frozen services on a node, the site's own explains its failure", async () => {
  const { taskOf, report, frozen, after } = await start();
  frozen.set("d", new Map(["blog", "shop"].map((name) => [taskOf(name), { how: "paused" }])));
  report("frozen");
  expect(await after(32)).toMatchObject([
    { services: [{ name: "blog" }] },
    { services: [{ name: "shop", isUnreachable: true }] },
  ]);
});

test("Skep's own pause excuses the silence of that task, while it lasts", async () => {
  const { report, freeze, frozen, after } = await start();
  freeze("shop", { how: "held" });
  freeze("blog", { how: "held" }, "b");
  report("frozen", { names: ["shop", "blog"] });
  expect(await after(60)).toMatchObject([{ services: [{ name: "blog" }] }]);
  frozen.clear();
  expect(await after(6)).toHaveLength(2);
});

test("makes one notice of an edge whose firewall looks closed", async () => {
  const { cluster, report, after } = await start();
  for (const edge of ["a", "d"]) report("firewall", { edge, names: ["shop", "blog"], about: [] });
  expect(await after(3)).toEqual([]);
  expect(cluster.manager().list().notices).toMatchObject([
    { kind: "site-firewall", nodes: [{ id: "a" }] },
  ]);
});

const stateOf = (cluster, name) =>
  cluster
    .manager()
    .verdicts()
    .find((one) => one.name === name).state;

test.each(["all-errors", "all-waiting"])("a site with %s is down, and notifies", async (cause) => {
  const { cluster, report, after } = await start();
  report(cause);
  expect(await after(3)).toMatchObject([
    {
      kind: "failing-site",
      severity: "critical",
      impact: { summary: "shop.test is down" },
      nodes: [{ id: "d" }],
    },
  ]);
  expect([stateOf(cluster, "shop"), cluster.news.length]).toEqual(["down", 1]);
  report(undefined, { state: "ok" });
  expect(await after(6)).toEqual([]);
});

test.each([
  ["all-errors", ["failing-site"], "degraded"],
  ["all-waiting", ["failing-site"], "degraded"],
  ["no-connection", ["unreachable-site"], "degraded"],
])("a site that another edge sees working is not down: %s", async (cause, kinds, state) => {
  const { cluster, report, after } = await start();
  await cluster.changeNode("b", { spec: { Labels: { "skep.edge": "on" } } });
  report(cause);
  report(undefined, { edge: "b", state: "ok" });
  const problems = await after(3);
  expect(problems.map(({ kind, impact }) => impact.summary ?? kind)).toEqual(kinds);
  expect(stateOf(cluster, "shop")).toBe(state);
});

test.each([
  ["one of two edges", ["a"], "degraded"],
  ["both edges", ["a", "b"], "down"],
])("the verdict of a site whose requests fail, with %s broken", async (_, broken, state) => {
  const { cluster, report, after } = await start();
  const stateOf = (id) => ({ state: broken.includes(id) ? "failed" : "running", problem: "" });
  cluster.views.publish(EDGE_REPORTS, { stateOf }, new AbortController().signal);
  await cluster.changeNode("b", { spec: { Labels: { "skep.edge": "on" } } });
  report("no-connection");
  report(undefined, { edge: "b", state: "ok" });
  const problems = (await after(20)).filter(({ kind }) => kind !== "certificate");
  expect(problems).toMatchObject([{ kind: "edge", severity: "critical" }]);
  expect(
    cluster
      .manager()
      .verdicts()
      .find(({ name }) => name === "shop").state,
  ).toBe(state);
});

test("a broken edge takes no site down while another's machine answers without skepd", async () => {
  const { cluster } = await start();
  const stateOf = (id) => (id === "a" ? { state: "failed", problem: "" } : undefined);
  const views = { read: () => ({ stateOf }) };
  const severityWith = (status) =>
    cluster.store.view((real) => {
      const [a, b] = ["a", "b"].map((id) => real.get("node", id));
      const tx = { by: real.by.bind(real), all: () => [a, { ...b, spec: a.spec, status }] };
      return edgeFindings({ tx, views, now: 0, hasLasted: () => true })[0].severity;
    });
  expect(severityWith({ state: "down", witness: "host-c" })).toBe("warning");
  expect(severityWith({ state: "down" })).toBe("critical");
});

test("an application's outage outlasts a restart of the edge's skepd", async () => {
  const { cluster, report, after } = await start();
  report("all-errors");
  await after(3);
  for (let round = 0; round < 13; round++) {
    report(undefined, { state: "not-checked", round });
    await after(5);
  }
  expect(cluster.news).toHaveLength(1);
  report(undefined, { state: "not-checked", round: 16 });
  expect(await after(6)).toEqual([]);
});

test("the full disk of a bind mount is named, and explains its site's outage", async () => {
  const { cluster, taskOf, report, after } = await start();
  const mounts = new Map([["8:1", { path: "/srv", tasks: [taskOf("shop"), "unknown"] }]]);
  cluster.views.publish(FULL_MOUNTS, new Map([["d", mounts]]), new AbortController().signal);
  expect(await after(30)).toEqual([]);
  await after(10);
  report("all-errors");
  expect(await after(3)).toMatchObject([
    { title: "The disk of /srv on host-d is full", impact: { summary: "shop.test is down" } },
  ]);
});

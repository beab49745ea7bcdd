/** What `skep status --without` and the notice say of a cluster on virtual time. */

import { expect, onTestFinished, test, vi } from "vitest";
import { SKEPD } from "../../../shared/domain/api/api-caller.ts";
import { seededRng } from "../../../shared/util/rng.ts";
import { inProd } from "../../../test/lib/addressed.ts";
import { META } from "../../../test/lib/objects.ts";
import { on } from "../../../test/lib/volume-cases.ts";
import { mounting, VolumeCluster } from "../../../test/lib/volume-cluster.ts";
import { FEATURES } from "../../process/features.ts";
import { withFromLabels } from "../devices/from-labels.ts";
import { PlanThreads } from "./plans-driver.ts";

const HOUR_MS = 3_600_000;
const voter = (nodeId, at) => ({ nodeId, raftId: at + 1, reachable: true, learner: false });
const app = (Replicas, TaskTemplate = {}, more = {}) =>
  mounting([], { Mode: { Replicated: { Replicas } }, TaskTemplate, ...more });
const reserving = (cpus) => ({ Resources: { Reservations: { NanoCPUs: cpus * 1e9 } } });

/** The nodes are a, b and c, with four CPUs each. The services begin on a. */
async function clusterWith(services, members = ["a", "b", "c"].map(voter), policy = "home") {
  const cluster = await VolumeCluster.start(policy);
  for (const id of ["b", "c"]) await cluster.setAvailability(id, "pause");
  for (const [name, spec] of Object.entries(services)) await cluster.create(name, spec);
  await cluster.run(5);
  for (const id of ["b", "c"]) await cluster.setAvailability(id, "active");
  await cluster.run(2);
  const { store, clock } = cluster;
  const consensus = { readBarrier: async () => 0, status: () => ({ members, raftId: 1 }) };
  const image = () => store.image();
  const options = { store, clock, consensus, image, rng: seededRng(1), features: FEATURES };
  const problems = [];
  const views = { read: () => ({ list: () => ({ problems }) }) };
  const plans = new PlanThreads({ ...options, views, nodeId: "b" });
  onTestFinished(() => plans.closeAll());
  const without = async (node, addresses = [], caller = SKEPD) => {
    const id = await plans.open(new AbortController().signal, caller);
    const { value } = await plans.ask(id, { kind: "loss", caller, node, addresses });
    await plans.close(id, caller);
    return { ...value, lines: value.costs?.map(({ kind, text }) => `${kind}: ${text}`) };
  };
  return { cluster, problems, without, notice: (caller = SKEPD) => plans.indispensable(caller) };
}

test.each([
  ["a single replica", app(1), false, /^replaced: x on host-., after 15 s$/],
  ["several replicas", app(2), false, /^replaced: x on host-b and host-c, at once$/],
  [
    "a long wait",
    app(1, {}, { Labels: { "skep.failover": "2h" } }),
    false,
    /^replaced: .*after 2 h/,
  ],
  [
    "a constraint",
    app(1, on("a").TaskTemplate),
    true,
    /^down: x would run 0 of 1 replica: no suitable node/,
  ],
  ["no failover", app(1, {}, { Labels: { "skep.failover": "never" } }), true, /^down: .*=never$/],
  ["no restart", app(1, { RestartPolicy: { Condition: "none" } }), true, /^down: .* is none$/],
  [
    "one global task",
    app(1, on("a").TaskTemplate, { Mode: { Global: {} } }),
    true,
    /^down: .*global/,
  ],
  ["a volume", mounting(["data"]), true, /^down: .*: it waits for volume data$/],
  ["a cache", mounting(["data"], { Labels: { "skep.volume": "anywhere" } }), false, /^replaced: /],
])("the report and the notice agree on %s", async (_name, spec, isIndispensable, line) => {
  const { cluster, without, notice } = await clusterWith({ x: spec });
  const before = [...cluster.store.image().chunks()];
  const report = await without("host-a");
  expect(report.isIndispensable).toBe(isIndispensable);
  expect(report.lines.at(-1)).toMatch(line);
  expect(notice()).toEqual(
    isIndispensable
      ? { nodes: ["host-a"], text: "the cluster can't lose host-a (needed by x)" }
      : { nodes: [], text: "the cluster can lose any one node" },
  );
  expect((await without("b")).headline).toBe("the cluster can lose host-b");
  expect([...cluster.store.image().chunks()]).toEqual(before);
});

test.each([
  [{ kind: "quorum" }, ["host-a", "host-b"]],
  [{ kind: "lost-node" }, ["host-a", "host-b"]],
  [{ kind: "failing-disk", lostManagers: ["c"] }, ["host-a", "host-b"]],
  [{ kind: "engine" }, []],
])("both agree with the problem %j of a manager that Raft reaches", async (problem, needed) => {
  const { problems, without, notice } = await clusterWith({});
  problems.push({ ...problem, id: "p1", nodes: [{ id: "c", name: "host-c" }] });
  expect(notice().nodes).toEqual(needed);
  expect((await without("a")).isIndispensable).toBe(needed.length > 0);
  expect((await without("c")).isIndispensable).toBe(false);
});

test.each([
  ["drained", (cluster) => cluster.setAvailability("a", "drain")],
  ["scaled to 0", (cluster) => cluster.scale("db", 0)],
])("a database that is %s still needs the node with its data", async (_name, stop) => {
  const { cluster, without, notice } = await clusterWith({
    db: mounting(["data"]),
    cache: mounting(["pages"], { Labels: { "skep.volume": "anywhere" } }),
  });
  await cluster.scale("cache", 0);
  await stop(cluster);
  await cluster.run(20);
  expect(cluster.nodesOf("db")).toEqual([]);
  expect(notice().text).toBe("the cluster can't lose host-a (needed by db)");
  expect((await without("a")).headline).toBe("the cluster can't lose host-a");
  expect((await without("b")).isIndispensable).toBe(false);
});

test("counts the room that the node's other tasks take first", async () => {
  const { cluster, without, notice } = await clusterWith({
    single: app(1, reserving(2)),
    pair: app(2, reserving(1)),
  });
  expect(notice().nodes).toEqual([]);
  // It leaves two CPUs on b and on c, and the pair takes one of each.
  await cluster.create("filler", app(2, reserving(2)));
  await cluster.run(3);
  expect(notice().text).toBe("the cluster can't lose host-a (needed by single)");
  expect((await without("a")).lines).toContainEqual(
    expect.stringMatching(/^down: single .*insufficient resources/),
  );
});

test("a database with a volume for each replica only loses one of them", async () => {
  const { cluster, without, notice } = await clusterWith({
    agent: app(1, {}, { Mode: { Global: {} } }),
  });
  await cluster.create(
    "db",
    mounting(["db-{{.Task.Slot}}"], { Mode: { Replicated: { Replicas: 3 } } }),
  );
  await cluster.run(5);
  const { headline, costs } = await without("a");
  expect(headline).toBe("the cluster can lose host-a, with fewer replicas");
  expect(costs).toMatchObject([
    { kind: "managers" },
    { kind: "volumes" },
    { kind: "degraded", name: "db", left: 2 },
  ]);
  expect(notice().nodes).toEqual([]);
});

/** The tasks of the first nodes pass. */
async function checked(serve, passing, members = undefined) {
  const made = await clusterWith({}, members);
  const Labels = { "skep.lb.check": "cmd:ok", "skep.lb.serve": serve };
  const { cluster } = made;
  await cluster.create("x", withFromLabels(app(3, {}, { Labels })));
  await cluster.run(3);
  const tasks = cluster.tasks("x").toSorted((a, b) => a.nodeId.localeCompare(b.nodeId));
  const check = { passes: true, detail: "" };
  await cluster.store.update((tx) => {
    for (const task of tasks.slice(0, passing))
      tx.update("task", { ...task, status: { ...task.status, check } });
  });
  return made;
}

test("the loss of the one task that serves is a pause, and an outage only without a quorum", async () => {
  const { without, notice } = await checked("one", 1);
  const { isIndispensable, lines } = await without("a");
  expect([isIndispensable, notice().nodes]).toEqual([false, []]);
  expect(lines.at(-1)).toMatch(/^replaced: x .*; it would pause until another task serves$/);
  expect((await without("b")).lines.at(-1)).toMatch(/^replaced: x .*at once$/);
  const pair = await checked("one", 1, ["a", "b"].map(voter));
  expect((await pair.without("a")).lines.at(-1)).toMatch(/^down: x .*: there is no quorum$/);
});

test("where all should serve, the loss of the only task that passes is an outage", async () => {
  const { without, notice } = await checked("all", 1);
  expect(notice().text).toBe("the cluster can't lose host-a (needed by x)");
  expect((await without("a")).lines.at(-1)).toMatch(/^down: x .*the others fail their check$/);
  expect((await without("b")).headline).toBe("the cluster can lose host-b");
  expect((await checked("all", 2)).notice().nodes).toEqual([]);
});

test("names the jobs that would lose a run, or their only node", async () => {
  const job = (TaskTemplate, Labels = {}) =>
    app(1, TaskTemplate, { Mode: { ReplicatedJob: {} }, Labels });
  const { without, notice } = await clusterWith({
    busy: job({}),
    nightly: job(on("a").TaskTemplate, { "skep.cron": "0 3 * * *" }),
    roaming: job({}, { "skep.cron": "0 3 * * *" }),
  });
  const { isIndispensable, lines } = await without("a");
  expect(lines.slice(1).sort()).toEqual([
    "jobs: busy would lose its present run",
    "jobs: nightly can run on no other node",
  ]);
  expect([isIndispensable, notice().nodes]).toEqual([false, []]);
});

test("after a slow search, the page's next calls get its result", async () => {
  const { cluster, notice } = await clusterWith({});
  const atMs = cluster.clock.now();
  vi.spyOn(cluster.clock, "now")
    .mockReturnValueOnce(atMs)
    .mockReturnValueOnce(atMs + 300);
  expect(notice().nodes).toEqual([]);
  await cluster.create("x", app(1, on("a").TaskTemplate));
  await cluster.run(3);
  await cluster.clock.advance(60_000);
  expect(notice().nodes).toEqual([]);
  await cluster.clock.advance(30_000);
  expect(notice().nodes).toEqual(["host-a"]);
});

test("says how old a volume's backup is", async () => {
  const { cluster, without } = await clusterWith({ db: mounting(["data"]) });
  expect((await without("a")).lines).toContain(
    "volumes: volume data has no backup; db would wait for it",
  );
  const takenMs = cluster.clock.now();
  await cluster.store.update((tx) => {
    tx.update("volumeHome", { ...tx.get("volumeHome", "data"), series: "s" });
    const last = { snapshot: "1", series: "s", takenMs, endedMs: takenMs, bytes: 1, pausedMs: 0 };
    tx.create("volumeBackup", { id: "data", meta: META, schedule: "", sinceMs: 0, last });
  });
  await cluster.clock.advance(3 * HOUR_MS);
  const text = "volume data has a backup that is 3 hours old; db would wait for it";
  expect((await without("a")).costs).toContainEqual({
    kind: "volumes",
    name: "data",
    text,
    backupMs: takenMs,
  });

  await cluster.store.update((tx) => {
    const [service] = tx.all("service");
    const Labels = { "skep.backup": "manual", "skep.backup.repository": "url" };
    const data = new TextEncoder().encode("/var/backups");
    tx.create("secret", { id: "url", meta: META, spec: { Name: "url" }, data });
    tx.update("service", { ...service, spec: { ...service.spec, Labels } });
    tx.update("volumeBackup", { ...tx.get("volumeBackup", "data"), serviceId: service.id });
  });
  expect((await without("a")).lines.join()).toContain("old, but may be stored on that node too");
});

test("a service that would start without its data needs its node", async () => {
  const { without, notice } = await clusterWith({ db: mounting(["data"]) }, undefined, "anywhere");
  const { isIndispensable, lines } = await without("a");
  expect(lines).toContain("volumes: volume data has no backup; db would go on without it");
  expect([isIndispensable, notice().nodes]).toEqual([true, ["host-a"]]);
});

test.each([
  ["two managers", ["a", "b"].map(voter)],
  ["a silent third", [...["a", "b"].map(voter), { ...voter("c", 2), reachable: false }]],
  ["a learner", [...["a", "b"].map(voter), { ...voter("c", 2), learner: true }]],
])("with %s, one more loss ends the quorum, and nothing is replaced", async (_name, members) => {
  const { without, notice } = await clusterWith({ web: app(2) }, members);
  expect(notice().text).toBe(
    "the cluster can't lose host-a or host-b (one more loss ends the quorum)",
  );
  expect((await without("a")).lines).toEqual([
    expect.stringMatching(/^managers: 1 of . would be left, and the quorum needs 2: nothing/),
    "down: web would run 0 of 2 replicas: there is no quorum",
  ]);
  expect((await without("c")).isIndispensable).toBe(false);
});

test("says what becomes of the sites' addresses", async () => {
  const { cluster, without, notice } = await clusterWith({
    web: app(1, {}, { Labels: { "skep.http": "shop.example.com:80" } }),
  });
  const makeEdge = (id) =>
    cluster.changeNode(id, ({ spec }) => ({ spec: { ...spec, Labels: { "skep.edge": "on" } } }));
  await makeEdge("b");
  expect(notice().text).toBe("the cluster can't lose host-b (the only edge)");
  expect((await without("b")).lines[1]).toMatch(/^sites: .* there is no other edge$/);
  await makeEdge("c");
  expect(notice().nodes).toEqual([]);
  const floating = (State) => {
    const Edges = [
      { NodeID: "b", Node: "host-b", State: "holding" },
      { NodeID: "c", Node: "host-c", State },
    ];
    return [{ Address: "192.0.2.50/24", Edges }];
  };
  const moved = await without("b", floating("ready"));
  expect(moved.isIndispensable).toBe(false);
  expect(moved.lines[2]).toBe("sites: the floating address 192.0.2.50/24 would move to host-c");
  expect((await without("b", floating("unable"))).isIndispensable).toBe(true);
  expect((await without("c", floating("ready"))).lines).toHaveLength(2);
});

test("a limited login hears of its own stack alone", async () => {
  const { cluster, without, notice } = await clusterWith({
    shop_db: mounting(["data"]),
    bank_db: mounting(["ledger"]),
  });
  await cluster.store.update((tx) => {
    const login = { id: "j", meta: META, name: "jane", role: "deploy", grants: [] };
    tx.create("access", { ...login, stacks: ["shop"], expiresMs: Number.MAX_SAFE_INTEGER });
    tx.create("ownedStack", { id: "shop", meta: META, owner: "team" });
    tx.update("service", { ...tx.by("service", "name", "shop_db")[0], owner: "team" });
  });
  const jane = { kind: "login", name: "jane", accessId: "j" };
  expect(notice().text).toContain("bank_db and shop_db");
  expect(notice(jane).text).toBe("this login's stacks can't lose host-a (needed by shop_db)");
  const report = await without("a", [], jane);
  expect(report.lines).toContainEqual(expect.stringMatching(/^down: shop_db /));
  expect(JSON.stringify(report)).not.toMatch(/bank|ledger/);
});

test("says so if the node is unknown, or down already", async () => {
  const { cluster, without } = await clusterWith({});
  expect((await without("nobody")).message).toContain("node nobody not found");
  await cluster.setState("c", "down");
  const { headline } = await without("c");
  expect(headline).toContain("host-c is down already");
  expect(inProd(headline)).toContain("`skep --context prod status`");
});

/** What a problem says of its effect on users, on virtual time. */
import { expect, test } from "vitest";
import { headingOf } from "../../../shared/domain/verdict/problem.ts";
import { on, ProblemCluster } from "../../../test/features/problems/problem-cluster.ts";
import { mounting } from "../../../test/lib/volume-cluster.ts";
import { withFromLabels } from "../devices/from-labels.ts";

/** The label comes last, because this cluster has no ingress network for a site's new tasks. */
async function makeSite(cluster: ProblemCluster): Promise<void> {
  await cluster.store.update((tx) => {
    const shop = tx.get("service", cluster.tasks("shop")[0].serviceId);
    const Labels = { "skep.http": "shop.example.com:80" };
    tx.update("service", { ...shop, spec: { ...shop.spec, Labels } });
  });
  await cluster.run(2);
}

const own = (cluster: ProblemCluster) =>
  cluster.problems().filter(({ kind }) => !["edge", "certificate"].includes(kind));
const told = (cluster: ProblemCluster) =>
  own(cluster).map((one) => `${headingOf(one)}. ${one.impact.outlook}`);

async function withDataOnLostNode(): Promise<ProblemCluster> {
  const cluster = await ProblemCluster.withManagers();
  await cluster.add("shop", mounting(["data"], on("d")));
  await cluster.setState("d", "down");
  await cluster.run(15);
  return cluster;
}

test("a lost node begins with the site that it takes down", async () => {
  const cluster = await withDataOnLostNode();
  await makeSite(cluster);
  expect(told(cluster)).toEqual([
    "shop.example.com is down. The node host-d is down. " +
      "Skep waits for the node that has the data of shop. You need to act.",
  ]);
});

test("a lost node without an outage says so", async () => {
  const cluster = await ProblemCluster.withManagers();
  await cluster.setState("d", "down");
  await cluster.run(15);
  expect(told(cluster)).toEqual([
    "The node host-d is down. No service is down because of this now. " +
      "Bring the machine back, or replace it.",
  ]);
});

test("a lost node names a service whose replacement is still starting, until that serves", async () => {
  const cluster = await ProblemCluster.withManagers();
  const others = ["a", "b", "c"];
  for (const id of others) await cluster.setAvailability(id, "pause");
  await cluster.add("shop", on("d", { TaskTemplate: { Placement: {} } }));
  let pull = () => {};
  const pulled = new Promise((resolve) => {
    pull = resolve;
  });
  for (const id of others) {
    const machine = cluster.machine(id);
    const prepare = machine.prepare.bind(machine);
    machine.prepare = (...args) => pulled.then(() => prepare(...args));
    await cluster.setAvailability(id, "active");
  }
  await cluster.setState("d", "down");
  await cluster.run(30);
  expect(told(cluster)).toEqual([
    "shop is down. The node host-d is down. " +
      "Skep is starting shop again. You need to act only if that fails.",
  ]);
  pull();
  await cluster.run(10);
  expect(told(cluster)[0]).toMatch(/^shop serves again, after 3\d seconds\. /);
});

test("the removal of a lost node resolves nothing while its service is down", async () => {
  const cluster = await withDataOnLostNode();
  const [{ id }] = own(cluster);
  await cluster.removeNode("d");
  const headings = new Set<string>();
  for (let second = 0; second < 30; second++) {
    await cluster.run(1);
    expect(own(cluster)).toMatchObject([{ id, severity: "critical" }]);
    headings.add(headingOf(own(cluster)[0]));
  }
  expect([...headings].slice(-2)).toEqual([
    "shop is down. The lost node host-d was removed",
    "shop waits for its volume",
  ]);
  expect(own(cluster)[0].next.text).toBe(
    "Skep can offer no copy or backup of it now. If the removed machine still has it, join that " +
      "machine again. To start again without its data: " +
      "`skep service update --detach --constraint-rm node.id==d shop && skep volume forget data`.",
  );
  expect(await cluster.act("forget-volumes", { Names: ["data"] })).toEqual([]);
});

test("a lost primary is followed by the standby that serves, also after an election", async () => {
  const cluster = await ProblemCluster.withManagers();
  let primary = "d";
  for (const node of ["a", "b", "c", "d"]) {
    const exec = async () => ({ exitCode: node === primary ? 0 : 1 });
    Object.assign(cluster.machine(node), { exec });
  }
  const check = { "skep.lb.check": "cmd:ok", "skep.lb.serve": "one" };
  const db = mounting(["db{{.Task.Slot}}"], {
    Labels: { ...check, "skep.volume.replicated": "on" },
    Mode: { Replicated: { Replicas: 4 } },
    TaskTemplate: { Placement: { MaxReplicas: 1 } },
  });
  await cluster.add("db", withFromLabels(db));
  await cluster.run(15);
  await cluster.setState("d", "down");
  await cluster.run(10);
  expect(told(cluster)).toEqual([
    "db has lost its primary. The node host-d is down. " +
      "A standby of db should take over within a minute. You need to act only if that fails.",
  ]);
  expect(own(cluster)[0].next.text).toMatch(
    /runs there\. Restore no backup of db\d: the other replicas have the data\. To put a new machine in its place, run `skep node replace \S+ USER@HOST`\.$/,
  );
  cluster.leader = "b";
  await cluster.run(12);
  primary = "b";
  await cluster.run(60);
  expect(told(cluster)[0]).toMatch(/^db serves again from host-b, after 2\d seconds\. The node/);
  expect(own(cluster)[0].severity).toBe("warning");
});

test.each([
  ["only during the election", 0, "db has lost its primary"],
  ["for long", 30, "db is down"],
])("judges standbys that fail their own check %s", async (_name, seconds, summary) => {
  const cluster = await ProblemCluster.withManagers();
  let areFit = true;
  for (const node of ["a", "b", "c", "d"]) {
    const exec = async (...args) => ({
      exitCode: (JSON.stringify(args).includes("follows") ? areFit : node === "d") ? 0 : 1,
    });
    Object.assign(cluster.machine(node), { exec });
  }
  const Labels = {
    ...{ "skep.lb.check": "cmd:leads", "skep.lb.check.standby": "cmd:follows" },
    ...{ "skep.lb.serve": "one", "skep.volume.replicated": "on" },
  };
  const Mode = { Replicated: { Replicas: 4 } };
  const TaskTemplate = { Placement: { MaxReplicas: 1 } };
  await cluster.add(
    "db",
    withFromLabels(mounting(["db{{.Task.Slot}}"], { Labels, Mode, TaskTemplate })),
  );
  await cluster.run(15);
  areFit = false;
  await cluster.run(seconds);
  await cluster.setState("d", "down");
  await cluster.run(10);
  const { impact, next } = own(cluster).find(({ kind }) => kind === "lost-node");
  expect(cluster.tasks("db").filter(({ status }) => status.check?.isUnfit)).toHaveLength(3);
  expect(impact.summary).toBe(summary);
  expect(next.text.includes("Restore no backup")).toBe(seconds === 0);
});

test("nodes that were lost together stay one problem while the first one returns", async () => {
  const cluster = await ProblemCluster.withManagers();
  await cluster.addNode("e");
  await cluster.add("shop", mounting(["data"], on("d")));
  for (const id of ["d", "e"]) await cluster.setState(id, "down");
  await cluster.run(15);
  const [{ id }] = own(cluster);
  cluster.machine("d").endAll(255);
  await cluster.setState("d", "ready");
  await cluster.run(30);
  expect(own(cluster)).toMatchObject([{ id, title: "The node host-e is down" }]);
});

test("a service's own problem keeps its title, unless it has a site", async () => {
  const cluster = await ProblemCluster.withManagers();
  await cluster.add("api", on("a"));
  await cluster.add("shop", on("d"));
  cluster.crashEvery("a", 1_000);
  cluster.crashEvery("d", 1_000, 4);
  await cluster.run(40);
  await makeSite(cluster);
  const outlook = "Skep keeps trying new tasks. If they fail too, you need to act.";
  expect(told(cluster).sort()).toEqual([
    `api keeps crashing. api is down. ${outlook}`,
    `shop.example.com is down. shop keeps crashing. ${outlook}`,
  ]);
});

test("without a quorum, nothing is said to serve or to be down now", async () => {
  const cluster = await withDataOnLostNode();
  cluster.leader = undefined;
  cluster.unreachable.add("a").add("b");
  await cluster.run(20);
  expect(told(cluster).slice(1)).toEqual([
    "Last seen when the cluster had a leader. The node host-d is down. " +
      "shop was down then. Skep can't see what has happened since.",
  ]);
  expect(own(cluster)[1].consequences).toEqual([]);
  cluster.leader = "a";
  cluster.unreachable.clear();
  await cluster.run(15);
  expect(told(cluster)[0]).toMatch(/^shop is down/);
});

test("after a power cut, a volume's service is never said to start, or to have a backup", async () => {
  const cluster = await ProblemCluster.withManagers();
  await cluster.add("shop", mounting(["data"], { Mode: { Replicated: { Replicas: 1 } } }));
  await cluster.setState(cluster.nodeOf("shop"), "down");
  const texts = new Set();
  for (let second = 0; second < 40; second++) {
    await cluster.run(1);
    for (const { impact, next } of own(cluster)) texts.add(`${impact.outlook} ${next.text}`);
  }
  expect([...texts]).toEqual([
    expect.stringMatching(/^Skep waits for the node that .* Skep has no backup of volume data\./),
  ]);
});

test.each([
  ["without a limit", { Condition: "on-failure" }],
  ["twice", { Condition: "on-failure", MaxAttempts: 2 }],
  ["never", { Condition: "none" }],
])("a failed migration that is restarted %s has one headline", async (_, RestartPolicy) => {
  const cluster = await ProblemCluster.withManagers();
  await cluster.add("migrate", on("d", { TaskTemplate: { RestartPolicy } }));
  await cluster.createAfter("web", "migrate", "completed");
  cluster.machine("d").endAll(0);
  await cluster.run(10);
  await cluster.restart("migrate");
  await cluster.run(2);
  cluster.crashEvery("d", 1_000);
  const headlines = new Set();
  for (let second = 0; second < 60; second++) {
    await cluster.run(1);
    for (const one of own(cluster)) headlines.add(`${one.severity}: ${headingOf(one)}`);
  }
  expect([...headlines]).toEqual(["warning: migrate has failed"]);
});

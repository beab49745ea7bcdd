/** Kills the skepd of host-b, whose machine answers on and whose containers write on. */
import { beforeEach, describe, expect, test } from "vitest";
import { mounting } from "../../lib/volume-cluster.ts";
import type { DataCluster } from "../volumes/data-model/data-cluster.ts";
import type { Host } from "../volumes/data-model/host.ts";
import { Operator, SERVICE } from "../volumes/data-model/operator.ts";

const NFS = "volume-opt=type=nfs,volume-opt=o=addr=192.0.2.9,volume-opt=device=:/export";
const MOUNTS = {
  NFS: `type=volume,src=files,dst=/d,${NFS}`,
  "a share for each slot": `type=volume,src=files-{{.Task.Slot}},dst=/d,${NFS}`,
  "a folder without a home": "type=bind,src=/mnt/shared,dst=/d",
};

let operator: Operator;
let cluster: DataCluster;
let [a, b, c]: Host[] = [];

beforeEach(async () => {
  operator = await Operator.start("plain");
  ({ cluster } = operator);
  [a, b, c] = cluster.hosts;
  cluster.judgeProblems();
  for (const { machine } of [b, c])
    for (const path of ["/mnt/shared", "/var/log/app"]) machine.supply(path);
  await cluster.setAvailability(a.nodeId, "pause");
});

async function skep(line: string): Promise<string> {
  const { exitCode, text } = await operator.type(`skep ${line}`);
  expect(exitCode, text).toBe(0);
  return text;
}

const create = (name: string, flags: string) =>
  skep(`service create -d --name ${name} ${flags} app`);
const runners = (...names: string[]) =>
  cluster.hosts.flatMap(({ machine, letter }) =>
    machine.running.some((name) => names.includes(name)) ? letter : [],
  );

async function startOnB(flags: string): Promise<void> {
  await cluster.setAvailability(c.nodeId, "pause");
  await create("app", flags);
  await cluster.run(8);
  await cluster.setAvailability(c.nodeId, "active");
  expect(runners("app")).toEqual(["b"]);
}

async function killSkepd(): Promise<void> {
  await b.killSkepd();
  b.staysReachable = true;
}

test.each(Object.entries(MOUNTS))(
  "the writer of %s is replaced only once its machine is off",
  async (_, mount) => {
    await startOnB(`--mount ${mount} --label skep.volume=anywhere`);
    await killSkepd();
    await cluster.run(60);
    cluster.failOver();
    await cluster.run(30);
    expect(runners("app")).toEqual(["b"]);
    expect(JSON.stringify(cluster.problems.list())).toContain("host-b still answers");
    expect(await skep("service ps --no-trunc app")).toContain("no second writer starts");
    await b.powerOff();
    await cluster.run(25);
    expect(runners("app")).toEqual(["c"]);
  },
);

describe("no second writer starts", () => {
  test.each([
    ["an update", ["service update -d --force app"]],
    ["a restart", ["service restart -d --yes app"]],
    ["a stop and a start", ["stop -d app", "start -d --yes app"]],
    ["no replicas for a while", ["service scale -d app=0", "service scale -d app=1"]],
    ["a drain", ["node update --availability drain host-b"]],
    ["a shorter wait", ["service update -d --label-add skep.failover=3s app"]],
    ["a removal", ["service rm app", `service create -d --name app --mount ${MOUNTS.NFS} app`]],
    ["a rename", ["service rm app", `service create -d --name new --mount ${MOUNTS.NFS} app`]],
  ])("after %s, even a day later", async (_, lines) => {
    await startOnB(`--mount ${MOUNTS.NFS}`);
    await killSkepd();
    for (const line of lines) {
      await skep(line);
      await cluster.run(line.includes("rm") ? 0 : 1);
    }
    await cluster.run(40);
    expect(runners("app", "new")).toEqual(["b"]);
    cluster.clock.freeze(25 * 3_600_000);
    await cluster.run(80);
    expect(runners("app", "new")).toEqual(["b"]);
    await b.powerOff();
    await cluster.run(35);
    expect(runners("app", "new")).toEqual(["c"]);
  });

  test.each([
    "node rm host-b",
    "volume forget data",
    "volume restore --home-is-off --node host-c data",
  ])("through skep %s, unless the operator insists", async (line) => {
    await skep("volume backup data");
    await killSkepd();
    await cluster.run(20);
    const { exitCode, text } = await operator.type(`skep ${line}`);
    expect([exitCode, text]).toEqual([1, expect.stringContaining("host-b still answers")]);
    await cluster.run(20);
    expect(runners(SERVICE)).toEqual(["b"]);
    await skep(`${line} ${/--accept [\w-]+|--force/.exec(text)[0]}`);
  });
});

test("a skepd that returns keeps its writer", async () => {
  await startOnB(`--mount ${MOUNTS.NFS}`);
  const tasks = await skep("service ps -q app");
  await killSkepd();
  await cluster.run(60);
  await b.startSkepd();
  await cluster.run(30);
  expect([runners("app"), await skep("service ps -q app")]).toEqual([["b"], tasks]);
});

test("a machine that is off fails over within the usual time", async () => {
  await startOnB(`--mount ${MOUNTS.NFS}`);
  await b.powerOff();
  await cluster.run(19);
  expect(runners("app")).toEqual(["c"]);
});

test.each([
  ["without data", ""],
  ["that only reads", `--mount ${MOUNTS.NFS},readonly`],
  ["with several replicas", `--mount ${MOUNTS.NFS} --replicas 2`],
  ["that allows several writers", `--mount ${MOUNTS.NFS} --label skep.volume=shared`],
])("a service %s fails over although the machine answers", async (_, flags) => {
  await startOnB(`${flags} --label tier=any`.trim());
  await killSkepd();
  await cluster.run(19);
  expect(runners("app")).toEqual(["b", "c"]);
});

test("a service of the docker CLI that writes only logs fails over too", async () => {
  const body = mounting([{ Type: "bind", Source: "/var/log/app", Target: "/log" }], {
    Name: "app",
  });
  await cluster.setAvailability(c.nodeId, "pause");
  await cluster.during(operator.terminal.api.call("/services/create", { method: "POST", body }));
  await cluster.run(8);
  await cluster.setAvailability(c.nodeId, "active");
  await killSkepd();
  await cluster.run(19);
  expect(runners("app")).toEqual(["b", "c"]);
});

test("the status names skepd, and offers to give data up only once the machine is off", async () => {
  await startOnB("--mount type=volume,src=notes,dst=/d");
  await killSkepd();
  await cluster.run(60);
  const [problem] = cluster.problems.list().problems;
  expect(problem).toMatchObject({
    title: "skepd on host-b does not answer",
    severity: "warning",
    next: { command: "systemctl restart skepd" },
  });
  expect([problem.impact.summary, problem.next.alternatives.length]).toEqual([undefined, 1]);
  expect(cluster.problems.verdicts().find(({ name }) => name === "app").state).toBe("degraded");
  const advice = async () =>
    [await skep("volume ls"), await skep("service ps --no-trunc app")].join("\n");
  expect(await advice()).not.toContain("volume forget");

  await b.powerOff();
  await cluster.run(25);
  expect(cluster.problems.list().problems).toMatchObject([
    { id: problem.id, title: "The node host-b is down", severity: "critical" },
  ]);
  expect(await advice()).toContain("volume forget");
});

describe("a site without data, whose only edge is host-b", () => {
  /** The site's label comes last, because this cluster has no ingress network for new tasks. */
  async function startSite(node: string): Promise<void> {
    await skep(`service rm ${SERVICE}`);
    await skep("node update --label-add skep.edge=off host-a");
    await skep("node update --label-add skep.edge=on host-b");
    await create("app", `--constraint node.hostname==${node}`);
    await cluster.run(8);
    await cluster.store.update((tx) => {
      const [app] = tx.by("service", "name", "app");
      tx.update("service", { ...app, spec: { ...app.spec, Labels: { "skep.http": "a.test:80" } } });
    });
    await cluster.run(2);
  }
  const lostNode = () => cluster.problems.list().problems.find(({ kind }) => kind === "lost-node");
  const verdict = () => cluster.problems.verdicts().find(({ name }) => name === "app").state;

  test.each([
    ["host-b", "degraded"],
    ["host-c", "well"],
  ])("with its task on %s, is down only once the edge's machine is off", async (node, state) => {
    await startSite(node);
    await killSkepd();
    await cluster.run(60);
    expect(lostNode()).toMatchObject({
      title: "skepd on host-b does not answer",
      cause: expect.not.stringContaining("writer"),
      severity: "warning",
    });
    expect([lostNode().impact.summary, verdict()]).toEqual([undefined, state]);

    await b.powerOff();
    await cluster.run(25);
    expect(lostNode()).toMatchObject({
      severity: "critical",
      impact: { summary: "a.test is down", outlook: expect.stringMatching(/You need to act\.$/) },
    });
    expect(verdict()).toBe("down");
  });

  test("is down with a drained edge too, until another node is an edge", async () => {
    await startSite("host-c");
    await cluster.setAvailability(b.nodeId, "drain");
    await b.powerOff();
    await cluster.run(25);
    expect([lostNode()?.severity, verdict()]).toEqual(["critical", "down"]);
    await skep("node update --label-add skep.edge=on host-c");
    await cluster.run(8);
    expect([lostNode(), verdict()]).toEqual([undefined, "well"]);
  });

  test("is not called down after it was stopped", async () => {
    await startSite("host-c");
    await cluster.store.update((tx) => {
      const [app] = tx.by("service", "name", "app");
      tx.update("service", { ...app, stoppedMs: cluster.clock.now() });
    });
    await b.powerOff();
    await cluster.run(25);
    expect([lostNode().severity, lostNode().impact.summary]).toEqual(["warning", undefined]);
  });

  test("does not keep skep node rm from removing the edge", async () => {
    await startSite("host-b");
    await killSkepd();
    await cluster.run(20);
    await skep("node rm host-b");
  });
});

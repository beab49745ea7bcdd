/** Services that fail faster than their logs are read. */
import { expect, test } from "vitest";
import { on, ProblemCluster } from "../../../../test/features/problems/problem-cluster.ts";

const QUICK = { TaskTemplate: { RestartPolicy: { Delay: 1 } } };

async function crashingFast(names = ["web"]) {
  const cluster = await ProblemCluster.withManagers();
  cluster.logReadMs = 2_000;
  cluster.crashEvery("d", 500);
  for (const name of names) await cluster.create(name, on("d", QUICK));
  await cluster.run(15);
  return cluster;
}

const evidenceOf = (cluster) =>
  cluster.problems().find(({ kind }) => kind === "crash-loop").evidence;

test("the problem shows a recent log", async () => {
  const cluster = await crashingFast();
  expect(evidenceOf(cluster).logLines).toEqual(["web says no"]);
  cluster.logOf = () => ["still no"];
  await cluster.run(10);
  expect(evidenceOf(cluster).logLines).toEqual(["still no"]);
  expect(cluster.news).toEqual(["+ web keeps crashing"]);
});

test.each([0, 5])("a silent task replaces the log, with a history limit of %i", async (limit) => {
  const cluster = await crashingFast();
  await cluster.keepHistory(limit);
  cluster.logReadMs = 0;
  cluster.logOf = () => [];
  await cluster.run(10);
  expect(evidenceOf(cluster).logLines).toBeUndefined();
});

test.each([0, 1, 2, 3])("the log stays if the node goes down %i s later", async (seconds) => {
  const cluster = await crashingFast();
  await cluster.run(seconds);
  await cluster.setState("d", "down");
  await cluster.run(30);
  expect(evidenceOf(cluster).logLines).toEqual(["web says no"]);
});

test("the log stays while reads time out", async () => {
  const cluster = await crashingFast();
  cluster.logReadMs = 10_000;
  await cluster.run(20);
  cluster.leader = "b";
  await cluster.run(20);
  expect(evidenceOf(cluster).logLines).toEqual(["web says no"]);
});

test.each([
  ["another exit code", (cluster) => cluster.crashEvery("d", 500, 7)],
  ["another version", (cluster) => cluster.update("web", on("d", QUICK, "app:2"))],
])("the log does not stand in for that of %s", async (_name, change) => {
  const cluster = await crashingFast();
  cluster.logReadMs = 10_000;
  await change(cluster);
  await cluster.run(20);
  expect(cluster.problems()).toHaveLength(1);
  expect(cluster.problems()[0].evidence.logLines).toBeUndefined();
});

test("the exit code is current although no log can be read", async () => {
  const cluster = await crashingFast([]);
  cluster.logReadMs = 10_000;
  await cluster.create("web", on("d"));
  await cluster.run(30);
  cluster.crashEvery("d", 500, 7);
  await cluster.run(30);
  expect(evidenceOf(cluster).exitCode).toBe(7);
});

test("the log stays once failed tasks are pruned before their turn", async () => {
  const cluster = await crashingFast([..."abcdefghij"]);
  await cluster.keepHistory(0);
  for (let look = 0; look < 20; look++) {
    await cluster.run(1);
    expect(cluster.problems().filter(({ evidence }) => evidence.logLines)).toHaveLength(10);
  }
});

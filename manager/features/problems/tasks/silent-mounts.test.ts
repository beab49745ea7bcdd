import { expect, onTestFinished, test } from "vitest";
import { SILENT_MOUNTS_TOPIC } from "../../../../shared/features/problems/mounts-topic.ts";
import { sleep } from "../../../../shared/node/sleep.ts";
import { on, ProblemCluster } from "../../../../test/features/problems/problem-cluster.ts";
import { SILENT_MOUNTS } from "./silent-mounts.ts";

async function start() {
  const cluster = await ProblemCluster.withManagers();
  const life = new AbortController();
  onTestFinished(() => life.abort());
  const reports = new Map();
  cluster.views.publish(SILENT_MOUNTS, reports, life.signal);
  await cluster.create("db", on("a"));
  await cluster.create("web", on("b"));
  await cluster.run(12);
  const tasks = ["db", "web"].map((name) => cluster.tasks(name)[0].id);
  const report = () =>
    reports.set("a", new Map([["row", { path: "/mnt/nfs", tasks: [...tasks, "unknown"] }]]));
  return { cluster, reports, report };
}

test("a silent mount is a problem of the node's own tasks, across an election, until it answers", async () => {
  const { cluster, reports, report } = await start();
  report();
  await cluster.run(10);
  expect(cluster.problems()).toEqual([]);
  await cluster.run(8);
  const cause = "The path /mnt/nfs on host-a does not answer.";
  expect(cluster.problems()).toMatchObject([{ cause, services: [{ name: "db" }] }]);
  const states = cluster.manager().verdicts();
  expect(states.map(({ state }) => state)).toEqual(["degraded", "well"]);
  reports.clear();
  cluster.leader = "b";
  await cluster.run(5);
  report();
  await cluster.run(20);
  expect(cluster.news).toEqual(["+ A mount of db does not answer"]);
  reports.clear();
  await cluster.run(6);
  expect(cluster.problems()).toEqual([]);
  expect(cluster.tasks("db")).toMatchObject([{ status: { state: "running" } }]);
});

test("tasks that wait for a path on that mount share its problem", async () => {
  const { cluster, report } = await start();
  report();
  await cluster.run(18);
  cluster.machine("a").folderIdentity = () => sleep(cluster.clock, 600_000);
  const Mounts = [{ Type: "bind", Source: "/mnt/nfs/late", Target: "/data", ReadOnly: true }];
  await cluster.create(
    "late",
    on("a", { TaskTemplate: { ContainerSpec: { Image: "app", Mounts } } }),
  );
  await cluster.run(25);
  expect(cluster.problems()).toMatchObject([{ title: "A mount of db and late does not answer" }]);
  expect(cluster.news).toHaveLength(1);
});

test.each([
  [{ tasks: [] }, /path/],
  [{ path: "/mnt", tasks: [7] }, /tasks/],
  [{ path: "/mnt", tasks: Array(501).fill("x") }, /at most 500/],
])("a bad report is refused: %#", (report, reason) => {
  expect(() => SILENT_MOUNTS_TOPIC.parseReport(report, "0:50")).toThrow(reason);
});

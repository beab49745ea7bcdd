import { expect, onTestFinished, test } from "vitest";
import { CHANGED_STORAGE_TOPIC } from "../../../../shared/features/problems/changed-storage-topic.ts";
import { on, ProblemCluster } from "../../../../test/features/problems/problem-cluster.ts";
import { CHANGED_STORAGE } from "./changed-storage.ts";

const MOVED = { source: "/srv/pg", writes: true, change: "moved", now: "filled", movedTo: "/x" };
const LOCKED = { owner: 999, mode: 0o700 };

test.each([
  ["a writer's moved folder is a warning", "a", {}, ["warning"]],
  ["a writer's deleted folder is critical", "a", { change: "deleted" }, ["critical"]],
  ["a reader whose path has other files is no problem", "a", { writes: false }, []],
  [
    "a folder that its task can't open is critical",
    "a",
    { ...LOCKED, change: "no-access" },
    ["critical"],
  ],
  [
    "a folder that its task can only read is no problem",
    "a",
    { ...LOCKED, change: "no-write" },
    [],
  ],
  ["a node can't report another node's task", "b", {}, []],
])("%s", async (_, node, report, severities) => {
  const cluster = await ProblemCluster.withManagers();
  const life = new AbortController();
  onTestFinished(() => life.abort());
  const rows = new Map();
  cluster.views.publish(CHANGED_STORAGE, new Map([[node, rows]]), life.signal);
  await cluster.create("db", on("a"));
  await cluster.run(12);
  rows.set("row", { ...MOVED, ...report, task: cluster.tasks("db")[0].id });
  await cluster.run(4);
  expect(cluster.problems().map(({ severity }) => severity)).toEqual(severities);
  rows.clear();
  await cluster.run(8);
  expect(cluster.problems()).toEqual([]);
});

test("stays red while a locked-out task exits and its replacements fail", async () => {
  const cluster = await ProblemCluster.withManagers();
  const life = new AbortController();
  onTestFinished(() => life.abort());
  const rows = new Map();
  cluster.views.publish(CHANGED_STORAGE, new Map([["a", rows]]), life.signal);
  await cluster.create("db", on("a"));
  await cluster.run(90);
  const task = cluster.tasks("db")[0].id;
  const report = { ...LOCKED, task, source: "/srv/pg", writes: true, change: "no-access" };
  rows.set("row", CHANGED_STORAGE_TOPIC.parseReport(report, ""));
  await cluster.run(4);
  cluster.crashEvery("a", 500);
  for (let second = 0; second < 30; second++) {
    await cluster.run(1);
    expect(cluster.problems(), `after ${second} s`).not.toEqual([]);
  }
  cluster.crashEvery("a", undefined);
  await cluster.run(45);
  expect(cluster.problems()).toEqual([]);
});

const NFS = { type: "nfs", o: "addr=nas", device: ":/x" };

test.each([
  ["one replica on a plain volume", 1, NFS, "plain", []],
  ["one replica on an earlier share", 1, NFS, "options", []],
  ["replicas with a folder on each node", 2, { o: "bind", device: "/srv/x" }, "plain", []],
  ["replicas that should share their data", 2, NFS, "plain", ["warning"]],
])("judges the ignored options of %s", async (_, Replicas, Options, change, severities) => {
  const cluster = await ProblemCluster.withManagers();
  const life = new AbortController();
  onTestFinished(() => life.abort());
  const reports = new Map();
  cluster.views.publish(CHANGED_STORAGE, reports, life.signal);
  const VolumeOptions = { DriverConfig: { Options } };
  const Mounts = [{ Type: "volume", Source: "v", Target: "/d", VolumeOptions }];
  const TaskTemplate = { ContainerSpec: { Image: "app", Mounts } };
  await cluster.create("db", { Mode: { Replicated: { Replicas } }, TaskTemplate });
  await cluster.run(12);
  for (const { id, nodeId } of cluster.tasks("db"))
    reports.set(nodeId, new Map([["row", { task: id, source: "v", writes: true, change }]]));
  await cluster.run(40);
  expect(cluster.problems().map(({ severity }) => severity)).toEqual(severities);
});

test.each([
  [{ task: "" }, /a task/],
  [{ change: "eaten" }, /change/],
  [{ movedTo: "-rf" }, /absolute path/],
])("a bad report is refused: %j", (report, reason) => {
  expect(() => CHANGED_STORAGE_TOPIC.parseReport({ task: "t", ...MOVED, ...report }, "")).toThrow(
    reason,
  );
});

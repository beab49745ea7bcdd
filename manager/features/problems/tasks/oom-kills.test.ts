import { expect, onTestFinished, test } from "vitest";
import { OOM_KILLS_TOPIC } from "../../../../shared/domain/tasks/oom-topic.ts";
import { on, ProblemCluster } from "../../../../test/features/problems/problem-cluster.ts";
import { PROBLEMS } from "../feature.ts";
import { OOM_KILLS } from "./oom-kills.ts";

/** The node `reporter` claims these counts for the replicas of `web`, which run on the node a. */
async function reported(counts: readonly number[], { MemoryBytes = 0, reporter = "a" } = {}) {
  const cluster = await ProblemCluster.withManagers();
  const life = new AbortController();
  onTestFinished(() => life.abort());
  const spec = on("a", { Mode: { Replicated: { Replicas: counts.length } } });
  const TaskTemplate = { ...spec.TaskTemplate, Resources: { Limits: { MemoryBytes } } };
  await cluster.create("web", { ...spec, TaskTemplate });
  await cluster.run(12);
  const rows = new Map(cluster.tasks("web").map(({ id }, at) => [id, { count: counts[at] }]));
  cluster.views.publish(OOM_KILLS, new Map([[reporter, rows]]), life.signal);
  await cluster.run(5);
  return { cluster, notices: () => cluster.manager().list().notices ?? [] };
}

test("a service's kills are one notice with their sum and the limit, and no problem", async () => {
  const { cluster, notices } = await reported([3, 4], { MemoryBytes: 32 << 20 });
  expect(notices()).toMatchObject([
    { kind: "oom-kills", services: [{ name: "web" }], nodes: [{ name: "host-a" }] },
  ]);
  expect(notices()[0].text).toMatch(/killed 7 processes in web.1 and web.2 on host-a.* 32.0 MiB/);
  expect(cluster.problems()).toEqual([]);
});

test("without a limit, the notice points at the node", async () => {
  const { notices } = await reported([1]);
  expect(notices()[0].text).toMatch(/killed 1 process in web.1 .* what fills the node/);
});

test("`skep why` has the notice for the service and its tasks, and for no other", async () => {
  const { cluster, notices } = await reported([1]);
  const ports = { views: { read: () => cluster.manager() } };
  const why = (Kind: string, Name: string) => PROBLEMS.explain({ Kind, Name }, ports);
  const Notices = [notices()[0].text];
  expect(await why("service", "web")).toEqual({ Notices });
  expect(await why("task", "web.1")).toEqual({ Notices });
  expect(await why("service", "db")).toEqual({});
});

test("a node's claim about another node's task is ignored", async () => {
  const { notices } = await reported([1], { reporter: "b" });
  expect(notices()).toEqual([]);
});

test.each([undefined, 0, -1, 1.5, "many", 1e300])(
  "a report of the count %s is refused",
  (count) => {
    expect(() => OOM_KILLS_TOPIC.parseReport({ count }, "task")).toThrow(/count/);
  },
);

/** Whether a task is restarted depends on the ended ones, so removing those must not change it. */
import { expect, test } from "vitest";
import type { ServiceSpec, TaskSpec } from "../../shared/domain/spec.ts";
import { ModelCluster } from "../../test/lib/model-cluster.ts";
import { clusterForTest } from "../gateway/testing/gateway.ts";

const spec = (RestartPolicy: NonNullable<TaskSpec["RestartPolicy"]>): ServiceSpec => ({
  Name: "web",
  TaskTemplate: { ContainerSpec: { Image: "web:1" }, RestartPolicy },
  UpdateConfig: { Order: "start-first" },
});

async function withHistory(limit: number): Promise<ModelCluster> {
  const model = new ModelCluster();
  const spec = { Orchestration: { TaskHistoryRetentionLimit: limit } };
  await model.store.update((tx) => tx.create("cluster", { ...clusterForTest(), spec }));
  await model.addNode("n1");
  await model.start();
  return model;
}

function countCreated(model: ModelCluster): () => number {
  let created = 0;
  model.store.watch(
    () => {},
    ({ changes }) => {
      created += changes.filter((one) => one.table === "task" && one.kind === "create").length;
    },
  );
  return () => created;
}

test("without a history, a task that must not be restarted is not", async () => {
  const model = await withHistory(0);
  const created = countCreated(model);
  model.fate = ({ status }) => (status.state === "running" ? "complete" : undefined);
  await model.createService("s", spec({ Condition: "none" }));
  await model.run(50);
  expect(created()).toBe(1);
});

test.each([
  { limit: 0, attempts: 0, fate: "complete", tasks: 1 },
  { limit: 1, attempts: 0, fate: "complete", tasks: 1 },
  { limit: 5, attempts: 1, fate: "failed", tasks: 2 },
  { limit: 5, attempts: 3, fate: "failed", tasks: 4 },
] as const)("a drained task gets no endless replacements: %o", async (given) => {
  const model = await withHistory(given.limit);
  const MaxAttempts = given.attempts;
  await model.createService("s", spec({ Condition: "on-failure", MaxAttempts, Delay: 1e9 }));
  await model.run(10);
  await model.addNode("n2");
  const created = countCreated(model);
  model.fate = ({ status }) => (status.state === "starting" ? given.fate : undefined);
  await model.changeNode("n1", (node) => ({ spec: { ...node.spec, Availability: "drain" } }));
  await model.run(100, 500);
  expect(created()).toBe(given.tasks);
  expect(model.wanted("s")).toEqual(["1:running@1"]);
});

test.each([
  ["an unpinned tag stays", "db:17", ["failed", "rejected"]],
  ["a digest goes", `db@sha256:${"a".repeat(64)}`, ["rejected"]],
])("while its successors are rejected, the last run of %s", async (_, Image, states) => {
  const model = await withHistory(2);
  const Mounts = [{ Type: "volume", Source: "data", Target: "/data" }];
  const TaskTemplate = { ContainerSpec: { Image, Mounts }, RestartPolicy: { Delay: 1e9 } };
  await model.createService("s", { Name: "db", TaskTemplate });
  await model.run(10);
  await model.store.update((tx) => {
    const [first] = tx.by("task", "service", "s");
    tx.update("task", { ...first, milestonesMs: Array(8).fill(0) });
  });
  const ends = { running: "failed", assigned: "rejected" };
  model.fate = ({ status }) => ends[status.state];
  await model.run(100, 500);
  const ended = model.store.view((tx) =>
    tx.by("task", "service", "s").map(({ status }) => status.state),
  );
  expect([...new Set(ended)].filter((state) => /failed|rejected/.test(state)).sort()).toEqual(
    states,
  );
});

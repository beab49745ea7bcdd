import { expect, test } from "vitest";
import type { TaskUsageSample } from "../../shared/domain/api/usage-report.ts";
import type { NodeId, TaskId } from "../../shared/util/ids.ts";
import { node, service, task } from "../../test/lib/objects.ts";
import { storeForTest } from "../store/testing.ts";
import { topOf } from "./top.ts";

function sample(taskId: string, nodeId: string, cpuRatio: number, at = 1_000): TaskUsageSample {
  return {
    taskId: taskId as TaskId,
    nodeId: nodeId as NodeId,
    timestampMs: at,
    cpuSeconds: 0,
    cpuRatio,
    memoryBytes: 10,
    memoryLimitBytes: 0,
    networkRxBytes: 0,
    networkTxBytes: 0,
    ioReadBytes: 0,
    ioWriteBytes: 0,
    pids: 1,
  };
}

test("adds up the newest samples of running tasks", async () => {
  const { store } = storeForTest();
  await store.update((tx) => {
    for (const id of ["n1", "n2"]) tx.create("node", node(id));
    for (const id of ["web", "db"]) tx.create("service", service(id));
    tx.create("task", task("w1", "web", { state: "running", nodeId: "n1" }));
    tx.create("task", task("w2", "web", { state: "running", nodeId: "n2", slot: 2 }));
    tx.create("task", task("d1", "db", { state: "running", nodeId: "n2" }));
    tx.create("task", task("dead", "db", { state: "failed", nodeId: "n2" }));
  });
  const tasks = [
    sample("w1", "n1", 9, 500),
    sample("w1", "n1", 1),
    sample("w2", "n2", 0.5),
    sample("d1", "n2", 2),
    sample("dead", "n2", 7),
    sample("unknown", "n2", 7),
  ];
  const by = (kind: "service" | "task" | "node") =>
    store
      .view((tx) => topOf(tx, { tasks, nodes: [] }, kind))
      .map(({ Name, Tasks, Cpu, MemoryBytes }) => [Name, Tasks, Cpu, MemoryBytes]);
  expect(by("service")).toEqual([
    ["db", 1, 2, 10],
    ["web", 2, 1.5, 20],
  ]);
  expect(by("task")).toEqual([
    ["db.1", 1, 2, 10],
    ["web.1", 1, 1, 10],
    ["web.2", 1, 0.5, 10],
  ]);
  expect(by("node")).toEqual([
    ["host-n2", 2, 2.5, 20],
    ["host-n1", 1, 1, 10],
  ]);
});

test("shows a node's own load and memory, with or without tasks", async () => {
  const { store } = storeForTest();
  await store.update((tx) => {
    for (const id of ["n1", "n2"]) tx.create("node", node(id));
    tx.create("service", service("web"));
    tx.create("task", task("w1", "web", { state: "running", nodeId: "n1" }));
  });
  const tasks = [{ ...sample("w1", "n1", 0), memoryLimitBytes: 64 }];
  const nodes = [
    { nodeId: "n1", timestampMs: 2, cpuRatio: 2, memoryBytes: 700, memoryTotalBytes: 1000 },
    { nodeId: "n1", timestampMs: 1, cpuRatio: 0, memoryBytes: 100, memoryTotalBytes: 1000 },
    { nodeId: "n2", timestampMs: 2, cpuRatio: 0.5, memoryBytes: 300, memoryTotalBytes: 1000 },
  ];
  expect(store.view((tx) => topOf(tx, { tasks, nodes }, "node"))).toMatchObject([
    { Name: "host-n1", Tasks: 1, Cpu: 2, MemoryBytes: 700, MemoryLimitBytes: 1000, Pids: 1 },
    { Name: "host-n2", Tasks: 0, Cpu: 0.5, MemoryBytes: 300, MemoryLimitBytes: 1000, Pids: 0 },
  ]);
});

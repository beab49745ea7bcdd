import { expect, test } from "vitest";
import type { TaskUsageSample } from "../../shared/domain/api/usage-report.ts";
import type { NodeId, TaskId } from "../../shared/util/ids.ts";
import { MemoryTelemetryStore } from "./memory-store.ts";
import { DEFAULT_RETENTION } from "./telemetry-store.ts";

const NODE = "n1" as NodeId;

function sample(task: string, timestampMs: number): TaskUsageSample {
  return {
    taskId: task as TaskId,
    nodeId: NODE,
    timestampMs,
    cpuSeconds: 0,
    cpuRatio: 0,
    memoryBytes: 0,
    memoryLimitBytes: 0,
    networkRxBytes: 0,
    networkTxBytes: 0,
    ioReadBytes: 0,
    ioWriteBytes: 0,
    pids: 0,
  };
}

function storeOf(samples: number) {
  const retention = { ...DEFAULT_RETENTION, usageSamplesPerTask: 10, samples };
  const store = new MemoryTelemetryStore(() => 100, retention);
  const node = { nodeId: NODE, cpuRatio: 0, memoryBytes: 0, memoryTotalBytes: 0 };
  const record = (at: number, ...tasks: readonly string[]): void =>
    store.recordUsage({
      node: { ...node, timestampMs: at },
      tasks: tasks.map((task) => sample(task, at)),
    });
  return { store, record };
}

test("shares its capacity among tasks and keeps each task's newest samples", async () => {
  const { store, record } = storeOf(12);
  for (let at = 1; at <= 20; at++) record(at, "a", "b", "c");
  for (let at = 21; at <= 23; at++) record(at, "a", "b", "c", "d");
  const { tasks } = await store.usage({ sinceMs: 0, untilMs: undefined, taskIds: [] });
  const of = (task: string): readonly number[] =>
    tasks.filter(({ taskId }) => taskId === task).map(({ timestampMs }) => timestampMs);
  expect(of("a").at(-1)).toBe(23);
  expect(of("a")).toEqual([...of("a")].sort((x, y) => x - y));
  expect(of("d").length).toBeGreaterThan(0);
  expect(of("d").at(-1)).toBe(23);
  expect(tasks.length).toBeLessThanOrEqual(13);
});

test("takes the room for many new tasks from all others, not from one", async () => {
  const { store, record } = storeOf(40);
  for (let at = 1; at <= 10; at++) record(at, "a", "b", "c", "d");
  record(11, ...Array.from({ length: 9 }, (_, index) => `new-${index}`));
  record(12, "a");
  const { tasks } = await store.usage({ sinceMs: 0, untilMs: undefined, taskIds: ["a"] });
  expect(tasks.map(({ timestampMs }) => timestampMs)).toEqual([3, 4, 5, 6, 7, 8, 9, 10, 12]);
});

test("frees the room of ended tasks once their samples are too old to be read", async () => {
  let now = 0;
  const store = new MemoryTelemetryStore(() => now, { ...DEFAULT_RETENTION, samples: 5 });
  const record = (...tasks: readonly string[]): void =>
    store.recordUsage({
      node: { nodeId: NODE, timestampMs: now, cpuRatio: 0, memoryBytes: 0, memoryTotalBytes: 0 },
      tasks: tasks.map((task) => sample(task, now)),
    });
  record("a", "b", "c", "d");
  now += DEFAULT_RETENTION.maxAgeMs / 2;
  record("recent");
  now += DEFAULT_RETENTION.maxAgeMs / 2 + 1;
  for (let times = 0; times < 4; times++) record("new");
  const { tasks } = await store.usage({ sinceMs: 0, untilMs: undefined, taskIds: [] });
  expect(tasks.map(({ taskId }) => taskId)).toEqual(["new", "new", "new", "new", "recent"]);
});

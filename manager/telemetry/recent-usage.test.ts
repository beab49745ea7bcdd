import { expect, test } from "vitest";
import type { TaskUsageSample } from "../../shared/domain/api/usage-report.ts";
import type { NodeId, ServiceId, TaskId } from "../../shared/util/ids.ts";
import { RecentUsage } from "./recent-usage.ts";

function reported(): RecentUsage {
  const usage = new RecentUsage((taskId) => ({ a1: "a", a2: "a", b1: "b" })[taskId as string]);
  const report = (node: string, timestampMs: number, tasks: Readonly<Record<string, number>>) => {
    const nodeId = node as NodeId;
    const of = (id: string, cpuRatio: number): TaskUsageSample =>
      ({ taskId: id as TaskId, nodeId, timestampMs, cpuRatio, memoryBytes: 10 }) as TaskUsageSample;
    usage.record({
      node: { nodeId, timestampMs, cpuRatio: 1, memoryBytes: 100, memoryTotalBytes: 200 },
      tasks: Object.entries(tasks).map(([id, cpu]) => of(id, cpu)),
    });
  };
  report("gone", 0, { b1: 5 });
  report("n1", 70_000, { a1: 9 });
  report("n1", 80_000, { a1: 0.1, b1: 0.5, other: 3 });
  report("n2", 80_000, { a2: 0.2 });
  return usage;
}

test("gives a duty each task's last sample, until its node has been silent for a minute", () => {
  const usage = reported();
  const cpuOf = (service: string, now: number) =>
    usage.ofService(service as ServiceId, now).map(({ taskId, cpuRatio }) => [taskId, cpuRatio]);
  expect(cpuOf("a", 90_000)).toEqual([
    ["a1", 0.1],
    ["a2", 0.2],
  ]);
  expect(cpuOf("b", 90_000)).toEqual([["b1", 0.5]]);
  expect(cpuOf("a", 140_001)).toEqual([]);
});

test("sums the newest reports by node and service, without silent nodes and unknown tasks", () => {
  expect(reported().totals(90_000)).toEqual({
    nodes: { n1: [1, 100], n2: [1, 100] },
    services: { a: [0.3, 20], b: [0.5, 10] },
  });
});

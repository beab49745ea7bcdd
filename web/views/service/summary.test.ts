import { expect, test } from "vitest";
import type { LiveService, LiveTask } from "../../../shared/live/protocol.ts";
import { liveService, liveTask } from "../../testing.ts";
import { summarize } from "./summary.ts";

const NOW = 3_600_000;

function summary(fields: Partial<LiveService>, ...tasks: Partial<LiveTask>[]) {
  const all = tasks.map((task, index) => liveTask({ id: `t${index}`, ...task }));
  const [found] = summarize([liveService(fields)], all, NOW);
  return found && { ...found, service: undefined, others: Object.fromEntries(found.others) };
}

test("counts the tasks that run, and what the others do", () => {
  const failed: Partial<LiveTask> = { state: "failed", desired: "shutdown", sinceMs: NOW - 1000 };
  const counted = summary(
    { replicas: 4 },
    {},
    { unhealthy: true },
    { state: "pending", node: "" },
    { state: "starting" },
    failed,
    { ...failed, sinceMs: 0 },
    { state: "shutdown", desired: "shutdown" },
  );
  expect(counted).toEqual({
    running: 1,
    wanted: 4,
    others: { failed: 2, waiting: 1, starting: 1 },
    isProblem: true,
  });
});

test("a global service wants a task on each of its nodes, a job what is left of it", () => {
  const { replicas: _, ...service } = liveService({ mode: "global" });
  const [found] = summarize([service], [liveTask(), liveTask({ state: "starting" })], NOW);
  expect(found?.wanted).toBe(2);
  const job = summary({ mode: "replicated-job", replicas: 9 }, { state: "complete" });
  expect(job).toEqual({ running: 0, wanted: 0, others: {}, isProblem: false });
});

test("a paused update is a problem", () => {
  const update = { state: "paused", startedMs: 0, message: "" } as const;
  expect(summary({ update }, {})?.isProblem).toBe(true);
});

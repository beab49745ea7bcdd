import { expect, test } from "vitest";
import type { LiveTask } from "../../../shared/live/protocol.ts";
import { liveNode, liveService, liveTask } from "../../testing.ts";
import { overviewOf } from "./overview.ts";

const MINUTE = 60_000;
const now = 60 * MINUTE;
const quiet = { nodes: [liveNode()], services: [liveService()], tasks: [liveTask()], now };

function linesOf(view: Partial<typeof quiet>): readonly string[] {
  return overviewOf({ ...quiet, ...view }).concerns.map(
    ({ subject, text }) => `${subject} ${text}`,
  );
}

function some(count: number, fields: Partial<LiveTask>): readonly LiveTask[] {
  return Array.from({ length: count }, (_, i) => liveTask({ id: `t${i}`, ...fields }));
}

test("a healthy cluster needs no attention", () => {
  expect(overviewOf(quiet)).toEqual({
    counts: { running: 1, starting: 0, waiting: 0, failed: 0, ended: 0 },
    concerns: [],
  });
});

test("tasks that wait for the same reason are one line", () => {
  const waiting = some(3, { state: "pending", node: "", message: "no suitable node" });
  expect(linesOf({ tasks: [...waiting] })).toEqual(["web 3 tasks waiting: no suitable node"]);
  const new1 = some(3, { state: "pending", node: "", createdMs: now - 1000 });
  expect(linesOf({ tasks: [...new1] })).toEqual([]);
});

test("shows failures for ten minutes", () => {
  const message = "task: non-zero exit (1)";
  const failed = { state: "failed", desired: "shutdown", exitCode: 1, message } as const;
  const recent = some(2, { ...failed, sinceMs: now - 9 * MINUTE });
  expect(linesOf({ tasks: [...recent] })).toEqual(["web 2 tasks failed: exit code 1"]);
  expect(linesOf({ tasks: [...some(2, { ...failed, sinceMs: now - 11 * MINUTE })] })).toEqual([]);
});

test("few nodes are named, many are counted", () => {
  const down = (count: number) =>
    Array.from({ length: count }, (_, i) =>
      liveNode({ id: `n${i}`, name: `worker-${i}`, state: "down" }),
    );
  expect(linesOf({ nodes: down(2) })).toEqual(["worker-0 is down", "worker-1 is down"]);
  expect(linesOf({ nodes: down(40) })).toEqual(["40 nodes are down or disconnected"]);
});

test("shows updates that wait for a user", () => {
  const update = { state: "paused", startedMs: 0, message: "2 tasks failed" } as const;
  expect(linesOf({ services: [liveService({ update })] })).toEqual([
    "web the update is paused: 2 tasks failed",
  ]);
  const canary = { ...update, canary: "waiting" } as const;
  expect(linesOf({ services: [liveService({ update: canary })] })).toEqual([
    "web the canary waits for a decision",
  ]);
});

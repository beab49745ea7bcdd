import { expect, test } from "vitest";
import { liveTask } from "../../testing.ts";
import { countMarks, crashingAmong, isOnMap, replacedAmong } from "./on-map.ts";

const MINUTE = 60_000;
const FAILED = { state: "failed", desired: "shutdown" } as const;
const crashed = liveTask({ ...FAILED, id: "crashed", createdMs: 1, sinceMs: 100 });
const again = liveTask({ id: "again", createdMs: 101 });
const steady = liveTask({ id: "steady", slot: 2 });
const added = liveTask({ id: "added", slot: 3, createdMs: 200 });

test("shows a failure for ten minutes", () => {
  expect(isOnMap(crashed, 9 * MINUTE)).toBe(true);
  expect(isOnMap(crashed, 11 * MINUTE)).toBe(false);
});

test("only the task that replaces a crashed one is crashing", () => {
  expect(crashingAmong([crashed, again, steady, added], 100)).toEqual(["again"]);
});

test("without a history of tasks, those that began during the crash loop are crashing", () => {
  expect(crashingAmong([again, steady], 100)).toEqual(["again"]);
});

test("a failed task gives way to its replacement, on any node", () => {
  expect(replacedAmong([crashed, { ...again, node: "n2" }, steady])).toEqual(new Set(["crashed"]));
  expect(replacedAmong([crashed, steady])).toEqual(new Set());
});

test("counts a crash loop as one failed task", () => {
  const counts = countMarks([crashed, again, steady], new Set(["again"]), MINUTE);
  expect(counts).toMatchObject({ running: 1, failed: 1 });
});

import * as fc from "fast-check";
import { expect, test } from "vitest";
import { META, task } from "../../../test/lib/objects.ts";
import type { Task } from "../objects.ts";
import { TASK_STATES, type TaskState } from "../task-state.ts";
import { milestonesAfter, type StateTime } from "./milestones.ts";

const CREATED = 1_000_000;
const ASSIGNED: Task = {
  ...task("t", "web", { state: "assigned", timestampMs: CREATED + 10 }),
  meta: { ...META, createdMs: CREATED },
};
const START = { accepted: 19, preparing: 20, ready: 50, starting: 60, running: 90 };

const report = (times: object, skewMs = 0): readonly StateTime[] =>
  Object.entries(times).map(([state, ms]) => ({
    state: state as TaskState,
    timestampMs: CREATED + ms + skewMs,
  }));

test.each([
  ["a whole start", report(START), [0, 10, 20, 50, 60, 90, 100]],
  ["a clock that is ahead", report(START, 60_000), [0, 10, 30, 60, 70, 100, 100]],
  ["a clock that is behind", report(START, -60_000), [0, 10, 30, 60, 70, 100, 100]],
  ["an older agent", report({ running: 90 }), [0, 10, 90, 90, 90, 90, 100]],
  ["a rejected task", report({ preparing: 20, rejected: 30 }), [0, 10, 20]],
  ["a job that is over", report({ ...START, complete: 95 }), [0, 10, 20, 50, 60, 90, 100]],
])("records the report of %s", (_, reported, expected) => {
  expect(milestonesAfter(ASSIGNED, reported, CREATED + 100)).toEqual(expected);
});

test("records nothing for a task that an earlier version has begun", () => {
  const begun = task("t", "web", { state: "starting" });
  expect(milestonesAfter(begun, report({ running: 90 }), CREATED + 100)).toEqual([]);
});

test("no report can reorder, rewrite or multiply milestones, or put them into the future", async () => {
  const state = fc.constantFrom(...(Object.keys(TASK_STATES) as TaskState[]));
  const timestampMs = fc.oneof(fc.maxSafeNat(), fc.integer({ min: CREATED, max: CREATED + 200 }));
  await fc.assert(
    fc.property(fc.array(fc.array(fc.record({ state, timestampMs }))), (reports) => {
      let current = ASSIGNED;
      for (const reported of reports) {
        const before = current.milestonesMs ?? [];
        const milestonesMs = milestonesAfter(current, reported, CREATED + 100);
        expect(milestonesMs.slice(0, before.length)).toEqual(before);
        expect(milestonesMs).toEqual(milestonesMs.toSorted((a, b) => a - b).slice(0, 7));
        expect(Math.max(...milestonesMs)).toBeLessThanOrEqual(100);
        current = { ...current, milestonesMs, status: { ...current.status, state: "accepted" } };
      }
    }),
  );
});

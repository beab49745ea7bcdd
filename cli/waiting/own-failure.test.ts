import { expect, test } from "vitest";
import { isOwnFailure } from "./own-failure.ts";
import { crashed, node, play, service, snapshotOf, task } from "./testing.ts";

const ONCE = { TaskTemplate: { RestartPolicy: { Condition: "none" } } };
const JOB = { ...ONCE, Mode: { ReplicatedJob: {} } };
const TWO = { Mode: { Replicated: { Replicas: 2 } } };
const NOT_DUE = "waits for its health check, which may take 5m";
const OLD = task("old", "running", { isUpToDate: false });

const ofWeb = (tasks, spec = {}, more = {}) => [service("web", tasks, spec, more)];

test.each([
  ["a crash", ofWeb([crashed("t")], ONCE), true],
  ["a migration that fails", ofWeb([crashed("t")], JOB), true],
  ["a task that is not healthy in time", ofWeb([OLD, task("t", "starting")]), true],
  ["a migration that still runs", ofWeb([task("t", "running")], JOB), false],
  ["a task without a node", ofWeb([OLD, task("t", "pending")]), false],
  ["a check that is not due", ofWeb([task("t", "starting", { Err: NOT_DUE })]), false],
  ["a slow pull", ofWeb([OLD, task("t", "preparing")]), false],
  ["a long update", ofWeb([task("a", "running"), task("b", "starting", { Slot: 2 })], TWO), false],
  ["a lost node", snapshotOf(ofWeb([task("t", "starting")]), [node(1, "down")]), false],
])("tells whether %s is the version's failure", (_, state, expected) => {
  expect(isOwnFailure({ ...play(() => state, "update"), timeoutMs: 120_000 })).toBe(expected);
});

test("a task that has begun to start just before the timeout has not failed", () => {
  const story = (second) => ofWeb([OLD, task("t", second < 115 ? "preparing" : "starting")]);
  expect(isOwnFailure({ ...play(story, "update"), timeoutMs: 120_000 })).toBe(false);
});

test("a crash in a service that the deploy has not changed is not its failure", () => {
  expect(isOwnFailure(play(() => ofWeb([crashed("t")], ONCE), "none"))).toBe(false);
});

test.each([
  ["rollback", true],
  ["command", false],
])("a service that is replaced by a %s is a failure: %s", (replacedBy, expected) => {
  const ending = play(() => ofWeb([crashed("t")], ONCE), "update");
  const services = [{ id: "web", state: "failed", replacedBy }];
  expect(isOwnFailure({ ...ending, progress: { outcome: "failed", services } })).toBe(expected);
});

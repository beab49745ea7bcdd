import { expect, test } from "vitest";
import { describeDependencies } from "../labels/after-labels.ts";
import { NOT_RUN_AGAIN } from "../labels/start-condition.ts";
import { HELD_REASON } from "../specs/migration-stage.ts";
import { failureText, type UpdateFailure } from "../specs/update-reason.ts";
import {
  awaitedServicesIn,
  awaitsMigrationIn,
  listsNextRuns,
  revisionOriginIn,
  stackOriginIn,
  updateReasonIn,
} from "./service.ts";

const BY_TASK = "due to failure or early termination of task k3x";
const TASK = { kind: "task-failed", taskId: "k3x" } as const;

// biome-ignore format: a table
test.each([
  [`update paused ${BY_TASK}`, TASK],
  [`update rolled back ${BY_TASK}`, TASK],
  [`rollback paused ${BY_TASK}`, TASK],
  [`update paused ${BY_TASK}: No such image: web:2`, { ...TASK, detail: "No such image: web:2" }],
  [`update paused ${BY_TASK}. A rollback would open the site to all, because the previous spec has no password: see`, TASK],
  ["update rolled back because no new task began to run for 5m: no suitable node (a: b)", { kind: "timed-out", timeout: "5m", detail: "no suitable node (a: b)" }],
  ["update paused because volume db stays on a, although a is drained: no node fits", { kind: "no-place", detail: "volume db stays on a, although a is drained: no node fits" }],
  ["the canary waits: 1 of 3 tasks has the new spec. Go on: skep update promote web. Go back: skep update abort web", { kind: "canary-waits" }],
  ["waits for migrate: completed; migrate failed (exit 1) and tries again", { kind: "awaits-services" }],
  ["rolled back to a spec that has completed before; it does not run again", { kind: "ran-before" }],
  ["paused by a user. Go on: skep update resume web", undefined],
  ["manually requested rollback", undefined],
  ["update in progress", undefined],
  ["", undefined],
])("reads the released update message %j", (message, reason) => {
  expect(updateReasonIn(message)).toEqual(reason);
});

test.each([
  ["rollback to version 3", "manual-rollback"],
  ["rollback of the stack shop to its version 2", "manual-rollback"],
  ["failed update, rollback to version 3", "automatic-rollback"],
  ["new secrets or configs", "new-files"],
  ["new secrets or configs of an unfinished deploy", "undeployed"],
  ["deploy of the stack shop", undefined],
  [undefined, undefined],
])("reads the released cause %j of a revision", (cause, origin) => {
  expect(revisionOriginIn(cause)).toBe(origin);
});

test.each([
  ["deploy", "deploy"],
  ["rollback to version 2", "rollback"],
  ["changed by other commands", "other-commands"],
  ["found running", "found"],
])("reads the released cause %j of a stack's version", (cause, origin) => {
  expect(stackOriginIn(cause)).toBe(origin);
});

test("tells a job's next runs from a warning", () => {
  expect(listsNextRuns("next runs: Sun 2026-12-27 03:00 (UTC)")).toBe(true);
  expect(listsNextRuns('Labels["skep.cron"]: the job runs every 5 s')).toBe(false);
});

test.each<UpdateFailure>([
  TASK,
  { ...TASK, detail: "invalid mount" },
  { kind: "timed-out", timeout: "90s", detail: "pulling image" },
  { kind: "no-place", detail: "no node takes the task" },
])("reads the failure $kind as this build stores it", (failure) => {
  expect(updateReasonIn(`update paused because ${failureText(failure)}`)).toEqual(failure);
});

test("reads the waits as this build stores them", () => {
  const waitsFor = describeDependencies([
    { service: "db", condition: "healthy" },
    { service: "migrate", condition: "completed" },
  ]);
  expect(updateReasonIn(waitsFor)).toEqual({ kind: "awaits-services" });
  expect(awaitedServicesIn(waitsFor)).toEqual(["db", "migrate"]);
  expect(updateReasonIn(NOT_RUN_AGAIN)).toEqual({ kind: "ran-before" });
  expect([HELD_REASON, waitsFor].map(awaitsMigrationIn)).toEqual([true, false]);
});

import { expect, test } from "vitest";
import { revisionOriginIn, stackOriginIn, updateReasonIn } from "./service-texts.ts";

const BY_TASK = "due to failure or early termination of task k3x";
const TASK = { kind: "task-failed", taskId: "k3x" } as const;

// biome-ignore format: a table
test.each([
  [`update paused ${BY_TASK}`, TASK],
  [`update rolled back ${BY_TASK}`, TASK],
  [`rollback paused ${BY_TASK}`, TASK],
  [`update paused ${BY_TASK}: No such image: web:2`, { ...TASK, detail: "No such image: web:2" }],
  [`update paused ${BY_TASK}. A rollback would open the site to all, because the previous spec has no password: see`, TASK],
  [`update paused ${BY_TASK}: invalid mount. A rollback would stop a running attempt`, { ...TASK, detail: "invalid mount" }],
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

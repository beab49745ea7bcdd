import { expect, test } from "vitest";
import type { LiveUpdate } from "../../../shared/features/live/protocol.ts";
import { decisionsOf, titleOf } from "./update-state.ts";

test.each<[LiveUpdate["state"], LiveUpdate["canary"], string, string]>([
  ["updating", undefined, "Updating", "pause abort"],
  ["updating", "replacing", "The canary starts", "promote pause abort"],
  ["paused", "waiting", "The canary waits for your decision", "promote abort"],
  ["paused", "replacing", "The update is paused", "promote resume abort"],
  ["updating", "promoted", "Updating", "pause abort"],
  ["paused", undefined, "The update is paused", "resume abort"],
  ["rollback_started", undefined, "Rolling back", "pause"],
  ["rollback_paused", undefined, "The rollback is paused", "resume"],
  ["completed", "promoted", "Updated", ""],
  ["rollback_completed", undefined, "Rolled back", ""],
])("%s with the canary %s: %s, %s", (state, canary, title, decisions) => {
  const update = { state, startedMs: 0, message: "", ...(canary && { canary }) };
  expect(titleOf(update)).toBe(title);
  expect(decisionsOf(update).join(" ")).toBe(decisions);
});

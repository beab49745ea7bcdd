import { expect, test } from "vitest";
import { afterRun, withFailure } from "./streak.ts";

/** @param runs how long each failed task ran; undefined for one that could not start */
function isProblemAfter(runs, upMs) {
  const failures = runs.map((ms) => ({ template: "same", atMs: 0, upMs: ms }));
  const streak = failures.reduce((before, one) => withFailure(before, "1", one), undefined);
  return afterRun(streak, "same", upMs)?.isQuiet === false;
}

test.each([
  ["could not start", [300_000, undefined, undefined], 8_000],
  ["crashed at once", [300_000, 1_000, 2_000], 24_000],
  ["crashed just as late", [300_000, 300_000], 620_000],
])("the proof after a crash depends on the replacements, which %s", (_name, runs, proofMs) => {
  expect(isProblemAfter(runs, proofMs - 1)).toBe(true);
  expect(isProblemAfter(runs, proofMs)).toBe(false);
});

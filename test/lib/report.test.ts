import { describe, expect, test } from "vitest";
import {
  afterSecondRun,
  durationOf,
  type FileResult,
  failures,
  secondPasses,
  slowest,
  tallyOf,
  toRunAgain,
} from "./report.ts";

const file = (path: string, more: Partial<FileResult> = {}): FileResult => ({
  ...{ path, passed: 1, failed: 0, skipped: 0, seconds: 1, error: "" },
  ...more,
});
const E2E = "test/e2e/healing.test.ts";
const UNIT = "manager/store/store.test.ts";

test("the tally counts the tests of all files", () => {
  const files = [file(E2E, { passed: 3, failed: 1 }), file(UNIT, { skipped: 2 })];
  expect(tallyOf(files)).toEqual({ passed: 4, failed: 1, skipped: 2 });
});

describe("a second run", () => {
  const failed = file(E2E, { failed: 2, passed: 0, error: "no leader" });

  test("includes the failed files, unless a simulation failed", () => {
    expect(toRunAgain([failed, file(UNIT)])).toEqual([E2E]);
    expect(toRunAgain([failed, file(UNIT, { failed: 1 })])).toEqual([E2E, UNIT]);
    expect(toRunAgain([failed, file("test/sim/sim.test.ts", { failed: 1 })])).toEqual([]);
  });

  test("decides the result, and the report names the first error", () => {
    const passed = afterSecondRun([failed, file(UNIT)], [file(E2E, { passed: 2 })]);
    expect(tallyOf(passed)).toEqual({ passed: 3, failed: 0, skipped: 0 });
    expect(secondPasses(passed)).toEqual([`  ${E2E}: no leader`]);
    const again = afterSecondRun([failed], [file(E2E, { failed: 1, error: "no quorum" })]);
    expect(tallyOf(again)).toMatchObject({ passed: 1, failed: 1 });
    expect(secondPasses(again)).toEqual([]);
    expect(failures(again)).toEqual([`  ${E2E}: no quorum`]);
  });
});

test("lists the slowest files first", () => {
  const files = [file("a", { seconds: 5 }), file("b", { seconds: 200 }), file("c")];
  expect(slowest(files, 2).map((line) => line.trim())).toEqual(["3 min 20 s  b", "5 s  a"]);
});

test.each([
  [0.4, "0 s"],
  [59.6, "1 min 0 s"],
  [125, "2 min 5 s"],
])("formats %d seconds as %s", (seconds, words) => expect(durationOf(seconds)).toBe(words));

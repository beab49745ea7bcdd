import { describe, expect, test } from "vitest";
import {
  afterSecondRun,
  durationOf,
  judge,
  type RunReport,
  unfinishedFiles,
  withoutLeftOut,
} from "./report.ts";
import { failedFile, file, report } from "./testing.ts";

const secondPasses = (count: number): RunReport =>
  report(...Array.from({ length: count }, (_, at) => file(`${at}`, { firstError: "late" })));

test.each([
  ["passed tests", report(file("a", { passed: 3 }), file("b")), true, "4 passed, 0 failed"],
  ["skipped tests", report(file("a", { skipped: ["x"] })), true, "1 passed, 0 failed"],
  ["long tests", report(file("a", { leftToRelease: 2 })), true, "1 passed, 0 failed"],
  ["failed tests", report(file("a", { failed: 2 })), false, "1 passed, 2 failed"],
  ["a stray error", { ...report(file("a")), strayErrors: ["x"] }, false, "1 passed, 1 failed"],
  ["no test", report(), false, "0 passed, 1 failed"],
  ["three second passes", secondPasses(3), true, "3 passed, 0 failed"],
  ["four second passes", secondPasses(4), false, "4 passed, 1 failed"],
])("judges a run with %s", (_name, given, ok, lastLine) => {
  const verdict = judge(given, 1);
  expect([verdict.ok, verdict.lines.at(-1)]).toEqual([ok, lastLine]);
});

test("the summary names what was slow, left out, skipped, repeated and failed", () => {
  const files = [
    file("a", { seconds: 5, leftOut: ["needs root", "needs root"], skipped: ["x", "y", "z"] }),
    file("b", { seconds: 200, leftToRelease: 4, firstError: "no leader" }),
    failedFile("c", "no quorum"),
  ];
  expect(judge({ files, strayErrors: ["unhandled"] }, 210).lines).toEqual([
    "test: took 3 min 30 s; the slowest files:",
    "   3 min 20 s  b",
    "          5 s  a",
    "          1 s  c",
    "test: left to `npm run verify`:",
    "  2 tests (needs root)",
    "test: left to `npm run release-check`:",
    "  4 long tests",
    "test: skipped:",
    "  a: x, and 2 more",
    "test: passed in a second run only, after:",
    "  b: no leader",
    "test: failed:",
    "  c: no quorum",
    "test: errors outside of tests:",
    "  unhandled",
    "2 passed, 1 failed",
  ]);
});

describe("a second run", () => {
  const first = report(failedFile("a", "no leader"), file("b"));

  test("decides a failed file's result, and keeps the first error", () => {
    expect(afterSecondRun(first, report(file("a"), file("b", { passed: 9 })))).toEqual(
      report(file("a", { firstError: "no leader" }), file("b")),
    );
    const again = failedFile("a", "no quorum");
    expect(afterSecondRun(first, report(again))).toEqual(report(again, file("b")));
  });

  test("makes up neither for a file that it lacks nor for a stray error", () => {
    expect(afterSecondRun({ ...first, strayErrors: ["x"] }, report())).toEqual({
      ...first,
      strayErrors: ["x"],
    });
  });
});

test("finds the files of which tests were left out", () => {
  const early = report(file("a", { leftOut: ["needs root"] }), file("b"));
  expect(unfinishedFiles(early)).toEqual(["a"]);
  expect(withoutLeftOut(early)).toEqual(report(file("a"), file("b")));
});

test.each([
  [0.4, "0 s"],
  [59.6, "1 min 0 s"],
  [125, "2 min 5 s"],
])("formats %d seconds as %s", (seconds, words) => expect(durationOf(seconds)).toBe(words));

import { expect, test } from "vitest";
import { judge, type RunReport } from "./report.ts";
import { Steps } from "./steps.ts";
import { failedFile, file, newStop, report } from "./testing.ts";

const passes = async (): Promise<RunReport> => report(file("a", { passed: 2 }));
const fails = async (): Promise<RunReport> => report(failedFile("b", "wrong"));
const throws = (): Promise<RunReport> => Promise.reject(new Error("no mirror"));

test.each([
  ["adds up the tests of all steps", [passes, passes], "4 passed, 0 failed"],
  ["runs no step after a failed one", [passes, fails, passes], "2 passed, 1 failed"],
  ["counts an exception as a failure", [passes, throws, passes], "2 passed, 1 failed"],
])("%s", async (_name, given, lastLine) => {
  const steps = new Steps(() => {}, newStop());
  for (const step of given) await steps.run("step", step);
  expect(judge(steps.report, 1).lines.at(-1)).toBe(lastLine);
});

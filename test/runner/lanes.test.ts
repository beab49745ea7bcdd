import { expect, test } from "vitest";
import type { Batch, Lane } from "./batches.ts";
import { runLanes } from "./lanes.ts";
import { judge, type RunReport, strayError } from "./report.ts";
import { failedFile, file, newStop, report } from "./testing.ts";

const UNIT: Batch = { projects: ["unit"], tests: "early", paths: [] };
const REAL: Batch = { projects: ["processes"], tests: "later", paths: [], isNiced: true };
const SIM: Batch = { ...UNIT, projects: ["sim"] };
const LATE = failedFile("a", "late");
const WRONG = { ...failedFile("b", "wrong"), hasProcesses: false };

/** Answers the batches with the reports, in the order in which the batches start. */
async function play(
  lanes: readonly Lane[],
  ...reports: readonly (RunReport | Error)[]
): Promise<{ started: readonly Batch[]; lines: readonly string[] }> {
  const started: Batch[] = [];
  const run = async (batch: Batch): Promise<RunReport> => {
    const answer = reports[started.push(batch) - 1] ?? report();
    if (answer instanceof Error) throw answer;
    return answer;
  };
  const all = await runLanes(lanes, { run, stop: newStop(), say: () => {} });
  return { started, lines: judge(all, 1).lines };
}

test("starts all lanes at once, and a lane's batches in turn", async () => {
  const { started } = await play([[UNIT, SIM], [REAL]]);
  expect(started).toEqual([UNIT, REAL, SIM]);
});

test("runs a file with real processes again, after all lanes and at full priority", async () => {
  const first = report(LATE, file("b"));
  const { started, lines } = await play([[REAL, UNIT]], first, report(), report(file("a")));
  expect(started).toEqual([REAL, UNIT, { ...REAL, paths: ["a"], isNiced: false }]);
  expect(lines.at(-1)).toBe("2 passed, 0 failed");
});

test.each([
  ["a test without processes", report(WRONG), "0 passed, 2 failed"],
  ["an error outside of tests", strayError("unhandled"), "0 passed, 1 failed"],
  ["an exception", new Error("no Debian"), "0 passed, 1 failed"],
])("starts nothing after %s, not even a second run", async (_name, failure, lastLine) => {
  const { started, lines } = await play([[REAL, UNIT, SIM]], report(LATE), failure);
  expect(started).toEqual([REAL, UNIT]);
  expect(lines.at(-1)).toBe(lastLine);
});

test("a final failure stops the other lanes too", async () => {
  const { started } = await play([[UNIT], [REAL, REAL]], report(WRONG));
  expect(started).toEqual([UNIT, REAL]);
});

test("runs no other file again once a second run has failed", async () => {
  const { started } = await play([[REAL, REAL]], report(LATE), report(LATE), report(LATE));
  expect(started).toHaveLength(3);
});

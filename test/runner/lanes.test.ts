import { expect, test } from "vitest";
import type { Batch, Lane } from "./batches.ts";
import { runLanes } from "./lanes.ts";
import { judge, type RunReport } from "./report.ts";
import { failedFile, file, report } from "./testing.ts";

const UNIT: Batch = { projects: ["unit"], tests: "early", paths: [], isNiced: true };
const SIM: Batch = { projects: ["sim"], tests: "later", paths: [] };
const NEWEST: Batch = { ...UNIT, repeatsOn: { program: "node", version: "v26" } };

/** Answers the batches with the reports, in the order in which the batches start. */
async function play(
  lanes: readonly Lane[],
  ...reports: readonly RunReport[]
): Promise<{ started: readonly Batch[]; lines: readonly string[] }> {
  const started: Batch[] = [];
  const run = async (batch: Batch): Promise<RunReport> =>
    reports[started.push(batch) - 1] ?? expect.unreachable();
  return { started, lines: judge(await runLanes(lanes, run, () => {}), 1).lines };
}

test("starts all lanes at once, and a lane's batches in turn", async () => {
  const { started } = await play([[UNIT, NEWEST], [SIM]], report(), report(), report());
  expect(started).toEqual([UNIT, SIM, NEWEST]);
});

test("runs the same tests of a failed file again, after all lanes and at full priority", async () => {
  const first = report(failedFile("a", "late"), file("b"));
  const { started, lines } = await play([[UNIT], [SIM]], first, report(), report(file("a")));
  expect(started).toEqual([UNIT, SIM, { ...UNIT, paths: ["a"], isNiced: false }]);
  expect(lines.at(-1)).toBe("2 passed, 0 failed");
});

test("runs nothing again if a simulation failed", async () => {
  const failures = ["a", "test/sim/sim.test.ts"].map((path) => report(failedFile(path, "wrong")));
  const { started, lines } = await play([[UNIT], [SIM]], ...failures);
  expect(started).toHaveLength(2);
  expect(lines.at(-1)).toBe("0 passed, 2 failed");
});

test("counts only the failures of tests that another Node repeats", async () => {
  const failed = failedFile("b", "wrong");
  const reports = [report(file("a"), file("b")), report(file("a"), failed), report(failed)];
  const { lines } = await play([[UNIT, NEWEST]], ...reports);
  expect(lines.slice(-2)).toEqual(["  b on Node v26: wrong", "2 passed, 1 failed"]);
});

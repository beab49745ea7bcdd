/** Runs lanes of batches side by side, and then runs the failed files once more. */
import type { Batch, Lane } from "./batches.ts";
import {
  afterSecondRun,
  asRepetition,
  hasFailedSimulation,
  joinReports,
  type RunReport,
} from "./report.ts";

export type RunBatch = (batch: Batch) => Promise<RunReport>;

interface FirstRun {
  readonly batch: Batch;
  readonly report: RunReport;
}

/**
 * A stall of the machine can fail any test with real sockets or clocks, so failed files get a
 * second run with nothing beside them. No file gets one if a simulation failed: its seed would
 * fail again, and the verdict is certain.
 */
export async function runLanes(
  lanes: readonly Lane[],
  run: RunBatch,
  say: (line: string) => void,
): Promise<RunReport> {
  const firstRuns = (await Promise.all(lanes.map((lane) => runLane(lane, run)))).flat();
  const isHopeless = firstRuns.some(({ report }) => hasFailedSimulation(report.files));
  const reports: RunReport[] = [];
  for (const { batch, report: first } of firstRuns) {
    const paths = first.files.filter(({ failed }) => failed > 0).map(({ path }) => path);
    let report = first;
    if (paths.length > 0 && !isHopeless) {
      say(`failed, and run once more by themselves: ${paths.join(", ")}`);
      report = afterSecondRun(first, await run({ ...batch, paths, isNiced: false }));
    }
    const { repeatsOn } = batch;
    reports.push(repeatsOn === undefined ? report : asRepetition(report, repeatsOn.version));
  }
  return joinReports(reports);
}

async function runLane(lane: Lane, run: RunBatch): Promise<readonly FirstRun[]> {
  const runs: FirstRun[] = [];
  for (const batch of lane) runs.push({ batch, report: await run(batch) });
  return runs;
}

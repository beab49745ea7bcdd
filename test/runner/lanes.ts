/** Runs lanes of batches side by side, and then gives files with real processes a second try. */
import type { Batch, Lane } from "./batches.ts";
import {
  afterSecondRun,
  hasFailure,
  hasFinalFailure,
  joinReports,
  type RunReport,
  strayError,
} from "./report.ts";

/** Ends the whole run early: running batches skip their remaining tests, and no other starts. */
export interface Stop {
  readonly isAsked: boolean;
  ask(): void;
}

export interface Runner {
  readonly run: (batch: Batch) => Promise<RunReport>;
  readonly stop: Stop;
  readonly say: (line: string) => void;
}

interface FirstRun {
  readonly batch: Batch;
  readonly report: RunReport;
}

/**
 * A stall of the machine can fail a test with real processes, so its file gets a second run with
 * nothing beside it. Any other failure decides the verdict, and stops the run.
 */
export async function runLanes(lanes: readonly Lane[], runner: Runner): Promise<RunReport> {
  const firstRuns = (await Promise.all(lanes.map((lane) => runLane(lane, runner)))).flat();
  const reports: RunReport[] = [];
  for (const first of firstRuns) reports.push(await withSecondRun(first, runner));
  return joinReports(reports);
}

async function runLane(lane: Lane, runner: Runner): Promise<readonly FirstRun[]> {
  const runs: FirstRun[] = [];
  for (const batch of lane) {
    if (runner.stop.isAsked) break;
    const report = await runBatch(batch, runner);
    if (hasFinalFailure(report)) runner.stop.ask();
    runs.push({ batch, report });
  }
  return runs;
}

async function withSecondRun({ batch, report }: FirstRun, runner: Runner): Promise<RunReport> {
  const failed = report.files.filter((file) => file.failed > 0 && file.hasProcesses);
  if (failed.length === 0 || runner.stop.isAsked) return report;
  const paths = failed.map(({ path }) => path);
  runner.say(`failed, and run once more by themselves: ${paths.join(", ")}`);
  const second = await runBatch({ ...batch, paths, isNiced: false }, runner);
  if (hasFailure(second)) runner.stop.ask();
  return afterSecondRun(report, second);
}

/** Never throws, because the other lanes must be waited for. */
function runBatch(batch: Batch, { run }: Runner): Promise<RunReport> {
  return run(batch).catch((error: unknown) => strayError(`${batch.projects.join(", ")}: ${error}`));
}

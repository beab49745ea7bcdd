/** Builds results for the runner's own tests. */
import type { Stop } from "./lanes.ts";
import type { FileResult, RunReport } from "./report.ts";

/** Returns a file with one passed test, unless `more` says otherwise. */
export function file(path: string, more: Partial<FileResult> = {}): FileResult {
  const counts = { passed: 1, failed: 0, skipped: [], leftOut: [], leftToRelease: 0 };
  return { path, hasProcesses: true, ...counts, seconds: 1, error: "", ...more };
}

export function failedFile(path: string, error: string): FileResult {
  return file(path, { passed: 0, failed: 1, error });
}

export function report(...files: readonly FileResult[]): RunReport {
  return { files, strayErrors: [] };
}

export function newStop(): Stop {
  const stop = {
    isAsked: false,
    ask(): void {
      stop.isAsked = true;
    },
  };
  return stop;
}

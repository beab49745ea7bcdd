/** Builds results for the runner's own tests. */
import type { FileResult, RunReport } from "./report.ts";

/** Returns a file with one passed test, unless `more` says otherwise. */
export function file(path: string, more: Partial<FileResult> = {}): FileResult {
  return { path, passed: 1, failed: 0, skipped: [], leftOut: [], seconds: 1, error: "", ...more };
}

export function failedFile(path: string, error: string): FileResult {
  return file(path, { passed: 0, failed: 1, error });
}

export function report(...files: readonly FileResult[]): RunReport {
  return { files, strayErrors: [] };
}

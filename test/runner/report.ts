/** Holds what runs of the tests found, and turns it into a summary and a verdict. */

export interface FileResult {
  /** The path is relative to the checkout. */
  readonly path: string;
  /** Its tests start real skepds, engines or browsers. */
  readonly hasProcesses: boolean;
  readonly passed: number;
  readonly failed: number;
  /** The names of the tests that skipped themselves. */
  readonly skipped: readonly string[];
  /** One reason for each test that this run left to `npm run verify`. */
  readonly leftOut: readonly string[];
  /** How many long tests this run left to `npm run release-check`. */
  readonly leftToRelease: number;
  readonly seconds: number;
  /** The first error, after its test's name. It is empty if nothing failed. */
  readonly error: string;
  /** The error of the file's first run, if only the second run passed. */
  readonly firstError?: string;
}

export interface RunReport {
  readonly files: readonly FileResult[];
  /** Errors that belong to no test, such as an unhandled rejection or a failed build. */
  readonly strayErrors: readonly string[];
}

export interface Verdict {
  readonly ok: boolean;
  /** The last line is always `N passed, N failed`. */
  readonly lines: readonly string[];
}

/** More files than this that pass only in their second run fail the tests. */
const MOST_SECOND_PASSES = 3;
const SLOWEST_FILES = 5;

export const EMPTY_REPORT: RunReport = { files: [], strayErrors: [] };

export function strayError(message: string): RunReport {
  return { files: [], strayErrors: [message] };
}

export function joinReports(reports: readonly RunReport[]): RunReport {
  return {
    files: reports.flatMap(({ files }) => files),
    strayErrors: reports.flatMap(({ strayErrors }) => strayErrors),
  };
}

export function hasFailure({ files, strayErrors }: RunReport): boolean {
  return strayErrors.length > 0 || files.some(({ failed }) => failed > 0);
}

/** A final failure gets no second try. */
export function hasFinalFailure({ files, strayErrors }: RunReport): boolean {
  return hasFailure({ files: files.filter(({ hasProcesses }) => !hasProcesses), strayErrors });
}

/**
 * The second run of a failed file decides, and the first run's error is kept. Stray errors stay,
 * because no file answers for them.
 */
export function afterSecondRun(first: RunReport, second: RunReport): RunReport {
  const byPath = new Map(second.files.map((file) => [file.path, file]));
  const files = first.files.map((file) => {
    const again = byPath.get(file.path);
    if (again === undefined || file.failed === 0) return file;
    return again.failed > 0 ? again : { ...again, firstError: file.error };
  });
  return { files, strayErrors: [...first.strayErrors, ...second.strayErrors] };
}

/** Returns the files of which a run left tests to `npm run verify`. */
export function unfinishedFiles({ files }: RunReport): readonly string[] {
  return files.filter(({ leftOut }) => leftOut.length > 0).map(({ path }) => path);
}

/** Forgets which tests were left out, for a report that is joined with the run of those tests. */
export function withoutLeftOut({ files, strayErrors }: RunReport): RunReport {
  return { files: files.map((file) => ({ ...file, leftOut: [] })), strayErrors };
}

export function withoutFiles(report: RunReport, paths: readonly string[]): RunReport {
  return { ...report, files: report.files.filter(({ path }) => !paths.includes(path)) };
}

/** A run that fails without a failed test counts one failure, so that its last line shows it. */
export function judge({ files, strayErrors }: RunReport, seconds: number): Verdict {
  const passed = files.reduce((sum, file) => sum + file.passed, 0);
  const failed = files.reduce((sum, file) => sum + file.failed, 0);
  const secondPasses = rowsOf(files, ({ firstError }) => firstError);
  const errors = [...strayErrors];
  if (secondPasses.length > MOST_SECOND_PASSES) {
    errors.push(`more than ${MOST_SECOND_PASSES} files passed in a second run only`);
  }
  if (passed + failed + errors.length === 0) errors.push("no test has run");
  const ok = failed === 0 && errors.length === 0;
  const sections: readonly (readonly [string, readonly string[]])[] = [
    [`took ${durationOf(seconds)}; the slowest files`, slowest(files)],
    ["left to `npm run verify`", describeLeftOut(files)],
    ["left to `npm run release-check`", describeLeftToRelease(files)],
    ["skipped", rowsOf(files, describeSkipped)],
    ["passed in a second run only, after", secondPasses],
    ["failed", rowsOf(files, (file) => (file.failed > 0 ? file.error : undefined))],
    ["errors outside of tests", errors],
  ];
  const lines = sections
    .filter(([, rows]) => rows.length > 0)
    .flatMap(([title, rows]) => [`test: ${title}:`, ...rows.map((row) => `  ${row}`)]);
  return { ok, lines: [...lines, `${passed} passed, ${ok ? 0 : Math.max(failed, 1)} failed`] };
}

function rowsOf(
  files: readonly FileResult[],
  describe: (file: FileResult) => string | undefined,
): readonly string[] {
  return files.flatMap((file) => {
    const text = describe(file);
    return text === undefined ? [] : [`${file.path}: ${text}`];
  });
}

function describeLeftOut(files: readonly FileResult[]): readonly string[] {
  const reasons = files.flatMap(({ leftOut }) => leftOut);
  if (reasons.length === 0) return [];
  const count = `${reasons.length} ${reasons.length === 1 ? "test" : "tests"}`;
  return [`${count} (${[...new Set(reasons)].join(", ")})`];
}

function describeLeftToRelease(files: readonly FileResult[]): readonly string[] {
  const count = files.reduce((sum, file) => sum + file.leftToRelease, 0);
  return count === 0 ? [] : [`${count} long ${count === 1 ? "test" : "tests"}`];
}

function describeSkipped({ skipped: [first, ...others] }: FileResult): string | undefined {
  return others.length === 0 ? first : `${first}, and ${others.length} more`;
}

function slowest(files: readonly FileResult[]): readonly string[] {
  return files
    .toSorted((a, b) => b.seconds - a.seconds)
    .slice(0, SLOWEST_FILES)
    .map(({ path, seconds }) => `${durationOf(seconds).padStart(11)}  ${path}`);
}

/** Returns a text like `3 min 20 s`. */
export function durationOf(seconds: number): string {
  const whole = Math.round(seconds);
  return whole < 60 ? `${whole} s` : `${Math.floor(whole / 60)} min ${whole % 60} s`;
}

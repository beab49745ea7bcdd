/** What a run of the tests found: how many passed, which files took long, what needed a retry. */

export interface FileResult {
  /** Relative to the checkout. */
  readonly path: string;
  readonly passed: number;
  readonly failed: number;
  readonly skipped: number;
  readonly seconds: number;
  /** The first error, after its test's name, when something failed. */
  readonly error: string;
  /** What the file's first run failed with, when only the second one passed. */
  readonly firstError?: string;
}

/** What one run of vitest writes. */
export interface RunReport {
  readonly files: readonly FileResult[];
  /** Errors that belong to no test, such as an unhandled rejection. */
  readonly strayErrors: readonly string[];
}

export interface Tally {
  readonly passed: number;
  readonly failed: number;
  readonly skipped: number;
}

export function tallyOf(files: readonly FileResult[]): Tally {
  const sum = (of: (file: FileResult) => number): number =>
    files.reduce((total, file) => total + of(file), 0);
  return {
    passed: sum((file) => file.passed),
    failed: sum((file) => file.failed),
    skipped: sum((file) => file.skipped),
  };
}

const ON_VIRTUAL_TIME = /^test\/sim\//;

/**
 * The failed files: a stall of the machine can fail any test with real sockets or clocks. None if
 * a simulation failed, because its seed fails again.
 */
export function toRunAgain(files: readonly FileResult[]): readonly string[] {
  const failed = files.filter((file) => file.failed > 0).map(({ path }) => path);
  return failed.some((path) => ON_VIRTUAL_TIME.test(path)) ? [] : failed;
}

/** More files than this that pass only in their second run fail the tests. */
export const MOST_SECOND_PASSES = 3;

/** The second run of a file decides; what the first one failed with is kept. */
export function afterSecondRun(
  first: readonly FileResult[],
  second: readonly FileResult[],
): readonly FileResult[] {
  const byPath = new Map(second.map((file) => [file.path, file]));
  return first.map((file) => {
    const again = byPath.get(file.path);
    if (again === undefined || again.failed > 0) return again ?? file;
    return { ...again, firstError: file.error };
  });
}

/** The files that took longest, a line each. */
export function slowest(files: readonly FileResult[], count: number): readonly string[] {
  return files
    .toSorted((a, b) => b.seconds - a.seconds)
    .slice(0, count)
    .map(({ path, seconds }) => `${durationOf(seconds).padStart(12)}  ${path}`);
}

/** A line for each file that failed. */
export function failures(files: readonly FileResult[]): readonly string[] {
  return files.filter(({ failed }) => failed > 0).map(({ path, error }) => `  ${path}: ${error}`);
}

/** A line for each file that passed only in its second run. */
export function secondPasses(files: readonly FileResult[]): readonly string[] {
  return files.flatMap(({ path, firstError }) =>
    firstError === undefined ? [] : [`  ${path}: ${firstError}`],
  );
}

/** Like `3 min 20 s`. */
export function durationOf(seconds: number): string {
  const whole = Math.round(seconds);
  return whole < 60 ? `${whole} s` : `${Math.floor(whole / 60)} min ${whole % 60} s`;
}

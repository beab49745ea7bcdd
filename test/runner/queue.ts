/** Hands out test files, the longest first, so that all lanes end at about the same time. */
import type { FileResult } from "./report.ts";

/** Seconds by path, as in durations.json. */
export type Durations = Readonly<Record<string, number>>;

export class Queue {
  readonly #paths: string[];

  /** A file without a duration may be long, so it comes first. */
  constructor(paths: readonly string[], durations: Durations) {
    const secondsOf = (path: string): number => durations[path] ?? Number.MAX_SAFE_INTEGER;
    this.#paths = paths.toSorted().sort((a, b) => secondsOf(b) - secondsOf(a));
  }

  take(fits: (path: string) => boolean = () => true): string | undefined {
    const at = this.#paths.findIndex(fits);
    return at < 0 ? undefined : this.#paths.splice(at, 1)[0];
  }
}

/** Returns the durations of `paths`: this run's where a file passed, and else the recorded ones. */
export function refreshed(
  recorded: Durations,
  paths: readonly string[],
  files: readonly FileResult[],
): Durations {
  const entries = paths.toSorted().flatMap((path) => {
    const run = files.find((file) => file.path === path && file.failed === 0);
    const seconds = run?.seconds ?? recorded[path];
    return seconds === undefined ? [] : [[path, Math.round(seconds)]];
  });
  return Object.fromEntries(entries);
}

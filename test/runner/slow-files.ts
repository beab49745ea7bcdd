/** Chooses the unit tests that a plain `npm test` leaves to verify, by their recorded durations. */
import { type Durations, refreshed } from "./queue.ts";
import type { FileResult } from "./report.ts";

const SLOW_SECONDS = 2;
/** These check the whole repository, so nearly any change can fail them. */
const ALWAYS_RUN = /^test\/[^/]+$/;

export function slowFiles(recorded: Durations): readonly string[] {
  return Object.keys(recorded).filter(
    (path) => recorded[path] >= SLOW_SECONDS && !ALWAYS_RUN.test(path),
  );
}

/** Returns what unit-durations.json records. Most files round to 0 s, and are left out. */
export function unitDurations(paths: readonly string[], files: readonly FileResult[]): Durations {
  const all = Object.entries(refreshed({}, paths, files));
  return Object.fromEntries(all.filter(([, seconds]) => seconds > 0));
}

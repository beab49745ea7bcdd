/** Docker's API gives a write's warnings no kinds. This start marks the line that lists when a job runs. */
export const NEXT_RUNS = "next runs: ";

/** Such a line reports no fault. */
export function listsNextRuns(warning: string): boolean {
  return warning.startsWith(NEXT_RUNS);
}

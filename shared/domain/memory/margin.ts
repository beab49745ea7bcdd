/** Says how much of a machine's memory the scheduler leaves free. */

const MIB = 2 ** 20;

/** The kernel needs some cache of files to run any program, and tasks grow between two samples. */
export function marginOf(totalBytes: number): number {
  return Math.min(Math.max(Math.round(totalBytes / 20 / MIB), 16), 512) * MIB;
}

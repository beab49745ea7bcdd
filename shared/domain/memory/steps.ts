/** Rounds amounts of memory to coarse steps, so that few changes are sent and stored. */

const MIB = 2 ** 20;

/** Between a sixteenth and a thirty-second of the size, in whole MiB. */
function sizeStepOf(bytes: number): number {
  return Math.max(MIB, 2 ** Math.floor(Math.log2(bytes)) / 16);
}

/** For what is compared with a whole machine. */
export function machineStepOf(totalBytes: number): number {
  return sizeStepOf(totalBytes / 4);
}

/** Rounds up. Keeps the last result until the amount has risen above it, or fallen by two steps. */
export function stepped(bytes: number, last = 0, step: number = sizeStepOf(bytes)): number {
  return bytes <= last && bytes > last - 2 * step ? last : Math.ceil(bytes / step) * step;
}

/**
 * Reads a small file of /proc or /sys. `readFile` would wake the thread pool five times and allocate
 * 64 KiB, for each of a task's eight files in every sample.
 */
import { closeSync, openSync, read, readSync } from "node:fs";
import { promisify } from "node:util";

/** Node takes a buffer of this size from its pool. */
const PART_BYTES = 2048;

const readPart = promisify(read);

const part = Buffer.allocUnsafeSlow(PART_BYTES);

/** For a file whose text the kernel has at hand. A turn in the thread pool would cost more. */
export function readKernelCounter(path: string): string {
  const file = openSync(path, "r");
  try {
    const bytes = readSync(file, part);
    const text = part.toString("latin1", 0, bytes);
    // These files have short lines, so the kernel fills the buffer unless the text ends.
    return bytes < PART_BYTES ? text : text + readRest(file);
  } finally {
    closeSync(file);
  }
}

/** Returns "" after any error, as for a process or a cgroup that has ended. */
export function readCounterOrEmpty(path: string): string {
  try {
    return readKernelCounter(path);
  } catch {
    return "";
  }
}

function readRest(file: number): string {
  let text = "";
  for (let bytes = readSync(file, part); bytes > 0; bytes = readSync(file, part)) {
    text += part.toString("latin1", 0, bytes);
  }
  return text;
}

/** The kernel computes the text in the first read, which may wait for a lock. Only that one is async. */
export async function readKernelFile(path: string): Promise<string> {
  const file = openSync(path, "r");
  try {
    const first = Buffer.allocUnsafe(PART_BYTES);
    const { bytesRead } = await readPart(file, first, 0, PART_BYTES, null);
    return first.toString("latin1", 0, bytesRead) + readRest(file);
  } finally {
    closeSync(file);
  }
}

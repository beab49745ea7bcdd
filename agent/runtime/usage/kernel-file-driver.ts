/**
 * Reads a small file of /proc or /sys. `readFile` would wake the thread pool five times and allocate
 * 64 KiB, for each of a task's eight files in every sample.
 */
import { closeSync, openSync, read, readSync } from "node:fs";
import { promisify } from "node:util";

/** Node takes a buffer of this size from its pool. */
const PART_BYTES = 2048;

const readPart = promisify(read);

/** The kernel computes the text in the first read, which may wait for a lock. Only that one is async. */
export async function readKernelFile(path: string): Promise<string> {
  const file = openSync(path, "r");
  try {
    const part = Buffer.allocUnsafe(PART_BYTES);
    let { bytesRead } = await readPart(file, part, 0, PART_BYTES, null);
    let text = "";
    while (bytesRead > 0) {
      text += part.toString("latin1", 0, bytesRead);
      bytesRead = readSync(file, part);
    }
    return text;
  } finally {
    closeSync(file);
  }
}

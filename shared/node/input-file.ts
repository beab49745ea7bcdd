/** Reads the files that people give to Skep. A pipe or a device has no size, so the reading stops at the limit. */

import { closeSync, createReadStream, openSync, readSync } from "node:fs";
import { ClusterError } from "../util/errors.ts";
import { formatTrimmedBytes } from "../util/size.ts";
import { readBytes } from "./read-bytes.ts";

/** No request to the API is larger. */
export const MAX_INPUT_BYTES: number = 4 * 1024 * 1024;
const STDIN = "-";

export class FileTooLarge extends ClusterError {
  /** For a message that names the file itself. */
  static readonly WHY: string =
    `it is too large: expected at most ${formatTrimmedBytes(MAX_INPUT_BYTES)}`;

  constructor(path: string) {
    const name = path === STDIN ? "standard input" : path;
    super("INVALID_ARGUMENT", `cannot read ${name}: ${FileTooLarge.WHY}`, {
      reason: { kind: "too-large" },
    });
  }
}

/** @param path `-` is the standard input */
export function readInputFile(path: string): Buffer {
  const descriptor = path === STDIN ? 0 : openSync(path, "r");
  try {
    // Pages that are never written take no memory.
    const buffer = Buffer.allocUnsafe(MAX_INPUT_BYTES + 1);
    for (let size = 0; size < buffer.length;) {
      const read = readSync(descriptor, buffer, size, buffer.length - size, null);
      if (read === 0) return Buffer.from(buffer.subarray(0, size));
      size += read;
    }
    throw new FileTooLarge(path);
  } finally {
    if (path !== STDIN) closeSync(descriptor);
  }
}

/** Like `readInputFile`, but it lets other work go on while it waits. */
export async function readInputBytes(path: string): Promise<Buffer> {
  const source = path === STDIN ? process.stdin : createReadStream(path);
  return readBytes(source, { maxBytes: MAX_INPUT_BYTES, tooLong: () => new FileTooLarge(path) });
}

/** Decodes UTF-8. */
export async function readInputText(path: string): Promise<string> {
  return new TextDecoder().decode(await readInputBytes(path));
}

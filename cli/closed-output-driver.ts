/** Keeps a command going when its output can't be written, as in `skep … | head`. */
import { fstatSync } from "node:fs";
import { reasonOf } from "./errors/system-errors.ts";
import { EXIT } from "./exit.ts";

/** A pipe, a terminal and a socket each have a code of their own for it. */
export function isReaderGone({ code = "" }: NodeJS.ErrnoException): boolean {
  return ["EPIPE", "EIO", "ECONNRESET"].includes(code);
}

/**
 * From now on, text that nobody reads is dropped, so that no command stops between two steps.
 * Any other failure to write, such as a full disk, turns a success into exit code 1.
 *
 * @returns `endWithReader` of the context
 */
export function outliveReaders(): () => void {
  let endsWithReader = false;
  let isLost = false;
  process.stdout.on("error", (error: NodeJS.ErrnoException) => {
    if (!isReaderGone(error) && !isLost) {
      isLost = true;
      process.stderr.write(`skep: cannot write to standard output: ${reasonOf(error)}\n`);
      process.on("exit", (code) => {
        process.exitCode = code || EXIT.failed;
      });
    }
    if (endsWithReader) process.exit();
  });
  process.stderr.on("error", (error: NodeJS.ErrnoException) => {
    // In `skep logs -f 2>&1 | head`, a service may write only to standard error.
    if (endsWithReader && isReaderGone(error) && fstatSync(1).ino === fstatSync(2).ino) {
      process.exit();
    }
  });
  return () => {
    endsWithReader = true;
  };
}

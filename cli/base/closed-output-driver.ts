/** Keeps a command going when its output can't be written, as in `skep … | head`. */
import { fstatSync, writeFileSync } from "node:fs";
import { EXIT } from "./exit.ts";
import { reasonOf } from "./system-errors.ts";

/** A pipe, a socket and a terminal each have a code for it. A failing disk has the terminal's. */
function isReaderGone({ code }: NodeJS.ErrnoException, to: NodeJS.WriteStream): boolean {
  return code === "EPIPE" || code === "ECONNRESET" || (code === "EIO" && to.isTTY === true);
}

/** Node's own way to write to a file takes a part of a chunk for the whole. */
function writeWhole(chunk: Buffer, _: BufferEncoding, done: (error?: Error) => void): void {
  try {
    writeFileSync(1, chunk);
  } catch (error) {
    done(error as Error);
    return;
  }
  done();
}

/**
 * From now on, text that nobody reads is dropped, so that no command stops between two steps.
 * Any other failure to write, such as a full disk, turns a success into exit code 1.
 *
 * @returns `endWithReader` of the context
 */
export function outliveReaders(): (exitCode?: number) => void {
  let end: (() => void) | undefined;
  let isLost = false;
  if (fstatSync(1).isFile()) process.stdout._write = writeWhole;
  process.stdout.on("error", (error: NodeJS.ErrnoException) => {
    if (!isReaderGone(error, process.stdout) && !isLost) {
      isLost = true;
      process.stderr.write(`skep: cannot write to standard output: ${reasonOf(error)}\n`);
      process.on("exit", (code) => {
        process.exitCode = code || EXIT.failed;
      });
    }
    end?.();
  });
  process.stderr.on("error", (error: NodeJS.ErrnoException) => {
    if (end === undefined || !isReaderGone(error, process.stderr)) return;
    // In `skep logs -f 2>&1 | head`, a service may write only to standard error.
    if (fstatSync(1).ino === fstatSync(2).ino) end();
  });
  return (exitCode) => {
    end = () => process.exit((isLost ? undefined : exitCode) ?? process.exitCode);
  };
}

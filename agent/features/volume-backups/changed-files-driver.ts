/**
 * Finds changed files, and makes restic read again each one that may have changed since a flush.
 *
 * restic skips a file whose times are those in the parent snapshot. A write through `mmap` changes
 * these times only if its page was clean, so a file can change after the first pass has read it,
 * and keep its times. But after a flush all pages are clean, so its time is later than the flush.
 */
import { constants, open } from "node:fs/promises";
import { ProgramError, runProgram } from "../../../shared/node/programs/run.ts";
import { startProgram } from "../../../shared/node/programs/start.ts";
import type { Instant } from "../../../shared/util/clock.ts";
import { ClusterError } from "../../../shared/util/errors.ts";
import { pathJob } from "../../paths/jobs-driver.ts";

/** File systems round their times down, some to a whole second. */
export const COARSE_TIME_MS = 1_100;
const FILES_AT_ONCE = 16;
const DUMP_DEPTH = 3;

/** The value of find's `-newerct` that selects all that has changed since then. */
export function findTime(sinceMs: Instant): string {
  return `@${((sinceMs - COARSE_TIME_MS) / 1000).toFixed(3)}`;
}

function changedSince(sinceMs: Instant): readonly string[] {
  return ["-xdev", "-type", "f", "-newerct", findTime(sinceMs)];
}

/** Returns the total size of the files that have changed since then. */
export async function changedBytes(
  folder: string,
  sinceMs: Instant,
  signal: AbortSignal,
): Promise<number> {
  const args = [folder, ...changedSince(sinceMs), "-printf", "%s\\n"];
  const sizes = (await findWhileWritten(args, signal)).split("\n");
  return sizes.reduce((sum, size) => sum + Number(size), 0);
}

/** Returns the paths, below the folder, of the files near its top that have changed since then. */
export async function changedNearTop(
  folder: string,
  sinceMs: Instant,
  signal: AbortSignal,
): Promise<readonly string[]> {
  const tests = ["-maxdepth", `${DUMP_DEPTH}`, ...changedSince(sinceMs)];
  return (await findWhileWritten([folder, ...tests, "-printf", "%P\\0"], signal)).split("\0");
}

/** Returns the output of `find`, which exits with 1 if a file vanishes meanwhile. */
export async function findWhileWritten(
  args: readonly string[],
  signal: AbortSignal,
): Promise<string> {
  const words = ["find", ...args];
  const outcome = await runProgram(words, { signal, runsAs: "bulk" });
  if (outcome.code !== 0 && outcome.code !== 1) throw new ProgramError(words, outcome);
  return outcome.stdout;
}

/** Call this while no task writes the folder. It changes nothing but the files' `ctime`. */
export async function markChangedFiles(
  folder: string,
  flushedMs: Instant,
  signal: AbortSignal,
): Promise<void> {
  const find = startProgram(["find", folder, ...changedSince(flushedMs), "-print0"], {
    signal,
    runsAs: "bulk",
    stdio: ["ignore", "pipe", "pipe"],
  });
  let complaint = "";
  find.stderr.once("data", (part) => {
    complaint = String(part);
  });
  find.once("error", (error) => {
    complaint = error.message;
  });
  const exit = new Promise((resolve) => find.once("close", resolve));
  let rest = "";
  // A file's name is any bytes, which Latin-1 keeps.
  for await (const part of find.stdout.setEncoding("latin1")) {
    const paths = `${rest}${part}`.split("\0");
    rest = paths.pop() ?? "";
    await markAll(paths, signal);
  }
  const code = await exit;
  signal.throwIfAborted();
  if (code !== 0) throw new ClusterError("UNKNOWN", `cannot find the changed files: ${complaint}`);
}

const markAll = pathJob("mark files", async (paths: readonly string[], signal) => {
  for (let at = 0; at < paths.length && !signal.aborted; at += FILES_AT_ONCE) {
    await Promise.all(paths.slice(at, at + FILES_AT_ONCE).map(mark));
  }
});

async function mark(path: string): Promise<void> {
  const flags = constants.O_RDONLY | constants.O_NOFOLLOW | constants.O_NONBLOCK;
  await using file = await open(Buffer.from(path, "latin1"), flags);
  // The next write then changes the times again, so that the next backup sees it.
  await file.datasync();
  await file.chmod((await file.stat()).mode);
}

/** Reads files that may be missing. */
import { readFileSync } from "node:fs";

/** For `catch`: turns the error of a missing file into undefined, and throws any other. */
export function unlessMissing(error: unknown): undefined {
  if ((error as NodeJS.ErrnoException).code === "ENOENT") return undefined;
  throw error;
}

/** Returns "" after any error, as for a file in /proc whose process has ended. */
export function readOrEmpty(path: string): string {
  try {
    return readFileSync(path, "utf8");
  } catch {
    return "";
  }
}

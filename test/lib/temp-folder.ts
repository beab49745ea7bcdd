/**
 * Temporary folders that last until vitest exits. A loop or a child may still write when its test
 * ends, and a removal at that moment would fail, or make the write fail.
 */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

const VARIABLE = "SKEP_TEST_FOLDERS";

/** Returns a new, empty folder, which the test need not remove. */
export function tempFolder(): string {
  const parent = process.env[VARIABLE];
  if (parent === undefined) throw new Error("tempFolder() needs the setup of vitest.config.ts");
  return mkdtempSync(join(parent, "t-"));
}

/** Vitest calls this once, in its main process, which exits after those that run the tests. */
export function setup(): void {
  const parent = mkdtempSync(join(tmpdir(), "skep-tests-"));
  process.env[VARIABLE] = parent;
  process.once("exit", () => rmSync(parent, { recursive: true, force: true }));
}

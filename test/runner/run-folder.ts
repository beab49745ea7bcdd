/** The folder that all processes of one run share: verify, `npm test` and every vitest. */
import { existsSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Stop } from "./lanes.ts";

const VARIABLE = "SKEP_TEST_RUN";

/** Returns undefined in a vitest that no runner has started. */
export function runFolder(): string | undefined {
  return process.env[VARIABLE];
}

/** Returns the folder of the run that this process is part of, or begins a run. */
export function ensureRunFolder(): string {
  const known = runFolder();
  if (known !== undefined) return known;
  const folder = mkdtempSync(join(tmpdir(), "skep-run-"));
  process.env[VARIABLE] = folder;
  process.once("exit", () => rmSync(folder, { recursive: true, force: true }));
  return folder;
}

/** A file is the sign, because unlike a signal it lets every test remove its hosts. */
export function stopIn(folder: string): Stop {
  const file = join(folder, "stop");
  return {
    get isAsked() {
      return existsSync(file);
    },
    ask() {
      if (process.env["SKEP_TEST_KEEP_GOING"] !== "1") writeFileSync(file, "");
    },
  };
}

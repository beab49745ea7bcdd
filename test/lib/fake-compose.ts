/** A `docker` for unit tests of commands that have Compose read a project. */
import { writeFileSync } from "node:fs";
import { delimiter, join } from "node:path";
import { onTestFinished, vi } from "vitest";
import { tempFolder } from "./temp-folder.ts";

/** Until the test ends, every call of `docker` prints this project. Returns a folder for the test. */
export function fakeCompose(project: object): string {
  const folder = tempFolder();
  const script = `#!/bin/sh\ncat <<'END'\n${JSON.stringify(project)}\nEND\n`;
  writeFileSync(join(folder, "docker"), script, { mode: 0o755 });
  vi.stubEnv("PATH", `${folder}${delimiter}${process.env["PATH"]}`);
  onTestFinished(() => void vi.unstubAllEnvs());
  return folder;
}

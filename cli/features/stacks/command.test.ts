import { chmodSync, existsSync, readFileSync, writeFileSync } from "node:fs";
import { delimiter, join } from "node:path";
import { Command } from "commander";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { tempFolder } from "../../../test/lib/temp-folder.ts";
import type { CliContext } from "../../context/context.ts";
import { registerStack } from "./command.ts";

let folder: string;

beforeEach(() => {
  folder = tempFolder();
  const docker = join(folder, "docker");
  writeFileSync(
    docker,
    `#!/bin/sh
echo "$*" >> ${folder}/calls
case "$*" in *config*) touch ${folder}/asked; exec sleep 20;; esac
`,
  );
  chmodSync(docker, 0o755);
  vi.stubEnv("PATH", `${folder}${delimiter}${process.env["PATH"]}`);
});
afterEach(() => {
  vi.unstubAllEnvs();
});

test("a deployment that is interrupted takes no further step", async () => {
  const interrupt = new AbortController();
  const program = new Command().exitOverride();
  const context = {
    signal: interrupt.signal,
    api: () => ({ target: {}, call: async () => [] }),
  } as Partial<CliContext>;
  registerStack(program, context as CliContext);
  const deployed = program.parseAsync(["stack", "deploy", "shop"], { from: "user" });
  const ended = expect(deployed).rejects.toThrow("interrupted");
  await expect.poll(() => existsSync(join(folder, "asked"))).toBe(true);
  interrupt.abort();
  await ended;
  expect(readFileSync(join(folder, "calls"), "utf8").trim().split("\n")).toEqual([
    "--host=unix:///run/skep/skep.sock compose --project-name shop config --format json",
  ]);
});

import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { silentLogger } from "../../../../shared/util/logger.ts";
import { NetCommands } from "../commands/commands-driver.ts";
import { HostConnections } from "./connections-driver.ts";

const ELEMENT = "192.0.2.9 . 40000 . 192.0.2.1 . 80";

/** @param script stands in for nft */
async function restoreWith(script: string): Promise<{ commands: string; warnings: object[] }> {
  const folder = mkdtempSync(join(tmpdir(), "skep-nft-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  writeFileSync(join(folder, "nft"), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
  const warnings: object[] = [];
  const logger = { ...silentLogger, warn: (fields: object) => void warnings.push(fields) };
  const enter = ["env", `PATH=${folder}:${process.env["PATH"]}`];
  const connections = new HostConnections(new NetCommands(enter), logger);
  return { commands: await connections.restore(new AbortController().signal), warnings };
}

test("a host without the sets has nothing to restore, and no warning", async () => {
  const absent = "echo 'Error: No such file or directory' >&2; exit 1";
  expect(await restoreWith(absent)).toEqual({ commands: "", warnings: [] });
});

test.each([
  ["echo 'netlink: Error: no buffer space' >&2; exit 3", "netlink: Error: no buffer space"],
  ["kill -KILL $$", "nft ended with status 137"],
])("a listing that fails with `%s` keeps what came before, and warns", async (failure, err) => {
  const listed = `echo 'elements = { ${ELEMENT} expires 1m }'`;
  expect(await restoreWith(`case $5 in again_v4) ${listed};; *) ${failure};; esac`)).toEqual({
    commands: `add element inet skep again_v4 { ${ELEMENT} timeout 60s }`,
    warnings: [{ err }],
  });
});

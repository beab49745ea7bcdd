import { mkdirSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { tempFolder } from "../../../test/lib/temp-folder.ts";
import { runsPackageManager } from "./package-manager-driver.ts";

test.each([
  ["unattended-upgr", false, false],
  ["unattended-upgr", true, true],
  ["apt-get", false, true],
  ["dpkg", false, true],
  ["dpkg-query", false, false],
])("with the process %s, and dpkg's lock held: %s, one runs: %s", async (name, isHeld, runs) => {
  const proc = tempFolder();
  const lock = join(proc, "lock-frontend");
  for (const pid of ["7", "8"]) mkdirSync(join(proc, pid));
  writeFileSync(join(proc, "8/comm"), `${name}\n`);
  writeFileSync(lock, "");
  const inode = statSync(lock, { bigint: true }).ino + (isHeld ? 0n : 1n);
  writeFileSync(join(proc, "locks"), `1: POSIX  ADVISORY  WRITE 8 fe:00:${inode} 0 EOF\n`);
  expect(await runsPackageManager(proc, lock)).toBe(runs);
});

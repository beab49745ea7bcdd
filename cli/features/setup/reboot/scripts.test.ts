import { spawnSync } from "node:child_process";
import { mkdirSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { tempFolder } from "../../../../test/lib/temp-folder.ts";
import { REPLACED_CODE } from "./scripts.ts";

const SSL = "/usr/lib/x86_64-linux-gnu/libssl.so.3";

test.each([
  ["a replaced library", true, `${SSL} (deleted)`],
  ["a replaced loader", true, "/lib64/ld-linux-x86-64.so.2.dpkg-new (deleted)"],
  ["a replaced program", true, "/usr/bin/node (deleted)"],
  ["a current library", false, SSL],
  ["replaced data", false, "/usr/lib/locale/locale-archive (deleted)", "r--p"],
  ["compiled code in memory", false, "/memfd:doublemapper (deleted)"],
  ["a temporary library", false, "/tmp/usr/libjna.so (deleted)"],
  ["Skep's last Node.js", false, "/usr/lib/skep/runtime/bin/node (deleted)"],
  ["a container's library", false, `${SSL} (deleted)`, "r-xp", "."],
])("%s in use asks for a reboot: %s", (_what, isDue, path, rights = "r-xp", root = "/") => {
  const proc = tempFolder();
  mkdirSync(join(proc, "7"));
  symlinkSync(root, join(proc, "7/root"));
  writeFileSync(join(proc, "7/maps"), `7f10-7f20 ${rights} 00028000 fe:01 1234      ${path}\n`);
  const { stdout } = spawnSync("sh", ["-c", REPLACED_CODE.replace("/proc", proc)]);
  expect(stdout.length > 0).toBe(isDue);
});

import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { statfsSync } from "node:fs";
import { tmpdir } from "node:os";
import { describe, expect, onTestFinished, test } from "vitest";
import { findCommand } from "../../../test/lib/machine.ts";
import { tempFolder } from "../../../test/lib/temp-folder.ts";
import { fingerprintOf } from "./fingerprint-driver.ts";

const { signal } = new AbortController();
const later = (folder: string) => fingerprintOf(folder, Date.now() + 5_000, signal);
const EXT4 = 0xef53;

function filled() {
  const folder = tempFolder();
  const sh = (script: string) => execFileSync("sh", ["-ec", script], { cwd: folder });
  // The pause is longer than a tick of the kernel's clock.
  sh("mkdir -p a/b; echo one >a/b/file; echo x >\"$(printf 'new\\nline\\377')\"; sleep 0.02");
  return { folder, sh };
}

describe.runIf(statfsSync(tmpdir()).type === EXT4)("a folder's fingerprint", () => {
  test.each([
    "echo two 1<>a/b/file; touch -d @1 a/b/file",
    "mv a/b/file a/b/other",
    "rm a/b/file",
    "chmod 700 .",
    "ln -s file a/b/link",
  ])("stays after a read, and changes with: %s", async (change) => {
    const { folder, sh } = filled();
    const before = await later(folder);
    expect(before).toMatch(/^\w{64}$/);
    sh("cat a/b/file");
    expect(await later(folder)).toBe(before);
    sh(change);
    expect(await later(folder)).not.toBe(before);
  });

  test("is in doubt right after a write, and for a missing folder", async () => {
    const now = Date.now();
    const { folder } = filled();
    expect(await fingerprintOf(folder, now, signal)).toBeUndefined();
    expect(await later(`${folder}/gone`)).toBeUndefined();
  });

  test.runIf(findCommand("python3"))("is in doubt while a file is mapped", async () => {
    const { folder } = filled();
    const script =
      "import mmap; f = open('a/b/file', 'r+b'); m = mmap.mmap(f.fileno(), 0); input('on')";
    const mapper = spawn("python3", ["-u", "-c", script], { cwd: folder });
    onTestFinished(() => void mapper.kill());
    await once(mapper.stdout, "data");
    expect(await later(folder)).toBeUndefined();
    mapper.stdin.end("\n");
    await once(mapper, "exit");
    expect(await later(folder)).toBeDefined();
  });
});

test("a folder in memory has no fingerprint", async () => {
  expect(await later("/dev/shm")).toBeUndefined();
});

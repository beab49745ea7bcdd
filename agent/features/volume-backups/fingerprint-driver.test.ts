import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { mountExt4 } from "../../../test/lib/hosts/disk.ts";
import { Sandbox } from "../../../test/lib/hosts/sandbox.ts";
import { needing } from "../../../test/lib/later.ts";
import { lacksProgram } from "../../../test/lib/machine.ts";
import { fingerprintOf } from "./fingerprint-driver.ts";

const { signal } = new AbortController();
const later = (folder: string) => fingerprintOf(folder, Date.now() + 5_000, signal);
const lacksPython = lacksProgram("python3");

// The temporary folder may be in memory or on an overlay, which have no fingerprints.
describe("a folder's fingerprint on ext4", needing("root"), () => {
  let sandbox: Sandbox;
  let disk: string;

  beforeAll(async () => {
    sandbox = new Sandbox();
    disk = await mountExt4(sandbox);
  });
  afterAll(() => sandbox?.remove());

  function filled() {
    const folder = mkdtempSync(join(disk, "t-"));
    const sh = (script: string) => execFileSync("sh", ["-ec", script], { cwd: folder });
    // The pause is longer than a tick of the kernel's clock.
    sh("mkdir -p a/b; echo one >a/b/file; echo x >\"$(printf 'new\\nline\\377')\"; sleep 0.02");
    return { folder, sh };
  }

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

  test.skipIf(lacksPython)("is in doubt while a file is mapped", async () => {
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

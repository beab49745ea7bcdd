import { readdirSync, readFileSync, statSync } from "node:fs";
import { expect, test } from "vitest";
import { readKernelFile } from "./kernel-file-driver.ts";

test("reads a file of /proc, whose size the kernel gives as 0", async () => {
  expect(await readKernelFile("/proc/self/limits")).toBe(readFileSync("/proc/self/limits", "utf8"));
});

test("reads a file that takes many reads", async () => {
  const maps = await readKernelFile("/proc/self/smaps");
  expect(maps.length).toBeGreaterThan(20_000);
  expect(maps).toMatch(/\[stack\][\s\S]*\nVmFlags:[^\n]*\n$/);
});

test("rejects a missing or unreadable file, and leaves no descriptor open", async () => {
  await expect(readKernelFile("/proc/self/missing")).rejects.toThrow("ENOENT");
  const folder = "/proc/sys/kernel/random";
  await expect(readKernelFile(folder)).rejects.toThrow("EISDIR");
  // The test runner opens other files meanwhile, so counting all would not do.
  const { dev, ino } = statSync(folder);
  const open = readdirSync("/proc/self/fd").map((fd) =>
    statSync(`/proc/self/fd/${fd}`, { throwIfNoEntry: false }),
  );
  expect(open.filter((one) => one?.dev === dev && one.ino === ino)).toEqual([]);
});

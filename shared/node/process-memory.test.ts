import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { cgroupLimit } from "./process-memory.ts";

const NONE = Number.POSITIVE_INFINITY;

test.each<[string, string, Record<string, string>, number]>([
  ["a unit", "0::/a.slice/skepd.service", { "a.slice/skepd.service/memory.max": "700\n" }, 700],
  ["a slice", "0::/a/b", { "a/memory.max": "500\n", "a/b/memory.max": "max\n" }, 500],
  ["a container", "0::/", { "memory.max": "300\n" }, 300],
  ["version 1", "5:cpu:/x\n4:memory:/a\n0::/", { "memory/a/memory.limit_in_bytes": "900\n" }, 900],
  ["version 1 in a container", "4:memory:/docker/c", { "memory/memory.limit_in_bytes": "8\n" }, 8],
  ["no limit", "0::/a", { "a/memory.max": "max\n" }, NONE],
  ["no cgroups", "", {}, NONE],
])("reads the memory limit of %s", (_, own, limits, bytes) => {
  const root = mkdtempSync(join(tmpdir(), "skep-cgroup-"));
  onTestFinished(() => rmSync(root, { recursive: true }));
  const write = (file: string, text: string): void => {
    mkdirSync(dirname(join(root, file)), { recursive: true });
    writeFileSync(join(root, file), text);
  };
  write("proc/self/cgroup", `${own}\n`);
  for (const [file, text] of Object.entries(limits)) write(`sys/fs/cgroup/${file}`, text);
  expect(cgroupLimit(root)).toBe(bytes);
});

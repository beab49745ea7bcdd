import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { buildSync } from "esbuild";
import { afterAll, expect, test } from "vitest";
import { shouldCompact } from "./resting-heap.ts";

const MIB = 2 ** 20;
const RESTING = {
  quietLooks: 5,
  usedBytes: 20 * MIB,
  residentBytes: 30 * MIB,
  compactedBytes: 20 * MIB,
};

test.each([
  ["a quiet thread whose heap has grown", {}, true],
  ["a quiet thread for the first time", { compactedBytes: undefined }, true],
  ["a thread that has just worked", { quietLooks: 4 }, false],
  ["a heap that has hardly grown", { compactedBytes: 27 * MIB }, false],
  ["a heap that would take long", { usedBytes: 65 * MIB, residentBytes: 200 * MIB }, false],
])("decides whether to compact for %s", (_name, change, expected) => {
  expect(shouldCompact({ ...RESTING, ...change })).toBe(expected);
});

test("compacts after less growth if asked to", () => {
  expect(shouldCompact({ ...RESTING, compactedBytes: 29 * MIB }, MIB)).toBe(true);
});

const folder = mkdtempSync(join(tmpdir(), "skep-resting-heap-"));
afterAll(() => rmSync(folder, { recursive: true, force: true }));
const library = join(folder, "resting-heap.mjs");
const source = fileURLToPath(new URL("resting-heap.ts", import.meta.url));
buildSync({
  entryPoints: [source],
  outfile: library,
  bundle: true,
  platform: "node",
  format: "esm",
});

/** Runs the code in a process of its own, which must end by itself and print no warning. */
function node(code: string) {
  const script = `import * as heap from "${library}"; import * as v8 from "node:v8"; ${code}`;
  const args = ["--input-type=module", "-e", script];
  const { stdout, stderr, status } = spawnSync(process.execPath, args, { encoding: "utf8" });
  expect({ stderr, status }).toEqual({ stderr: "", status: 0 });
  return JSON.parse(stdout);
}

test("gives back the pages of a burst, also where some of its objects live on", () => {
  const { before, after, kept } = node(`
    const resident = () => v8.getHeapStatistics().total_physical_size;
    let objects = Array.from({ length: 1_000_000 }, (_, id) => ({ id }));
    objects = objects.filter(({ id }) => id % 100 === 0);
    const before = resident();
    await heap.compactHeap();
    console.log(JSON.stringify({ before, after: resident(), kept: objects.length }));`);
  expect(kept).toBe(10_000);
  expect(after).toBeLessThan(before / 3);
});

test("drops the bytecode of functions that don't run, and they still work", () => {
  const { freed, result } = node(`
    const bytecode = () => v8.getHeapCodeStatistics().bytecode_and_metadata_size;
    // Parentheses make V8 compile a function at once, as the bundles' caches do.
    const one = "(function (x) {" + "x = x + 1;".repeat(1000) + "return x; })";
    const functions = (0, eval)("[" + Array(200).fill(one).join() + "]");
    await heap.compactHeap();
    const before = bytecode();
    await heap.dropUnusedBytecode();
    await heap.compactHeap();
    console.log(JSON.stringify({ freed: before - bytecode(), result: functions[7](1) }));`);
  expect(freed).toBeGreaterThan(MIB);
  expect(result).toBe(1001);
});

test.runIf(process.report.getReport().header.glibcVersionRuntime)(
  "gives back the freed buffers between those that live on",
  () => {
    const { freed, kept } = node(`
      let buffers = Array.from({ length: 2_000 }, () => Buffer.alloc(50_000, 1));
      buffers = buffers.filter((_, at) => at % 10 === 9);
      await heap.compactHeap();
      await heap.compactHeap();
      const before = process.memoryUsage.rss();
      heap.trimAllocator();
      console.log(JSON.stringify({ freed: before - process.memoryUsage.rss(), kept: buffers.length }));`);
    expect(kept).toBe(200);
    expect(freed).toBeGreaterThan(50 * MIB);
  },
);

test("does not keep its process alive", () => {
  expect(node("heap.compactHeapAtRest(console); console.log(true);")).toBe(true);
});

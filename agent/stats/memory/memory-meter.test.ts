import { expect, test } from "vitest";
import { MACHINE_KEY, MEMORY_TOPIC } from "../../../shared/domain/memory/memory-topic.ts";
import { parseSwapBytes } from "../../runtime/usage/cgroup.ts";
import { parseMachineMemory } from "./machine-memory.ts";
import { MemoryMeter } from "./memory-meter.ts";
import { goesFirst } from "./oom-score-driver.ts";

const MIB = 2 ** 20;
const MEM_INFO =
  "MemTotal: 1048576 kB\nMemAvailable: 524288 kB\nSwapCached: 1024 kB\n" +
  "SwapTotal: 2097152 kB\nSwapFree: 2030592 kB\n";

test("counts only the tasks' swapped pages as used, and free swap as no room", () => {
  const meter = new MemoryMeter("0".repeat(16));
  const samples = [{ id: "t", bytes: 320 * MIB, swapBytes: 16 * MIB, ageMs: 60_000 }];
  const report = meter.update(parseMachineMemory(MEM_INFO), samples, 0).get(MACHINE_KEY);
  expect(report).toMatchObject({ totalBytes: 1_024 * MIB, otherBytes: (512 + 16 - 320) * MIB });
  expect(["4096\n", "rss 1\ntotal_swap 8192\n", "rss 1\n"].map(parseSwapBytes)).toEqual([
    4096, 8192, 0,
  ]);
});

test("counts the cache of ZFS as available", () => {
  const arcStats = `c_min   4    ${32 * MIB}\nsize    4    ${132 * MIB}\nl2_size  4    1\n`;
  expect(parseMachineMemory(MEM_INFO, arcStats).availableBytes).toBe(612 * MIB);
});

test.each([
  ["stays at its margin", () => 52, false],
  ["has less than its margin", () => 30, true],
  ["has lost much at once", (second) => (second < 50 ? 800 : 100), false],
  ["loses memory steadily", (second) => 320 - 2 * second, true],
  ["loses memory that would last for an hour", (second) => 200 - second / 20, false],
  ["loses memory quickly, but has much", (second) => 900 - 8 * second, false],
])("a machine that %s is about to run out: $2", (_name, availableMib, isShort) => {
  const meter = new MemoryMeter("0".repeat(16));
  const reports = Array.from({ length: 13 }, (_, at) => {
    const availableBytes = availableMib(5 * at) * MIB;
    const memory = { totalBytes: 1_024 * MIB, availableBytes };
    return meter.update(memory, [], 5_000 * at).get(MACHINE_KEY);
  });
  expect(reports.some((report) => "leftBytes" in report)).toBe(isShort);
});

test.each([
  ["no mount", {}, true],
  ["a mount that it only reads", { Mounts: [{ Type: "bind", ReadOnly: true }] }, true],
  ["a volume", { Mounts: [{ Type: "volume" }] }, false],
  ["a database's image", { Image: "postgres:17" }, false],
  ["a score of its own", { OomScoreAdj: -100 }, false],
])("the kernel's first choice is a task with %s: $2", (_name, container, isFirst) => {
  expect(goesFirst({ TaskTemplate: { ContainerSpec: { Image: "app", ...container } } })).toBe(
    isFirst,
  );
});

test.each([
  ["t", { bytes: -1 }, /bytes/],
  ["t", {}, /bytes: missing/],
  [MACHINE_KEY, { machine: "x", totalBytes: 1, otherBytes: 1 }, /machine: "x": expected/],
])("refuses the report %s %j", (key, report, error) => {
  expect(() => MEMORY_TOPIC.parseReport(report, key)).toThrow(error);
});

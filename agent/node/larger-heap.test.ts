import { expect, test } from "vitest";
import { largerHeapMib } from "./larger-heap.ts";

const MIB = 2 ** 20;

test.each([
  ["half of the memory after an abort", "SIGABRT", 176, 4_096],
  ["the usual heap if that is larger", "SIGABRT", 6_000, undefined],
  ["the usual heap after the kernel killed it", "SIGKILL", 176, undefined],
  ["the usual heap after an exit", null, 176, undefined],
])("a manager gets %s", (_, signal, heapMib, next) => {
  expect(largerHeapMib(signal, { heapBytes: heapMib * MIB, totalBytes: 8_192 * MIB })).toBe(next);
});

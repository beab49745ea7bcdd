import { expect, test } from "vitest";
import type { NodeId } from "../../shared/util/ids.ts";
import { node } from "../../test/lib/objects.ts";
import { heldServices } from "./demand.ts";
import { taskLimitOf } from "./limit.ts";
import { MIB, manager, replicated, worldOf } from "./testing.ts";

test.each([
  ["Node's largest default heap", 4_144, 24_000, 259_000, "heap"],
  ["its default on smaller machines", 2_096, 8_192, 126_000, "memory"],
  ["a small heap", 176, 24_000, 5_000, "heap"],
  ["a cgroup of 1 GiB", 4_144, 1_024, 12_000, "memory"],
  ["next to nothing", 60, 24_000, 1_000, "heap"],
])("the limit follows from %s", async (_, heap, total, max, bound) => {
  const { store } = await worldOf({ nodes: [manager("small")] });
  const reported = new Map([
    ["m" as NodeId, { heapBytes: 9_000 * MIB, totalBytes: 64_000 * MIB }],
    ["small" as NodeId, { heapBytes: heap * MIB, totalBytes: total * MIB }],
    ["demoted" as NodeId, { heapBytes: 1, totalBytes: 1 }],
  ]);
  expect(store.view((tx) => taskLimitOf(tx, { reported }))).toMatchObject({
    max,
    smallest: { manager: "host-small", bound },
  });
});

test("a manager that reports nothing counts with its machine, and a worker not at all", async () => {
  const nodes = [manager("old", 2_048 * MIB), node("worker", { memoryBytes: 300 * MIB })];
  const { store } = await worldOf({ nodes });
  expect(store.view((tx) => taskLimitOf(tx, undefined)).max).toBe(28_000);
});

test.each([
  ["none is held within the limit", 10, [1, 3, 6], {}],
  ["a typo gets what the others leave", 10, [1, 3, 1e6], { s2: 6 }],
  ["large services share equally", 10, [2, 50, 1e6], { s1: 4, s2: 4 }],
  ["every service gets one task", 2, [1, 1, 1, 5], { s3: 1 }],
  ["the largest number that the API takes", 10, [3, 2 ** 64], { s1: 7 }],
])("shares: %s", async (_, max, replicas, shares) => {
  const { store } = await worldOf({ services: replicas.map((n, at) => replicated(`s${at}`, n)) });
  const held = store.view((tx) => heldServices(tx, max));
  expect(Object.fromEntries([...held].map(([id, { share }]) => [id, share]))).toEqual(shares);
});

import { expect, test } from "vitest";
import { clusterOf, machine, member } from "../testing.ts";
import { isMeant } from "./membership.ts";

test.each([
  ["has all the machines", "ab", "abz", { hasServices: true }, true],
  ["an interrupted run has just made", "ab", "a", {}, true],
  ["is unknown and has services", "ab", "a", { hasServices: true }, false],
  ["is unknown and has other nodes", "ab", "az", {}, false],
  ["is unknown and lacks the first machine", "abc", "bc", {}, false],
  ["is known and has the first machine", "abc", "az", { isKnown: true, hasServices: true }, true],
  ["is known and has most machines", "abc", "bc", { isKnown: true }, true],
  ["is known and has one later machine", "ab", "b", { isKnown: true }, false],
])("a cluster that %s", (_name, named, nodes, { isKnown, ...changes }, expected) => {
  const machines = [...named].map((one) => machine(one, nodes.includes(one) ? member(one) : ""));
  const cluster = clusterOf(
    [...nodes].map((one) => [one, true]),
    changes,
  );
  expect(isMeant(cluster, machines, isKnown ? { [nodes[0]]: "root@x" } : {})).toBe(expected);
});

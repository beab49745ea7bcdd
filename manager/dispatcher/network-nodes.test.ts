import { expect, test } from "vitest";
import { node } from "../../test/lib/network-world.ts";
import { changedFor } from "./network-nodes.ts";

const on = (networks: string[], moved = false) =>
  node({ id: "a1", moved, down: false, process: false, on: networks });

test.each([
  ["joins a network", on(["ingress", "front", "back"]), ["back"]],
  ["leaves a network", on(["ingress"]), ["front"]],
  ["moves", on(["ingress", "front"], true), ["front", "ingress"]],
  ["is removed", undefined, ["front", "ingress"]],
])("names the networks whose hosts must hear that a node %s", (_, after, expected) => {
  const networks = changedFor(on(["ingress", "front"]), after).map(({ networkId }) => networkId);
  expect([...new Set(networks)].toSorted()).toEqual(expected);
});

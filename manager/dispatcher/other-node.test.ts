import { expect, test } from "vitest";
import { followsOtherNodeIn } from "./other-node.ts";

const Mounts = [{ Type: "volume", Source: "data", Target: "/data" }];
const db = (Image: string) => ({ TaskTemplate: { ContainerSpec: { Image, Mounts } } });
const on = (nodeId: string, createdMs: number, state = "shutdown", slot = 1) => ({
  serviceId: "s",
  slot,
  nodeId,
  meta: { createdMs },
  status: { state },
  milestonesMs: ["assigned", "rejected"].includes(state) ? [0] : [0, 1, 2, 3, 4, 5, 6],
});

test.each([
  ["has come back from another node", [on("b", 2), on("a", 1)], "db:1", true],
  ["has crashed here since", [on("b", 1), on("a", 2, "failed")], "db:1", false],
  ["has failed on another node", [on("a", 1), on("b", 2, "failed")], "db:1", false],
  ["was rejected by another node", [on("a", 1), on("b", 2, "rejected")], "db:1", false],
  ["has a sibling elsewhere", [on("a", 1), on("b", 2, "running", 2)], "db:1", false],
  ["is pinned", [on("b", 2)], "db:1@sha256:1", false],
])("decides whether a replica that %s follows another node", (_, earlier, image, expected) => {
  const next = on("a", 3, "assigned");
  const tx = { by: () => [...earlier, next] };
  expect(followsOtherNodeIn(tx)(next, db(image))).toBe(expected);
});

import { expect, test } from "vitest";
import { nodeReasonIn, sicknessIn } from "./node-texts.ts";

const GONE =
  "advertise_addr: 10.0.0.7 is gone from the node's devices: put it back, or run `skep reconnect` on the node";

// biome-ignore format: a table
test.each([
  ["heartbeat failure", { kind: "no-heartbeat" }, undefined],
  ['heartbeat failure for node in "unknown" state', { kind: "no-heartbeat" }, undefined],
  ["the machine or its container engine shuts down", { kind: "shutdown" }, undefined],
  ["node has left the swarm", { kind: "left" }, undefined],
  ["was a manager until the swarm was restored from a backup: it must join again", { kind: "restored" }, undefined],
  ["was declared off for good with `skep recover`", { kind: "lost" }, undefined],
  ["the only manager has moved: run `skep reconnect 10.0.0.8:2377` on this node; down if it is not back by 2026-12-27T03:00:00.000Z", { kind: "manager-moved" }, undefined],
  [GONE, { kind: "address-gone", address: "10.0.0.7" }, undefined],
  [`its disk is full; ${GONE}`, { kind: "address-gone", address: "10.0.0.7" }, "disk"],
  ["advertise_addr: 10.0.0.7 is the address of node n1: no node sends there", { kind: "address-taken" }, undefined],
  ["hostname: a is the name of node n1; advertise_addr: 10.0.0.7 is within network front: no node sends there", { kind: "address-taken" }, undefined],
  ["advertise_addr: 10.0.0.7 lies within network front: no node sends there", { kind: "address-taken" }, undefined],
  ["its container engine does not answer", undefined, "engine"],
  ["its agent stopped and did not come back in time", undefined, undefined],
  ["", undefined, undefined],
])("reads the released message %j", (message, reason, sickness) => {
  expect([nodeReasonIn(message), sicknessIn(message)]).toEqual([reason, sickness]);
});

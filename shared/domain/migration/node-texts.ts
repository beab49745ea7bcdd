/** Reads a node's status message. The patterns are frozen copies of what the releases have stored. */

import type { NodeReason, Sickness } from "../nodes/node-reason.ts";

const SICK: ReadonlyMap<string, Sickness> = new Map([
  ["its machine shuts down", "shutdown"],
  ["its container engine does not answer", "engine"],
  ["its container engine cannot start processes", "processes"],
  ["its disk is full", "disk"],
  ["the disk of its container engine fails", "engine-disk"],
  ["the disk of its skepd fails", "skepd-disk"],
]);
const DOWN: ReadonlyMap<string, NodeReason> = new Map([
  ["the machine or its container engine shuts down", { kind: "shutdown" }],
  ["node has left the swarm", { kind: "left" }],
  [
    "was a manager until the swarm was restored from a backup: it must join again",
    { kind: "restored" },
  ],
  ["was declared off for good with `skep recover`", { kind: "lost" }],
]);
/** Ends the message of a node that is down, before the hostname of a node that reaches its machine. */
const STILL_ANSWERS = "; its machine still answers ";
const ADDRESS_GONE = /advertise_addr: (\S+) is gone from the node's devices/;

export function sicknessIn(message: string): Sickness | undefined {
  return message === "" ? undefined : SICK.get(message.split("; ", 1)[0] ?? "");
}

export function witnessIn(message: string): string | undefined {
  return message.split(STILL_ANSWERS)[1];
}

/** Undefined for a message that only people read. */
export function nodeReasonIn(message: string): NodeReason | undefined {
  if (message.startsWith("heartbeat failure")) return { kind: "no-heartbeat" };
  if (message.startsWith("the only manager has moved")) return { kind: "manager-moved" };
  const address = ADDRESS_GONE.exec(message)?.[1];
  if (address !== undefined) return { kind: "address-gone", address };
  return message.includes("advertise_addr: ") ? { kind: "address-taken" } : DOWN.get(message);
}

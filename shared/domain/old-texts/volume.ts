/** Reads what managers and nodes of 0.4.0 say about volumes. */

import type { VolumeReport } from "../api/volume-report.ts";

/** Reads the state in a volume's report. */
export function movingIn(state: string): VolumeReport["Moving"] {
  const [, verb, To] = /^(moving to|restoring on) (.*) \(\w+\)$/.exec(state) ?? [];
  return To === undefined ? undefined : { To, IsRestore: verb === "restoring on" };
}

/** True if a node, or its engine, says that a container keeps it from doing a move's order. */
export function blamesContainer(message: string): boolean {
  return message.includes("container");
}

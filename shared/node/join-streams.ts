/** Connects two byte streams, each of which may stop sending first. */
import type { Duplex } from "node:stream";
import { pipeBytes } from "./direct-streams/pipe-bytes.ts";

/** When one breaks off, the other one is destroyed. */
export function joinStreams(a: Duplex, b: Duplex): void {
  pipeBytes(a, b);
  pipeBytes(b, a);
  endWith(a, b);
  endWith(b, a);
}

function endWith(one: Duplex, other: Duplex): void {
  // Its events are over.
  if (one.destroyed) other.destroy();
  one.once("error", () => other.destroy());
  one.once("close", () => {
    if (!one.readableEnded || !one.writableFinished) other.destroy();
  });
}

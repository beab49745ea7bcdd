/** Opens streams to a transfer's other node. Both nodes call the leader, which pairs them. */
import { Duplex } from "node:stream";
import type { CapabilityNode } from "../../capability/capability.ts";
import type { PeerStream } from "./rsync/ports.ts";

export function openPeerStream(
  { session, streams }: Pick<CapabilityNode, "session" | "streams">,
  transferId: string,
  signal: AbortSignal,
): PeerStream {
  const { leaderAddr } = session;
  if (leaderAddr === undefined) {
    const stream = new Duplex().on("error", () => {}); // The caller reads `errored`.
    return { stream: stream.destroy(new Error("this node has no leader")), paired: () => {} };
  }
  const stream = streams.toTransfer(leaderAddr, transferId, signal);
  // The other node would wait at the new leader.
  const watch = session.onConnected(() => stream.destroy(new Error("the leader has changed")));
  stream.once("close", watch.close);
  return { stream, paired: watch.close };
}

/** Opens streams to a transfer's other node. Both nodes call the leader, which pairs them. */
import { abortWith } from "../../../shared/node/abort-with.ts";
import { messageOf } from "../../../shared/util/errors.ts";
import type { CapabilityNode } from "../../capability/capability.ts";
import type { PeerStream } from "./rsync/ports.ts";
import { BrokenStream } from "./rsync/record-stream-driver.ts";

export async function openPeerStream(
  { session, streams }: Pick<CapabilityNode, "session" | "streams">,
  transferId: string,
  signal: AbortSignal,
): Promise<PeerStream> {
  const { leaderAddr, advertisedLeaderAddr: advertised } = session;
  if (leaderAddr === undefined) throw new BrokenStream("this node has no leader");
  const end = new AbortController();
  // The other node would wait at the new leader.
  const watch = session.onConnected(() => end.abort(new Error("the leader has changed")));
  end.signal.addEventListener("abort", watch.close);
  abortWith(end, [signal]);
  try {
    // The address of a join may be a balancer's, whose next connection goes to another manager.
    // It may also be the only address that this node can reach.
    const isDirect = advertised && advertised !== leaderAddr && (await streams.reaches(advertised));
    const address = isDirect ? advertised : leaderAddr;
    const stream = await streams.toTransfer(address, transferId, end.signal);
    stream.once("close", () => end.abort());
    return { stream, paired: watch.close };
  } catch (error) {
    end.abort();
    throw new BrokenStream(messageOf(error));
  }
}

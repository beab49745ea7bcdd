/** Opens streams to a transfer's other node. Both nodes call the leader, which pairs them. */
import type { Duplex } from "node:stream";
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
  const open = (address: string): Promise<Duplex> =>
    streams.toTransfer(address, transferId, end.signal);
  try {
    const stream = await open(leaderAddr).catch(async (error: unknown) => {
      // The address of a join may be a balancer's, whose next connection goes to a follower. It
      // still comes first, because it may also be the only one that this node can reach.
      if (!advertised || advertised === leaderAddr || end.signal.aborted) throw error;
      if (!(await streams.reaches(advertised))) throw error;
      return open(advertised);
    });
    stream.once("close", () => end.abort());
    return { stream, paired: watch.close };
  } catch (error) {
    end.abort();
    throw new BrokenStream(messageOf(error));
  }
}

/** Runs Raft in the caller's thread, for tests without a build. */
import { HostConsensus } from "../host/host-consensus.ts";
import { startRaft } from "../host/raft-thread.ts";
import type { FromLoop, ToLoop } from "../loop-protocol.ts";
import type { ConsensusOptions, RunningConsensus } from "../options.ts";
import { callJoin } from "../peers/adapters/join-client.ts";

export async function startConsensusInline(options: ConsensusOptions): Promise<RunningConsensus> {
  const { machine, logger, signal: _, ...threadOptions } = options;
  const post = (message: ToLoop): void => void setImmediate(() => raft.handle(message));
  const emit = (message: FromLoop): void => void setImmediate(() => host.receive(message));
  const host = new HostConsensus({ machine, logger, post });
  const raft = startRaft(threadOptions, emit, logger, callJoin);
  await raft.started;
  await host.started;
  return host;
}

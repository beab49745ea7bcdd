/** Configures raft-ts for this project. */
import { RawNode } from "raft-ts";
import type { LoopOptions } from "./loop-context.ts";

const MAX_MESSAGE_BYTES = 512 << 10;
const MAX_INFLIGHT_BYTES = 32 << 20;
/** Back-pressure for entries that the main thread has not applied. */
const MAX_UNAPPLIED_BYTES = 8 << 20;
const MAX_UNCOMMITTED_BYTES = 64 << 20;

export function newNode(options: LoopOptions): RawNode {
  const { rng, logger, storage, identity, timing, snapshot } = options;
  return new RawNode({
    id: identity.raftId,
    electionTick: timing.electionTicks,
    electionSpread: timing.electionSpreadTicks,
    heartbeatTick: timing.heartbeatTicks,
    storage,
    random: () => rng.fraction(),
    applied: snapshot?.index ?? 0,
    asyncStorageWrites: true,
    maxSizePerMsg: options.maxMessageBytes ?? MAX_MESSAGE_BYTES,
    maxInflightBytes: MAX_INFLIGHT_BYTES,
    maxCommittedSizePerReady: MAX_UNAPPLIED_BYTES,
    maxUncommittedEntriesSize: MAX_UNCOMMITTED_BYTES,
    checkQuorum: true,
    preVote: true,
    // A forwarded proposal could be lost silently; the control service finds the leader.
    disableProposalForwarding: true,
    stepDownOnRemoval: true,
    checkLostEntries: true,
    lostEntry: options.lostMark.entry,
    trace: (level, text) => logger[level]({}, text),
  });
}

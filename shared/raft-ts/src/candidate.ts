/** What a candidate does: counts votes, and yields to a leader. */
import { startCampaign } from "./election.ts";
import { ErrProposalDropped } from "./errors.ts";
import { handleAppend, handleHeartbeat, handleSnapshot } from "./follower.ts";
import { type Message, MessageType, NONE } from "./message.ts";
import type { Raft } from "./raft.ts";
import { broadcastAppend } from "./replication.ts";
import type { RoleSteps, Step } from "./role-steps.ts";

export const CANDIDATE: RoleSteps = {
  propose: (raft) => {
    raft.trace?.("info", `${raft.name()} refuses a proposal: it knows no leader`);
    return ErrProposalDropped;
  },
  [MessageType.App]: yieldTo(handleAppend),
  [MessageType.Heartbeat]: yieldTo(handleHeartbeat),
  [MessageType.Snap]: yieldTo(handleSnapshot),
  // Late answers to the other kind of vote don't count.
  [MessageType.VoteResp]: (raft, m) => {
    if (raft.role === "candidate") countVote(raft, m);
  },
  [MessageType.PreVoteResp]: (raft, m) => {
    if (raft.role === "pre-candidate") countVote(raft, m);
  },
  [MessageType.TimeoutNow]: (raft) => {
    raft.trace?.("debug", `${raft.name()} campaigns already`);
  },
};

/** This term has a leader. */
function yieldTo(handle: Step): Step {
  return (raft, m) => {
    raft.becomeFollower(m.term, m.from);
    handle(raft, m);
  };
}

function countVote(raft: Raft, m: Message): void {
  raft.tracker.recordVote(m.from, !m.reject);
  const { granted, rejected, result } = raft.tracker.tally();
  raft.trace?.(
    "info",
    `${raft.name()} got ${m.reject ? "a rejection" : "a vote"} of ${raft.name(m.from)}: ` +
      `${granted} for, ${rejected} against`,
  );
  switch (result) {
    case "won":
      if (raft.role === "pre-candidate") {
        startCampaign(raft, "election");
      } else {
        raft.becomeLeader();
        broadcastAppend(raft);
      }
      return;
    case "lost":
      // A pre-vote's answer has a term that no node is in.
      raft.becomeFollower(raft.term, NONE);
      return;
    case "pending":
      return;
  }
}

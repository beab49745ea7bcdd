/** Elections (paper §5.2; pre-vote: thesis §9.6). */
import { isConfChange } from "./conf-change.ts";
import { fail } from "./errors.ts";
import { jointIds } from "./joint-quorum.ts";
import { missingEntry } from "./lost-entries.ts";
import { type Message, MessageType, NO_BYTES } from "./message.ts";
import type { Raft } from "./raft.ts";

/** "transfer": the leader asked for it, so followers vote although they have a leader. */
export type Campaign = "pre-election" | "election" | "transfer";

const TRANSFER_CONTEXT: Uint8Array = Uint8Array.from("CampaignTransfer", (char) =>
  char.charCodeAt(0),
);

export function isTransfer(vote: Message): boolean {
  const { context } = vote;
  return (
    context.length === TRANSFER_CONTEXT.length &&
    TRANSFER_CONTEXT.every((byte, i) => byte === context[i])
  );
}

export function maybeCampaign(raft: Raft, campaign: Campaign): void {
  const name = raft.name();
  if (raft.role === "leader") {
    raft.trace?.("debug", `${name} does not campaign: it leads already`);
  } else if (missingEntry(raft) !== undefined) {
    raft.trace?.("debug", `${name} does not campaign: its storage has lost entries`);
  } else if (!raft.promotable()) {
    raft.trace?.("warn", `${name} does not campaign: it is no voter, or still writes a snapshot`);
  } else if (hasUnappliedConfChange(raft)) {
    // With old memberships, two leaders could win majorities that do not overlap.
    // This is routine while the log is replayed at a start.
    raft.trace?.("debug", `${name} does not campaign: a membership change is not applied yet`);
  } else {
    raft.trace?.("info", `${name} campaigns to lead the term after ${raft.term}`);
    startCampaign(raft, campaign);
  }
}

/** The caller has checked that the node may campaign. */
export function startCampaign(raft: Raft, campaign: Campaign): void {
  let type: MessageType = MessageType.Vote;
  if (campaign === "pre-election") {
    raft.becomePreCandidate();
    type = MessageType.PreVote;
  } else {
    raft.becomeCandidate();
  }
  const term = type === MessageType.PreVote ? raft.term + 1 : raft.term;
  const last = raft.log.lastId();
  for (const to of jointIds(raft.tracker.members.voters)) {
    if (to === raft.id) {
      // A node's own vote must be durable, too.
      raft.send({ type: voteResponse(type), to, term });
      continue;
    }
    raft.trace?.("info", `${raft.name()} asks ${raft.name(to)} for its vote at term ${term}`);
    const context = campaign === "transfer" ? TRANSFER_CONTEXT : NO_BYTES;
    raft.send({ type, to, term, index: last.index, logTerm: last.term, context });
  }
}

export function voteResponse(type: MessageType): MessageType {
  if (type === MessageType.Vote) return MessageType.VoteResp;
  if (type === MessageType.PreVote) return MessageType.PreVoteResp;
  return fail(`a message of type ${type} asks for no vote`);
}

function hasUnappliedConfChange(raft: Raft): boolean {
  const { log } = raft;
  for (let lo = log.applied + 1; lo <= log.committed;) {
    const page = log.slice(lo, log.committed + 1, log.maxApplyingSize);
    if (typeof page === "string" || page.length === 0) fail(`committed entries from ${lo} missing`);
    if (page.some(isConfChange)) return true;
    lo += page.length;
  }
  return false;
}

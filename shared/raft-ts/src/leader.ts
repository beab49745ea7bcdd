/** What a leader does: appends proposals, tracks its followers, commits. */
import { isConfChange, tryDecodeConfChange } from "./conf-change.ts";
import { ErrProposalDropped, fail, type Refusal } from "./errors.ts";
import { isJoint } from "./joint-quorum.ts";
import { answerConfirmedReads, releaseReadsBeforeCommit, startRead } from "./leader-reads.ts";
import {
  type Entry,
  EntryType,
  type Message,
  MessageType,
  NO_BYTES,
  NONE,
  newEntry,
} from "./message.ts";
import type { Progress } from "./progress.ts";
import type { Raft } from "./raft.ts";
import {
  broadcastAppend,
  broadcastHeartbeat,
  maybeSendAppend,
  sendAppend,
  sendTimeoutNow,
} from "./replication.ts";
import type { RoleSteps, Step } from "./role-steps.ts";

export const LEADER: RoleSteps = {
  propose,
  [MessageType.Beat]: broadcastHeartbeat,
  [MessageType.CheckQuorum]: checkQuorum,
  [MessageType.ReadIndex]: startRead,
  [MessageType.AppResp]: fromMember((raft, progress, m) => {
    progress.recentActive = true;
    if (m.reject) handleRejection(raft, progress, m);
    else handleAck(raft, progress, m);
  }),
  [MessageType.HeartbeatResp]: fromMember(handleHeartbeatResponse),
  [MessageType.SnapStatus]: fromMember(handleSnapshotStatus),
  [MessageType.Unreachable]: fromMember((raft, progress, m) => {
    // Messages in flight are probably lost.
    if (progress.state === "replicate") progress.becomeProbe();
    raft.trace?.("debug", `${raft.name()} could not reach ${raft.name(m.from)}`);
  }),
  [MessageType.TransferLeader]: fromMember(handleTransfer),
};

function fromMember(handle: (raft: Raft, progress: Progress, m: Message) => void): Step {
  return (raft, m) => {
    const progress = raft.tracker.progress.get(m.from);
    if (progress !== undefined) handle(raft, progress, m);
    else
      raft.trace?.(
        "debug",
        `${raft.name()} skips a message of ${raft.name(m.from)}, which is no member`,
      );
  };
}

/** Without a quorum, another leader may exist. */
function checkQuorum(raft: Raft): void {
  if (!raft.tracker.quorumActive()) {
    raft.trace?.("warn", `${raft.name()} steps down: it has not heard from a quorum`);
    raft.becomeFollower(raft.term, NONE);
  }
  for (const [id, progress] of raft.tracker.peers) {
    if (id !== raft.id) progress.recentActive = false;
  }
}

// ---- proposals ----

function propose(raft: Raft, m: Message): Refusal | undefined {
  if (m.entries.length === 0) fail("a proposal without entries");
  // This node was removed, but leads until others take over.
  if (!raft.tracker.progress.has(raft.id)) return ErrProposalDropped;
  if (raft.leadTransferee !== NONE) {
    raft.trace?.("debug", `${raft.name()} refuses a proposal: it hands over its lead`);
    return ErrProposalDropped;
  }
  let entries = m.entries;
  if (entries.some(isConfChange)) {
    const checked = checkConfChanges(raft, entries);
    if (checked === undefined) return ErrProposalDropped;
    entries = checked;
  }
  if (!raft.appendEntries(entries)) return ErrProposalDropped;
  broadcastAppend(raft);
  return undefined;
}

/**
 * Replaces changes that are not allowed now by empty entries, so that the others keep their
 * indexes. Undefined if a change can't be decoded.
 */
function checkConfChanges(raft: Raft, entries: readonly Entry[]): Entry[] | undefined {
  const { log, tracker, config } = raft;
  const checked: Entry[] = [];
  for (const [i, entry] of entries.entries()) {
    if (!isConfChange(entry)) {
      checked.push(entry);
      continue;
    }
    const change = tryDecodeConfChange(entry);
    if (change === undefined) {
      raft.trace?.("error", `${raft.name()} drops a membership change that it cannot read`);
      return undefined;
    }
    const joint = isJoint(tracker.members.voters);
    const leave = change.changes.length === 0;
    let problem: string | undefined;
    if (raft.pendingConfIndex > log.applied) {
      problem = `entry ${raft.pendingConfIndex} may be a change too, and the log is applied up to ${log.applied}`;
    } else if (joint && !leave) {
      problem = "the joint configuration must be left first";
    } else if (!joint && leave) {
      problem = "there is no joint configuration to leave";
    }
    if (problem !== undefined && !config.disableConfChangeValidation) {
      raft.trace?.(
        "info",
        `${raft.name()} replaces a membership change by an empty entry: ${problem}`,
      );
      checked.push(newEntry(EntryType.Normal, NO_BYTES));
    } else {
      raft.pendingConfIndex = log.lastIndex() + i + 1;
      checked.push(entry);
    }
  }
  return checked;
}

// ---- acks ----

function handleRejection(raft: Raft, progress: Progress, m: Message): void {
  raft.trace?.(
    "debug",
    `${raft.name()} learns that ${raft.name(m.from)} refused the entries after ${m.index}, ` +
      `and that their logs may meet at entry ${m.rejectHint} of term ${m.logTerm}`,
  );
  // Our entry there may have a smaller term, so we skip back too: at most one round per term.
  const probe =
    m.logTerm > 0 ? raft.log.findConflictByTerm(m.rejectHint, m.logTerm).index : m.rejectHint;
  if (!progress.maybeDecrease(m.index, probe)) return;
  if (progress.state === "replicate") progress.becomeProbe();
  sendAppend(raft, m.from);
}

function handleAck(raft: Raft, progress: Progress, m: Message): void {
  // For a probe, an ack of a known match counts as progress.
  const advanced =
    progress.maybeUpdate(m.index) || (progress.match === m.index && progress.state === "probe");
  if (!advanced) return;
  switch (progress.state) {
    case "probe":
      progress.becomeReplicate();
      break;
    case "snapshot":
      // The log continues from whatever snapshot the follower has.
      if (progress.match + 1 >= raft.log.firstIndex()) {
        raft.trace?.("debug", `${raft.name()} sends entries to ${raft.name(m.from)} again`);
        progress.becomeProbe();
        progress.becomeReplicate();
      }
      break;
    case "replicate":
      progress.inflights.freeUpTo(m.index);
      break;
  }
  if (raft.maybeCommit()) {
    releaseReadsBeforeCommit(raft);
    broadcastAppend(raft);
  } else if (m.from !== raft.id && progress.canBumpCommit(raft.log.committed)) {
    // It may have missed the commit index.
    sendAppend(raft, m.from);
  }
  if (m.from !== raft.id) while (maybeSendAppend(raft, m.from, false));
  if (m.from === raft.leadTransferee && progress.match === raft.log.lastIndex()) {
    raft.trace?.("info", `${raft.name()} hands its lead to ${raft.name(m.from)}, now up to date`);
    sendTimeoutNow(raft, m.from);
  }
}

function handleHeartbeatResponse(raft: Raft, progress: Progress, m: Message): void {
  progress.recentActive = true;
  progress.paused = false;
  // Even an empty message helps: its rejection shows where to go on.
  if (progress.match < raft.log.lastIndex() || progress.state === "probe") {
    sendAppend(raft, m.from);
  }
  if (raft.config.readOnlyOption !== "safe" || m.context.length === 0) return;
  raft.readOnly.receiveAck(m.from, m.context);
  answerConfirmedReads(raft);
}

function handleSnapshotStatus(raft: Raft, progress: Progress, m: Message): void {
  if (progress.state !== "snapshot") return;
  // After a failure, the probe starts before the snapshot.
  if (m.reject) progress.pendingSnapshot = 0;
  progress.becomeProbe();
  raft.trace?.(
    "debug",
    `${raft.name()} sent a snapshot to ${raft.name(m.from)}: ${m.reject ? "failed" : "succeeded"}`,
  );
  // Waits for the follower's ack, or for the next heartbeat.
  progress.paused = true;
}

// ---- leadership transfer (thesis §3.10) ----

function handleTransfer(raft: Raft, progress: Progress, { from: to }: Message): void {
  const name = raft.name();
  if (progress.learner) {
    raft.trace?.("debug", `${name} does not hand its lead to a learner`);
    return;
  }
  if (raft.leadTransferee !== NONE) {
    if (raft.leadTransferee === to) {
      raft.trace?.("info", `${name} hands its lead to ${raft.name(to)} already`);
      return;
    }
    raft.trace?.("info", `${name} no longer hands its lead to ${raft.name(raft.leadTransferee)}`);
    raft.abortLeaderTransfer();
  }
  if (to === raft.id) {
    raft.trace?.("debug", `${name} leads already`);
    return;
  }
  raft.trace?.("info", `${name} starts to hand its lead to ${raft.name(to)}`);
  // After an election timeout, proposals are accepted again.
  raft.electionElapsed = 0;
  raft.leadTransferee = to;
  if (progress.match === raft.log.lastIndex()) sendTimeoutNow(raft, to);
  else sendAppend(raft, to);
}

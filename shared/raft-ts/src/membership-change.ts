/**
 * Changes a copy of the membership, so that a refused change has no effect (Raft paper §6; thesis
 * §4).
 *
 *     simple:       C ──────────────▶ C'            at most one voter differs
 *     enter-joint:  C ──▶ C' && C                   any changes
 *     leave-joint:        C' && C ──▶ C'            learnersNext become learners
 */
import { type ConfChangeSingle, ConfChangeType } from "./conf-change.ts";
import type { ConfState } from "./message.ts";
import { type FlowLimits, Progress } from "./progress.ts";
import { ascending, type Membership, type ProgressMap, toConfState } from "./tracker.ts";

export interface Group {
  readonly members: Membership;
  readonly progress: ProgressMap;
}

const REASONS = {
  "simple-while-joint": "a simple change must wait until the joint configuration has ended",
  "several-voters": "a change of two or more voters needs a joint configuration",
  "joint-twice": "a second joint configuration must wait until the first has ended",
  "joint-without-voters": "a group needs a voter before it can enter a joint configuration",
  "not-joint": "there is no joint configuration to leave",
  "no-voter-left": "the change would leave the group without a voter",
} as const;

export type ChangeRefusalCode = keyof typeof REASONS | "inconsistent";

export interface ChangeRefusal {
  readonly code: ChangeRefusalCode;
  /** The reason, as a sentence for people. */
  readonly refused: string;
}

export type ChangeResult = Group | ChangeRefusal;

export interface ChangeContext {
  readonly limits: FlowLimits;
  /** New nodes are probed from here: a likely place after a snapshot. */
  readonly lastIndex: number;
}

interface Draft {
  incoming: Set<number>;
  outgoing: Set<number>;
  learners: Set<number>;
  learnersNext: Set<number>;
  autoLeave: boolean;
  progress: Map<number, Progress>;
}

export function simpleChange(
  group: Group,
  context: ChangeContext,
  changes: readonly ConfChangeSingle[],
): ChangeResult {
  return changed(group, (draft) => {
    if (draft.outgoing.size > 0) return refuse("simple-while-joint");
    const problem = applyAll(draft, context, changes);
    if (problem !== undefined) return problem;
    const before = group.members.voters.incoming;
    const different = countMissing(before, draft.incoming) + countMissing(draft.incoming, before);
    return different > 1 ? refuse("several-voters") : undefined;
  });
}

export function enterJoint(
  group: Group,
  context: ChangeContext,
  autoLeave: boolean,
  changes: readonly ConfChangeSingle[],
): ChangeResult {
  return changed(group, (draft) => {
    if (draft.outgoing.size > 0) return refuse("joint-twice");
    if (draft.incoming.size === 0) return refuse("joint-without-voters");
    draft.outgoing = new Set(draft.incoming);
    draft.autoLeave = autoLeave;
    return applyAll(draft, context, changes);
  });
}

export function leaveJoint(group: Group): ChangeResult {
  return changed(group, (draft) => {
    if (draft.outgoing.size === 0) return refuse("not-joint");
    for (const id of draft.learnersNext) {
      draft.learners.add(id);
      const progress = draft.progress.get(id);
      if (progress !== undefined) progress.learner = true;
    }
    draft.learnersNext.clear();
    for (const id of draft.outgoing) {
      if (!draft.incoming.has(id) && !draft.learners.has(id)) draft.progress.delete(id);
    }
    draft.outgoing.clear();
    draft.autoLeave = false;
    return undefined;
  });
}

/** Replays the changes that lead to a snapshot's ConfState, so that it passes the same checks. */
export function restoreGroup(group: Group, context: ChangeContext, state: ConfState): ChangeResult {
  const add = (nodeId: number): ConfChangeSingle => ({ type: ConfChangeType.AddNode, nodeId });
  const addLearner = (nodeId: number): ConfChangeSingle => ({
    type: ConfChangeType.AddLearnerNode,
    nodeId,
  });
  const incoming = [
    ...state.votersOutgoing.map((nodeId) => ({ type: ConfChangeType.RemoveNode, nodeId })),
    ...state.voters.map(add),
    ...state.learners.map(addLearner),
    ...state.learnersNext.map(addLearner),
  ];
  const joint = state.votersOutgoing.length > 0;
  let current: Group = group;
  for (const change of joint ? state.votersOutgoing.map(add) : incoming) {
    const next = simpleChange(current, context, [change]);
    if ("refused" in next) return next;
    current = next;
  }
  const restored = joint ? enterJoint(current, context, state.autoLeave, incoming) : current;
  if ("refused" in restored || describes(state, restored.members)) return restored;
  return inconsistent("no changes lead to it");
}

function refuse(code: keyof typeof REASONS): ChangeRefusal {
  return { code, refused: REASONS[code] };
}

function inconsistent(reason: string): ChangeRefusal {
  return { code: "inconsistent", refused: reason };
}

function describes(state: ConfState, members: Membership): boolean {
  const actual = toConfState(members);
  const same = (a: readonly number[], b: readonly number[]): boolean =>
    a.length === b.length && ascending(a).every((id, i) => id === b[i]);
  return (
    same(state.voters, actual.voters) &&
    same(state.learners, actual.learners) &&
    same(state.votersOutgoing, actual.votersOutgoing) &&
    same(state.learnersNext, actual.learnersNext) &&
    state.autoLeave === actual.autoLeave
  );
}

function countMissing(ids: ReadonlySet<number>, others: ReadonlySet<number>): number {
  let count = 0;
  for (const id of ids) if (!others.has(id)) count++;
  return count;
}

function applyAll(
  draft: Draft,
  context: ChangeContext,
  changes: readonly ConfChangeSingle[],
): ChangeRefusal | undefined {
  for (const { type, nodeId } of changes) {
    // Owners void a committed change by setting its node to 0.
    if (nodeId === 0) continue;
    switch (type) {
      case ConfChangeType.AddNode:
        makeVoter(draft, context, nodeId);
        break;
      case ConfChangeType.AddLearnerNode:
        makeLearner(draft, context, nodeId);
        break;
      case ConfChangeType.RemoveNode:
        remove(draft, nodeId);
        break;
      case ConfChangeType.UpdateNode:
        break;
    }
  }
  return draft.incoming.size === 0 ? refuse("no-voter-left") : undefined;
}

function makeVoter(draft: Draft, context: ChangeContext, id: number): void {
  const progress = draft.progress.get(id) ?? addProgress(draft, context, id);
  progress.learner = false;
  draft.learners.delete(id);
  draft.learnersNext.delete(id);
  draft.incoming.add(id);
}

/** An outgoing voter still has a vote, so it becomes a learner later. */
function makeLearner(draft: Draft, context: ChangeContext, id: number): void {
  const known = draft.progress.get(id);
  if (known?.learner) return;
  if (known !== undefined) remove(draft, id);
  const progress = known ?? addProgress(draft, context, id);
  draft.progress.set(id, progress);
  if (draft.outgoing.has(id)) {
    draft.learnersNext.add(id);
  } else {
    progress.learner = true;
    draft.learners.add(id);
  }
}

/** An outgoing voter keeps its progress until the joint configuration ends. */
function remove(draft: Draft, id: number): void {
  draft.incoming.delete(id);
  draft.learners.delete(id);
  draft.learnersNext.delete(id);
  if (!draft.outgoing.has(id)) draft.progress.delete(id);
}

function addProgress(draft: Draft, context: ChangeContext, id: number): Progress {
  // Otherwise the leader might step down before the node can answer.
  const progress = new Progress(Math.max(context.lastIndex, 1), context.limits, false, true);
  draft.progress.set(id, progress);
  return progress;
}

/** @param change returns why it is refused */
function changed(group: Group, change: (draft: Draft) => ChangeRefusal | undefined): ChangeResult {
  const { members } = group;
  const draft: Draft = {
    incoming: new Set(members.voters.incoming),
    outgoing: new Set(members.voters.outgoing),
    learners: new Set(members.learners),
    learnersNext: new Set(members.learnersNext),
    autoLeave: members.autoLeave,
    progress: new Map([...group.progress].map(([id, progress]) => [id, progress.clone()])),
  };
  const refusal = findViolation(draft) ?? change(draft) ?? findViolation(draft);
  if (refusal !== undefined) return refusal;
  const { incoming, outgoing, learners, learnersNext, autoLeave, progress } = draft;
  return {
    members: { voters: { incoming, outgoing }, learners, learnersNext, autoLeave },
    progress,
  };
}

/** Checks the invariant of `Membership`, and that each member has a matching progress. */
function findViolation(draft: Draft): ChangeRefusal | undefined {
  const { incoming, outgoing, learners, learnersNext, progress } = draft;
  for (const ids of [incoming, outgoing, learners, learnersNext]) {
    for (const id of ids) if (!progress.has(id)) return inconsistent(`member ${id} is not tracked`);
  }
  for (const id of learnersNext) {
    if (!outgoing.has(id)) return inconsistent(`future learner ${id} is no outgoing voter`);
    if (progress.get(id)?.learner) return inconsistent(`future learner ${id} has lost its vote`);
  }
  for (const id of learners) {
    if (outgoing.has(id)) return inconsistent(`learner ${id} is also an outgoing voter`);
    if (incoming.has(id)) return inconsistent(`learner ${id} is also a voter`);
    if (!progress.get(id)?.learner) return inconsistent(`learner ${id} is tracked as a voter`);
  }
  if (outgoing.size === 0) {
    if (learnersNext.size > 0) return inconsistent("future learners need a joint configuration");
    if (draft.autoLeave) return inconsistent("autoLeave needs a joint configuration");
  }
  return undefined;
}

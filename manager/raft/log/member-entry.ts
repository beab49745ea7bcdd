/** Converts membership changes to log entries and back. */
import {
  type ConfChange,
  ConfChangeType,
  type Entry,
  encodeConfChange,
  tryDecodeConfChange,
} from "raft-ts";
import { skep } from "../../../proto/messages.ts";
import { type MemberChange, type MemberList, parseMember, refuseChange } from "../membership.ts";

const KINDS: Readonly<Record<ConfChangeType, MemberChange["kind"]>> = {
  [ConfChangeType.AddNode]: "add-voter",
  [ConfChangeType.RemoveNode]: "remove",
  [ConfChangeType.UpdateNode]: "update",
  [ConfChangeType.AddLearnerNode]: "add-learner",
};

const TYPES: Readonly<Record<MemberChange["kind"], ConfChangeType>> = {
  "add-voter": ConfChangeType.AddNode,
  remove: ConfChangeType.RemoveNode,
  update: ConfChangeType.UpdateNode,
  "add-learner": ConfChangeType.AddLearnerNode,
};

/** raft-ts expects a call for every conf-change entry, even a refused one. */
export const VOID_CHANGE: ConfChange = { type: ConfChangeType.UpdateNode, nodeId: 0 };

export function toConfChange(change: MemberChange): ConfChange {
  const type = TYPES[change.kind];
  if (change.kind === "remove") return { type, nodeId: change.raftId };
  const context = skep.v1.RaftMember.encode(change.member).finish();
  return { type, nodeId: change.member.raftId, context };
}

export function changeEntry(change: MemberChange, term: number, index: number): Entry {
  return { ...encodeConfChange(toConfChange(change)), term, index };
}

/** Undefined if the entry does not change exactly one member. */
export function decodeChange(entry: Entry): MemberChange | undefined {
  const { changes = [], context } = tryDecodeConfChange(entry) ?? {};
  const [only, ...others] = changes;
  if (only === undefined || others.length > 0) return undefined;
  const { type, nodeId: raftId } = only;
  const kind = KINDS[type];
  if (kind === "remove") return { kind, raftId };
  const member = parseMember({ ...decodeContext(context), raftId });
  return member && { kind, member };
}

function decodeContext(context: Uint8Array | undefined): object {
  try {
    return skep.v1.RaftMember.decode(context ?? new Uint8Array(0));
  } catch {
    return {}; // parseMember refuses this
  }
}

export type DecidedChange =
  | { readonly change: MemberChange }
  /** Why the entry changes nothing. */
  | { readonly refused: string };

/**
 * Depends on the log alone, so that all managers skip the same entries. An error here would end
 * every manager, again and again.
 */
export function decideChange(membership: MemberList, entry: Entry): DecidedChange {
  const change = decodeChange(entry);
  if (change === undefined) return { refused: "it is not a membership change" };
  const refused = refuseChange(membership, change);
  return refused === undefined ? { change } : { refused };
}

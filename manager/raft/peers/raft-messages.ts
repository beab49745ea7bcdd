/**
 * Converts raft-ts's messages to the wire and back. It checks every field, since an impossible
 * message would end the process.
 */
import {
  type ConfState,
  EMPTY_CONF_STATE,
  type Entry,
  EntryType,
  type Message,
  MessageType,
  newMessage,
  type Snapshot,
} from "raft-ts";
import type { skep } from "../../../proto/messages.ts";
import { ClusterError } from "../../../shared/util/errors.ts";

type WireMessage = skep.v1.RaftMessage.$Properties;
type WireEntry = skep.v1.RaftEntry.$Properties;

const NO_BYTES = new Uint8Array(0);
const NO_ENTRIES: readonly Entry[] = [];
const ENTRY_TYPES: readonly EntryType[] = Object.values(EntryType);
const MESSAGE_TYPES: ReadonlySet<number> = new Set(Object.values(MessageType));
/** Other types are local, or forward proposals. */
const FROM_PEERS: ReadonlySet<number> = new Set([
  MessageType.App,
  MessageType.AppResp,
  MessageType.Vote,
  MessageType.VoteResp,
  MessageType.Snap,
  MessageType.Heartbeat,
  MessageType.HeartbeatResp,
  MessageType.TimeoutNow,
  MessageType.ReadIndex,
  MessageType.ReadIndexResp,
  MessageType.PreVote,
  MessageType.PreVoteResp,
]);
/** A context is a number, or marks a transfer of leadership. */
const MAX_CONTEXT_BYTES = 64;
/** Snapshots carry the members as JSON. */
const MAX_SNAPSHOT_DATA_BYTES = 1 << 20;
const MAX_MEMBERS = 100;

/** Protobuf leaves out undefined fields. */
export function toWire(message: Message): WireMessage {
  const wire: WireMessage = {
    type: message.type,
    to: message.to,
    from: message.from,
    term: message.term,
    commit: message.commit,
  };
  if (message.logTerm !== 0) wire.logTerm = message.logTerm;
  if (message.index !== 0) wire.index = message.index;
  if (message.entries.length > 0) wire.entries = message.entries.map(toWireEntry);
  if (message.snapshot !== undefined) wire.snapshot = toWireSnapshot(message.snapshot);
  if (message.reject) wire.reject = true;
  if (message.rejectHint !== 0) wire.rejectHint = message.rejectHint;
  if (message.context.length > 0) wire.context = message.context;
  return wire;
}

function toWireEntry(entry: Entry): WireEntry {
  return { term: entry.term, index: entry.index, type: entry.type, data: entry.data };
}

function toWireSnapshot(snapshot: Snapshot): skep.v1.RaftSnapshot.$Properties {
  const { index, term, confState } = snapshot.meta;
  const { voters, learners } = confState;
  return {
    meta: { index, term, confState: { voters: [...voters], learners: [...learners] } },
    data: snapshot.data,
  };
}

/**
 * Returns undefined for types that only later versions know. Throws INVALID_ARGUMENT for invalid
 * messages.
 */
export function parseMessage(wire: WireMessage): Message | undefined {
  const type = wire.type ?? 0;
  if (!isMessageType(type)) return undefined;
  if (!FROM_PEERS.has(type)) throw invalid("type", type, "a type that managers send to each other");
  const term = natural("term", wire.term);
  if (term === 0 && type !== MessageType.ReadIndex) throw invalid("term", 0, "at least 1");
  const index = natural("index", wire.index);
  const logTerm = natural("log_term", wire.logTerm);
  return newMessage({
    type,
    to: natural("to", wire.to),
    from: natural("from", wire.from),
    term,
    logTerm,
    index,
    entries: parseEntries(type, wire.entries ?? [], { index, logTerm, term }),
    commit: natural("commit", wire.commit),
    ...(type === MessageType.Snap ? { snapshot: parseSnapshot(wire.snapshot, term) } : {}),
    reject: wire.reject ?? false,
    rejectHint: natural("reject_hint", wire.rejectHint),
    context: parseBytes("context", wire.context, MAX_CONTEXT_BYTES),
  });
}

function isMessageType(type: number): type is MessageType {
  return MESSAGE_TYPES.has(type);
}

function parseEntries(
  type: MessageType,
  entries: readonly WireEntry[],
  after: { readonly index: number; readonly logTerm: number; readonly term: number },
): readonly Entry[] {
  if (type === MessageType.App) return parseLog(entries, after);
  if (type === MessageType.ReadIndex || type === MessageType.ReadIndexResp) {
    const [read, ...others] = entries;
    if (read === undefined || others.length > 0) throw invalid("entries", entries.length, "1");
    const data = parseBytes("data", read.data, MAX_CONTEXT_BYTES);
    return [{ term: 0, index: 0, type: EntryType.Normal, data }];
  }
  if (entries.length > 0)
    throw invalid("entries", entries.length, `0 in a message of type ${type}`);
  return NO_ENTRIES;
}

/** Indexes have no gaps, and terms never fall. */
function parseLog(
  entries: readonly WireEntry[],
  {
    index,
    logTerm,
    term,
  }: { readonly index: number; readonly logTerm: number; readonly term: number },
): readonly Entry[] {
  let least = Math.max(1, logTerm);
  return entries.map((wire, i) => {
    const entry: Entry = {
      term: natural("entry.term", wire.term),
      index: natural("entry.index", wire.index),
      type: ENTRY_TYPES.find((known) => known === (wire.type ?? 0)) ?? refuseType(wire),
      data: wire.data ?? NO_BYTES,
    };
    const expected = index + 1 + i;
    if (entry.index !== expected) throw invalid("entry.index", entry.index, String(expected));
    if (entry.term < least || entry.term > term) {
      throw invalid("entry.term", entry.term, `${least} to ${term}`);
    }
    least = entry.term;
    return entry;
  });
}

function refuseType({ type }: WireEntry): never {
  throw invalid("entry.type", type ?? 0, ENTRY_TYPES.join(", "));
}

function parseSnapshot(
  wire: skep.v1.RaftSnapshot.$Properties | null | undefined,
  messageTerm: number,
): Snapshot {
  const { meta, data } = wire ?? {};
  const index = natural("snapshot.index", meta?.index);
  const term = natural("snapshot.term", meta?.term);
  if (index === 0) throw invalid("snapshot.index", index, "at least 1");
  if (term === 0 || term > messageTerm) throw invalid("snapshot.term", term, `1 to ${messageTerm}`);
  return {
    meta: { index, term, confState: parseConfState(meta?.confState) },
    data: parseBytes("snapshot.data", data, MAX_SNAPSHOT_DATA_BYTES),
  };
}

/** Members change one at a time, so no configuration is joint. */
function parseConfState(wire: skep.v1.RaftConfState.$Properties | null | undefined): ConfState {
  const ids = (field: string, list: readonly number[] = []): readonly number[] => {
    if (list.length > MAX_MEMBERS) throw invalid(field, list.length, `at most ${MAX_MEMBERS}`);
    return list.map((id) => natural(field, id));
  };
  const voters = ids("voters", wire?.voters ?? []);
  const learners = ids("learners", wire?.learners ?? []);
  const all = new Set([...voters, ...learners]);
  if (voters.length === 0 || all.has(0) || all.size < voters.length + learners.length) {
    throw invalid("conf_state", JSON.stringify({ voters, learners }), "different members, a voter");
  }
  return { ...EMPTY_CONF_STATE, voters, learners };
}

function parseBytes(field: string, bytes: Uint8Array | null | undefined, most: number): Uint8Array {
  if (bytes === null || bytes === undefined) return NO_BYTES;
  if (bytes.length > most) throw invalid(field, `${bytes.length} bytes`, `at most ${most}`);
  return bytes;
}

function natural(field: string, value: number | null | undefined): number {
  const number = value ?? 0;
  if (!Number.isSafeInteger(number) || number < 0) {
    throw invalid(field, number, "an integer from 0 to 2^53 - 1");
  }
  return number;
}

function invalid(field: string, value: number | string, expected: string): ClusterError {
  return new ClusterError("INVALID_ARGUMENT", `${field} is ${value}, expected ${expected}`);
}

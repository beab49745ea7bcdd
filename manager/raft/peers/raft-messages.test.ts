import { type MessageFields, MessageType, newMessage } from "raft-ts";
import { describe, expect, test } from "vitest";
import { skep } from "../../../proto/messages.ts";
import { parseMessage, toWire } from "./raft-messages.ts";

const data = Uint8Array.of(1, 2);
const entry = (term: number, index: number, type: 0 | 1 | 2 = 0) => ({ term, index, type, data });
const meta = {
  ...{ index: 7, term: 3 },
  confState: {
    ...{ voters: [1, 2], learners: [3] },
    votersOutgoing: [],
    learnersNext: [],
    autoLeave: false,
  },
};
const overTheWire = (fields: MessageFields) =>
  skep.v1.RaftMessage.decode(skep.v1.RaftMessage.encode(toWire(newMessage(fields))).finish());

describe("a message survives a round trip", () => {
  const ends = { to: 1, from: 2, term: 4 };
  const { App, AppResp, Vote, Snap, HeartbeatResp, ReadIndex } = MessageType;
  test.each<MessageFields>([
    { ...ends, type: App, index: 5, logTerm: 2, entries: [entry(2, 6), entry(4, 7, 1)], commit: 5 },
    { ...ends, type: AppResp, index: 5, reject: true, rejectHint: 3, logTerm: 1 },
    { ...ends, type: Vote, index: 5, logTerm: 2, context: data },
    { ...ends, type: Snap, snapshot: { meta, data } },
    { ...ends, type: HeartbeatResp, context: data },
    { ...ends, term: 0, type: ReadIndex, entries: [entry(0, 0)] },
  ])("$type", (fields) => {
    expect(structuredClone(parseMessage(overTheWire(fields)))).toEqual(newMessage(fields));
  });
});

describe("an invalid message", () => {
  const { App, Snap, Prop, Vote, ReadIndex, Heartbeat } = MessageType;
  const append = { type: App, term: 4, index: 5, logTerm: 2 };
  const snapshot = { type: Snap, term: 3 };
  type Wire = skep.v1.RaftMessage.$Properties;
  const rows: [Wire, string][] = [
    [{ type: Prop, entries: [{}] }, "type is 2, expected a type that managers send"],
    [{ type: MessageType.StorageAppend }, "type is 19, expected a type that managers send"],
    [{ type: Vote }, "term is 0, expected at least 1"],
    [{ type: Vote, term: 2 ** 53 }, "term is 9007199254740992, expected an integer"],
    [{ ...append, commit: -1 }, "commit is -1, expected an integer"],
    [{ ...append, entries: [entry(4, 7)] }, "entry.index is 7, expected 6"],
    [{ ...append, entries: [entry(4, 6), entry(3, 7)] }, "entry.term is 3, expected 4 to 4"],
    [{ ...append, entries: [entry(5, 6)] }, "entry.term is 5, expected 2 to 4"],
    [
      { ...append, entries: [{ ...entry(4, 6), type: 7 as never }] },
      "entry.type is 7, expected 0, 1, 2",
    ],
    [{ type: Vote, term: 1, entries: [{}] }, "entries is 1, expected 0"],
    [{ type: ReadIndex }, "entries is 0, expected 1"],
    [
      { type: Heartbeat, term: 1, context: new Uint8Array(65) },
      "context is 65 bytes, expected at most 64",
    ],
    [snapshot, "snapshot.index is 0, expected at least 1"],
    [
      { ...snapshot, snapshot: { meta: { index: 1, term: 4 } } },
      "snapshot.term is 4, expected 1 to 3",
    ],
    [{ ...snapshot, snapshot: { meta: { index: 1, term: 1 } } }, "conf_state is"],
    [
      { ...snapshot, snapshot: { meta: { index: 1, term: 1, confState: { voters: [1, 1] } } } },
      "expected different members",
    ],
  ];
  test.each(rows)("is refused with field, value and expectation: %j", (wire, reason) => {
    expect(() => parseMessage(wire)).toThrow(reason);
  });

  test("is ignored if its type is from a later version", () => {
    expect(parseMessage({ type: 99 })).toBeUndefined();
  });
});

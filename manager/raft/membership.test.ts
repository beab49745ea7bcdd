import { encodeConfChange } from "raft-ts";
import { describe, expect, test } from "vitest";
import { changeEntry, decideChange } from "./log/member-entry.ts";
import {
  decodeMembership,
  type MemberChange,
  type MemberList,
  NO_MEMBERS,
  raftAddress,
} from "./membership.ts";

const address = { raftId: 1, nodeId: "a", addr: "10.0.0.1:2377", raftPort: 7946 };
const other = { ...address, raftId: 2, nodeId: "b" };
const GROUP: MemberList = {
  members: [{ ...address, learner: false }],
  removed: [{ raftId: 9, nodeId: "z" }],
};

describe("a conf-change entry is applied or refused", () => {
  const rows: [string, MemberChange, string | undefined][] = [
    ["adds a member", { kind: "add-learner", member: other }, undefined],
    ["moves a member", { kind: "update", member: { ...address, addr: "h:1" } }, undefined],
    ["removes the last voter", { kind: "remove", raftId: 1 }, "no voter"],
    ["makes a learner of it", { kind: "add-learner", member: address }, "no voter"],
    [
      "gives its raft id away",
      { kind: "add-voter", member: { ...other, raftId: 1 } },
      "belongs to node a",
    ],
    ["brings a removed id back", { kind: "add-voter", member: { ...other, raftId: 9 } }, "removed"],
  ];
  test.each(rows)("%s", (_what, change, refused) => {
    const decided = decideChange(GROUP, changeEntry(change, 1, 5));
    if (refused === undefined) expect(decided).toEqual({ change });
    else expect(decided).toMatchObject({ refused: expect.stringContaining(refused) });
  });

  test.each([
    ["garbage", { type: 1 as const, data: Uint8Array.of(0xde, 0xad, 0xbe, 0xef, 0, 1) }],
    ["a member without a node", encodeConfChange({ type: 0, nodeId: 5 })],
    [
      "two changes",
      encodeConfChange({
        changes: [
          { type: 1, nodeId: 1 },
          { type: 1, nodeId: 2 },
        ],
      }),
    ],
    ["leaving a joint configuration", encodeConfChange({ changes: [] })],
  ])("refuses %s", (_what, { type, data }) => {
    const decided = decideChange(GROUP, { type, data, term: 1, index: 5 });
    expect(decided).toEqual({ refused: "it is not a membership change" });
  });
});

describe("the members in a snapshot", () => {
  const encode = (value: unknown): Uint8Array => new TextEncoder().encode(JSON.stringify(value));

  test("can be read in the format of version 0.1.0", () => {
    const { raftPort: _, ...old } = address;
    const members = [{ ...old, learner: true }];
    const read = decodeMembership(encode({ members, removed: [9] }));
    expect(read).toEqual({
      members: [{ ...old, raftPort: 0, learner: true }],
      removed: [{ raftId: 9, nodeId: "" }],
    });
    expect(raftAddress({ addr: "[::1]:2377", raftPort: 0 }, 7946)).toBe("[::1]:7946");
  });

  test.each([
    ["no JSON", new Uint8Array([1])],
    ["null", encode(null)],
    ["a list", encode([])],
    ["no removed ones", encode({ members: [] })],
    ["a member twice", encode({ members: [address, address], removed: [] })],
    ["a raft id below 1", encode({ members: [{ ...address, raftId: -1 }], removed: [] })],
    [
      "an address with a line break",
      encode({ members: [{ ...address, addr: "a\n:1" }], removed: [] }),
    ],
    ["a port above 65535", encode({ members: [{ ...address, raftPort: 65_536 }], removed: [] })],
    [
      "too many",
      encode({
        members: Array.from({ length: 101 }, (_, i) => ({ ...address, raftId: i + 1 })),
        removed: [],
      }),
    ],
  ])("are refused: %s", (_what, bytes) => {
    expect(decodeMembership(bytes)).toBeUndefined();
  });

  test("are an empty list if the snapshot has no bytes for them", () => {
    expect(decodeMembership(new Uint8Array(0))).toBe(NO_MEMBERS);
  });
});

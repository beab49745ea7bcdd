import { beforeEach, describe, expect, test } from "vitest";
import type { Member, MemberAddress, MemberList } from "../membership.ts";
import { PeerAdmission } from "./peer-admission.ts";

const SELF = 1;
const member = (raftId: number, nodeId: string): Member => ({
  ...{ raftId, nodeId, addr: "10.0.0.1:2377", raftPort: 7946, learner: false },
});
const group = (members: readonly Member[], gone: readonly Member[] = []): MemberList => ({
  members,
  removed: gone.map(({ raftId, nodeId }) => ({ raftId, nodeId })),
});
const [self, a, b, fresh] = [member(SELF, "self"), member(2, "a"), member(3, "b"), member(4, "c")];

let admission: PeerAdmission;
beforeEach(() => {
  admission = new PeerAdmission({ selfId: SELF, index: 10, known: group([self, a, b]), told: [] });
});

const says = (nodeId: string, raftId: number): string =>
  admission.refuse(nodeId, raftId)?.message ?? "let in";

describe("admission by node and Raft id", () => {
  test.each([
    ["A: a member under its own raft id", "a", 2, "let in"],
    ["B: a member under another's", "a", 3, "raft id 3 belongs to node b, not to node a"],
    ["C: a member that has joined again, which this log does not say yet", "a", 77, "let in"],
    ["D: a node that is no member", "c", 4, "node c is not a known raft member"],
    [
      "E: a node that is no member, under a member's raft id",
      "c",
      2,
      "raft id 2 belongs to node a",
    ],
  ])("%s", (_row, nodeId, raftId, outcome) => {
    expect(says(nodeId, raftId)).toContain(outcome);
  });

  test("F: a removed member is refused until it joins again", () => {
    admission.applied(11, group([self, b], [a]));
    for (const raftId of [2, 3, 77]) expect(says("a", raftId)).not.toBe("let in");
    expect(admission.refuseNode("a")?.message).toContain("was removed from the cluster");
    admission.applied(12, group([self, member(5, "a"), b], [a]));
    expect([says("a", 5), says("a", 2)]).toEqual([
      "let in",
      "this raft member was removed from the cluster",
    ]);
  });
});

describe("a new member that is not in the local log yet", () => {
  const introductions: [string, (member: MemberAddress) => void][] = [
    ["a member names it", (one) => admission.named("a", [one])],
    ["an entry adds it that is not committed", (one) => admission.appended(one)],
  ];
  test.each(introductions)("is let in when %s", (_how, introduce) => {
    introduce(fresh);
    expect([says("c", 4), says("b", 4)]).toEqual([
      "let in",
      "raft id 4 belongs to node c, not to node b",
    ]);
    admission.applied(11, group([self, a, b], [fresh]));
    expect(says("c", 4)).toContain("was removed");
  });

  test("may introduce other members until its own removal", () => {
    admission.named("a", [fresh]);
    admission.named("c", [member(6, "d")]);
    expect(says("d", 6)).toBe("let in");
    admission.applied(11, group([self, a, b], [fresh]));
    expect(says("d", 6)).toContain("not a known raft member");
  });
});

test("a joiner uses the leader's member list until the log names members", () => {
  const known = group([]);
  admission = new PeerAdmission({ selfId: SELF, index: 0, known, told: [a] });
  expect(says("a", 2)).toBe("let in");
  admission.applied(5, group([self, b]));
  expect(says("a", 2)).toContain("not a known raft member");
});

test("replaying old entries after a restart readmits no removed member", () => {
  admission = new PeerAdmission({
    ...{ selfId: SELF, index: 10, known: group([self, b], [a]), told: [] },
  });
  admission.applied(3, group([self, a, b]));
  expect(says("a", 2)).toContain("was removed");
});

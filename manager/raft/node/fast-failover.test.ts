import {
  EMPTY_CONF_STATE,
  MemoryStorage,
  type Message,
  MessageType,
  newMessage,
  RawNode,
  type Role,
} from "raft-ts";
import { beforeEach, describe, expect, test } from "vitest";
import type { Rng } from "../../../shared/util/rng.ts";
import { VirtualClock } from "../testing/virtual-clock.ts";
import { ElectionBackoff } from "./election-backoff.ts";
import { FastFailover } from "./fast-failover.ts";

const [SELF, OTHER, LEADER] = [1, 2, 3];
const TERM = 5;
const HALF: Rng = { next: () => 1 << 31, below: (bound) => bound >>> 1, fraction: () => 0.5 };

describe("fast failover", () => {
  let clock: VirtualClock;
  let node: RawNode;
  let early: FastFailover;
  let asked: Message[];

  beforeEach(() => {
    clock = new VirtualClock();
    asked = [];
    const storage = new MemoryStorage();
    const confState = { ...EMPTY_CONF_STATE, voters: [SELF, OTHER, LEADER] };
    storage.applySnapshot({ meta: { index: 1, term: 1, confState }, data: new Uint8Array(0) });
    node = new RawNode({
      ...{ id: SELF, electionTick: 10, heartbeatTick: 2, preVote: true, checkQuorum: true },
      storage,
      random: () => 0,
    });
    early = new FastFailover({ backoff: new ElectionBackoff(), node, clock, rng: HALF, act });
    from(LEADER, { type: MessageType.Heartbeat, term: TERM });
  });

  function act(run: () => void): void {
    const before = role();
    run();
    while (node.hasReady()) {
      const ready = node.ready();
      asked.push(...ready.messages.filter(({ type }) => VOTES.has(type)));
      node.advance(ready);
    }
    if (role() === before) return;
    if (role() === "candidate" || role() === "pre-candidate") early.onStanding();
  }

  function from(sender: number, fields: Partial<Message>): void {
    act(() =>
      node.step(newMessage({ type: MessageType.Heartbeat, to: SELF, from: sender, ...fields })),
    );
  }

  function role(): Role {
    return node.basicStatus().role;
  }

  test("campaigns a limited number of times after the leader's process ends", async () => {
    early.onGone(OTHER);
    await clock.run(1_000);
    expect(role()).toBe("follower");
    early.onGone(LEADER);
    expect(role()).toBe("follower");
    await clock.run(60);
    expect(role()).toBe("pre-candidate");
    await clock.run(1_000);
    const count = asked.length;
    expect(count).toBeGreaterThan(2);
    await clock.run(10_000);
    expect(asked.length).toBe(count);
  });

  test("does not campaign after hearing from a new leader", async () => {
    early.onGone(LEADER);
    from(OTHER, { type: MessageType.Heartbeat, term: TERM + 1 });
    await clock.run(1_000);
    expect(asked).toEqual([]);
  });

  test("gives a candidate that got this node's vote a short time to win", async () => {
    early.onGone(LEADER);
    await clock.run(40);
    from(OTHER, { type: MessageType.Vote, term: TERM + 1, index: 9, logTerm: TERM });
    await clock.run(30);
    expect(role()).toBe("follower");
    await clock.run(60);
    expect(role()).toBe("pre-candidate");
  });

  test("a candidate without a majority asks for votes again after a pause", async () => {
    early.onGone(LEADER);
    await clock.run(65);
    from(OTHER, { type: MessageType.PreVoteResp, term: TERM + 1 });
    expect(role()).toBe("candidate");
    await clock.run(100);
    expect(role()).toBe("candidate");
    await clock.run(200);
    expect(role()).toBe("pre-candidate");
  });
});

const VOTES: ReadonlySet<MessageType> = new Set([MessageType.Vote, MessageType.PreVote]);

import { expect, test } from "vitest";
import { HandClock } from "../../test/lib/hand-clock.ts";
import { WatchedConsensus } from "../raft/host/watched-consensus.ts";
import { redirectToNextLeader } from "./redirect-loop.ts";

/** Its term has just ended, and its status does not say so yet. */
class OldLeader extends WatchedConsensus {
  #leader = "old";
  #term = 1;

  status() {
    const members = ["old", "new", "other"].map((name) => ({
      nodeId: name,
      addr: `${name}:2377`,
      leader: name === this.#leader,
    }));
    return { term: this.#term, members, leader: members.find(({ leader }) => leader) };
  }

  learn(leader, term = 2) {
    this.#term = term;
    this.#leader = leader;
    this.announceStatus();
  }
}

function endTerm() {
  const [consensus, clock, sent] = [new OldLeader(), new HandClock(), []];
  const session = {
    redirect: ({ leader, managers }) => sent.push([leader?.addr, managers.length]),
  };
  redirectToNextLeader({ consensus, clock }, [session, session]);
  return { consensus, clock, sent };
}

test("sends each agent to the next leader as soon as it is known, and once", async () => {
  const { consensus, clock, sent } = endTerm();
  consensus.learn("");
  await clock.advance(100);
  expect(sent).toEqual([]);
  consensus.learn("new");
  expect(sent).toEqual(Array(2).fill(["new:2377", 3]));
  consensus.learn("other");
  await clock.advance(1_000);
  expect(sent).toHaveLength(2);
});

test("lets the agents search at once when this manager has lost its quorum", () => {
  const { consensus, sent } = endTerm();
  consensus.learn("", 1);
  expect(sent).toEqual(Array(2).fill([undefined, 3]));
});

test("lets the agents search when an election gives no leader soon", async () => {
  const { consensus, clock, sent } = endTerm();
  consensus.learn("");
  await clock.advance(500);
  expect(sent).toEqual(Array(2).fill([undefined, 3]));
  consensus.learn("new");
  expect(sent).toHaveLength(2);
});

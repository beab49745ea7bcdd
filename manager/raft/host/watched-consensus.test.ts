import { expect, test } from "vitest";
import { WatchedConsensus } from "./watched-consensus.ts";

class Reporter extends WatchedConsensus {
  term = 1;
  status = () => ({ term: this.term });

  report(term, times) {
    this.term = term;
    for (let i = 0; i < times; i++) this.announceStatus();
  }
}

test("a listener gets each new status at once, and every tenth repeat unless it asks for all", () => {
  const consensus = new Reporter();
  const [news, all] = [[], []];
  consensus.onStatus(({ term }) => news.push(term));
  consensus.onStatus(({ term }) => all.push(term), "each-report");
  consensus.report(1, 3);
  consensus.report(2, 10);
  expect(news).toEqual([1, 2]);
  consensus.report(2, 1);
  expect([news, all.length]).toEqual([[1, 2, 2], 14]);
});

import { PassThrough } from "node:stream";
import { expect, onTestFinished, test } from "vitest";
import { silentLogger } from "../../../../shared/util/logger.ts";
import { HandClock } from "../../../../test/lib/hand-clock.ts";
import { admitsSomeVisitors, closedPorts, picksVisitors } from "../firewall.ts";
import { Entrance } from "./entrance-loop.ts";

const LIMIT = "tcp dport 443 limit rate over 1/minute drop";
const CLOSE = "tcp dport 443 drop";
const ban = (count) => `ip saddr 203.0.113.9 counter packets ${count} bytes 0 drop`;

/** After a busy minute, the rules change, and so many SYNs a second get no answer. */
test.each([
  ["a closed port", () => [CLOSE], 0, /has closed port/],
  ["a port for a CDN alone", () => ["ip saddr @cdn accept", CLOSE], 0, "notice"],
  ["such a port that many miss", () => ["ip saddr @cdn accept", CLOSE], 2, /most attempts/],
  ["a limit beside an idle ban", () => [ban(7), LIMIT], 2, /most attempts/],
  ["a banned sender that keeps trying", (second) => [ban(second)], 2, "nothing"],
  ["a ban without a counter", () => ["ip saddr @banned drop"], 2, "nothing"],
])("judges %s", async (_, rulesAt, lost, expected) => {
  const clock = new HandClock();
  const life = new AbortController();
  onTestFinished(() => life.abort());
  const [traffic, totals] = [{ started: 0 }, { asked: 0, answered: 0 }];
  let [rules, earlier] = [[], ""];
  const listing = () =>
    `table ip filter {\n\tchain INPUT {\n\t\ttype filter hook input priority filter; policy accept;\n${rules.map((rule) => `\t\t${rule}\n`).join("")}\t}\n}\n`;
  const firewall = {
    closedPorts: async () => closedPorts(listing(), [443]),
    get admitsSomeVisitors() {
      return admitsSomeVisitors(listing(), 443);
    },
    async picksVisitors() {
      const picks = picksVisitors(listing(), 443, earlier);
      earlier = listing();
      return picks;
    },
    handshakes: async () => ({ ...totals }),
  };
  const entrance = new Entrance({
    port: 443,
    clock,
    signal: life.signal,
    logger: silentLogger,
    dial: async () => new PassThrough(),
    traffic,
    firewall,
    firewallMemory: { wasOpen: true, saveWasOpen() {} },
    onRound() {},
  });
  const instance = { summary: { openPorts: [443] } };
  for (let second = 0; second < 100; second++) {
    if (second >= 60) rules = rulesAt(second);
    if (second < 60) totals.answered = ++traffic.started;
    totals.asked += second < 60 ? 1 : lost;
    entrance.follow(instance);
    await clock.advance(1_000);
  }
  expect(entrance.trouble?.problem ?? (entrance.mayBeClosed ? "notice" : "nothing")).toMatch(
    expected,
  );
});

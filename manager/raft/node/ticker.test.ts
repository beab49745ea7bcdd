import { expect, test } from "vitest";
import { HandClock } from "../../../test/lib/hand-clock.ts";
import { DEFAULT_TIMING } from "../options.ts";
import { LoopCounters } from "./loop-counters.ts";
import { type Pace, Ticker } from "./ticker.ts";

function started(pace: Pace) {
  const [clock, counters] = [new HandClock(0), new LoopCounters()];
  const { signal } = new AbortController();
  const state = { pace, wakes: [] as string[] };
  const ticker = new Ticker(
    { clock, counters, signal, defer: queueMicrotask, timing: DEFAULT_TIMING },
    () => state.pace,
    (count) => state.wakes.push(`${count} at ${clock.now()}`),
  );
  ticker.start();
  return { clock, counters, ticker, state };
}

test.each([
  ["other", 150, ["1 at 50", "1 at 100", "1 at 150"]],
  ["leader", 250, ["2 at 100", "2 at 200"]],
  ["alone", 2_500, ["20 at 1000", "20 at 2000"]],
] as const)("at the pace %s, wakes for all ticks of %i ms", async (pace, ms, wakes) => {
  const { clock, state } = started(pace);
  await clock.advance(ms);
  expect(state.wakes).toEqual(wakes);
});

test("a lone leader that gains a member sends heartbeats in time", async () => {
  const { clock, ticker, state } = started("alone");
  await clock.advance(320);
  state.pace = "leader";
  ticker.repace();
  await clock.advance(200);
  expect(state.wakes).toEqual(["2 at 400", "2 at 500"]);
});

test("a follower sleeps between heartbeats, and counts each tick after the last one", async () => {
  const { clock, ticker, state } = started("other");
  await clock.advance(20);
  for (let beat = 0; beat < 10; beat++) {
    clock.freeze(beat === 0 ? 100 : 0);
    ticker.heardLeader();
    await clock.advance(100);
  }
  expect(state.wakes).toEqual([]);
  // The last heartbeat came at 1,020 ms.
  await clock.advance(200);
  expect(state.wakes).toEqual(["4 at 1200", "1 at 1250", "1 at 1300"]);
});

test("a follower that was blocked ticks once", async () => {
  const { clock, counters, ticker, state } = started("other");
  clock.freeze(60);
  ticker.heardLeader();
  clock.freeze(5_000);
  await clock.advance(0);
  expect([state.wakes, counters.stalls]).toEqual([["1 at 5060"], 1]);
});

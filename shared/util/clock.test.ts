import { expect, test } from "vitest";
import { HandClock } from "../../test/lib/hand-clock.ts";
import { type Clock, every, untilTick } from "./clock.ts";

test.each(["between calls", "during a call"])("every() ends when it is cancelled %s", (when) => {
  const due = new Set<() => void>();
  const clock: Clock = {
    now: () => 0,
    after: (_ms, fire) => {
      due.add(fire);
      return { cancel: () => void due.delete(fire) };
    },
  };
  let calls = 0;
  const timer = every(clock, 10, () => {
    if (++calls === 2 && when === "during a call") timer.cancel();
  });
  for (let period = 1; period <= 4; period++) {
    for (const fire of [...due]) if (due.delete(fire)) fire();
    if (period === 2 && when === "between calls") timer.cancel();
  }
  expect([calls, due.size]).toEqual([2, 0]);
});

test.each([
  ["ends a pause on the last tick within its period", 7_300, 5_000, 4_700],
  ["waits a whole period from a tick", 7_000, 5_000, 5_000],
  ["does not wait for the tick whose timer has just fired early", 6_999, 1_000, 1_001],
  ["has finer ticks for short periods", 7_300, 250, 200],
  ["keeps a period that no tick divides", 7_300, 1_100, 1_100],
  ["keeps a period of zero", 7_300, 0, 0],
])("untilTick() %s", (_name, uptimeMs, periodMs, pauseMs) => {
  expect(untilTick({ uptimeMs: () => uptimeMs }, periodMs)).toBe(pauseMs);
});

test("loops that began at different times share their wake-ups, and miss no round", async () => {
  const hand = new HandClock(0);
  const clock = Object.assign(hand, { uptimeMs: () => hand.now() });
  const wakeUps = new Set<number>();
  const late: number[] = [];
  for (const periodMs of [1_000, 1_000, 2_000, 5_000, 10_000]) {
    await hand.advance(137);
    let lastMs = clock.now();
    every(clock, periodMs, () => {
      if (clock.now() - lastMs > periodMs) late.push(periodMs);
      lastMs = clock.now();
      wakeUps.add(lastMs);
    });
  }
  await hand.advance(30_000);
  expect([wakeUps.size, late]).toEqual([30, []]);
});

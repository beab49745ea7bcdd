import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { decide, freshMemory, type Reading, type Situation, wishOf } from "./rule.ts";

const WINDOW_S = 60;
const queue = (total: number): Reading => ({ signal: "redis", target: 10, total });
const cpu = (total: number, uncounted = 0): Reading => ({
  signal: "cpu",
  target: 0.7,
  total,
  uncounted,
});
const DEAD: Reading = { signal: "promql", target: 1, problem: "refused" };

/** Decides once a second, and returns each second's count. */
function replay(first: number, seconds: number, at: (second: number) => Partial<Situation>) {
  let [replicas, memory] = [first, freshMemory(0, first)];
  return Array.from({ length: seconds }, (_, second) => {
    const situation = {
      now: second * 1_000,
      range: { min: 0, max: 20 },
      windowMs: WINDOW_S * 1_000,
      replicas,
      running: replicas,
      readings: [],
      isPinned: false,
      isUpdating: false,
      isStarting: false,
      maybeStarting: 0,
      noRoom: undefined,
      ...at(second),
    };
    ({ replicas, memory } = decide(situation, memory));
    return replicas;
  });
}

/** Lists the changes as `second:count`. */
function steps(first: number, seconds: number, at: (second: number) => Partial<Situation>) {
  const counts = replay(first, seconds, at);
  return counts.flatMap((count, i) => (count === (counts[i - 1] ?? first) ? [] : `${i}:${count}`));
}

test.each<[string, Reading, number, number | undefined]>([
  ["is the load over the target, rounded up", queue(61), 2, 7],
  ["ignores 10% more", queue(110), 10, 10],
  ["ignores 10% less", queue(90), 10, 10],
  ["follows more than 10%", queue(111), 10, 12],
  ["is not raised by a rounding error", cpu(2.1), 1, 3],
  ["takes starting tasks as idle on the way up", cpu(2, 2), 4, 4],
  ["takes starting tasks as busy on the way down", cpu(0.1, 3), 8, 4],
  ["counts discounted load on the way down", { ...cpu(0.1, 1), discounted: 2 }, 8, 3],
  ["ignores discounted load on the way up", { ...cpu(0.1, 1), discounted: 9 }, 2, 2],
  ["keeps no last task for its idle CPU", cpu(0.01), 1, 0],
  ["keeps the last task for one entry", queue(1), 1, 1],
  [
    "keeps it for a past request",
    { signal: "requests", target: 5, total: 0, isActive: true },
    1,
    1,
  ],
  ["is 1 for a signal that only wakes", { signal: "requests", target: Infinity, total: 900 }, 3, 1],
  ["is unknown for a failed signal", DEAD, 3, undefined],
])("a wish %s", (_name, reading, replicas, wish) => {
  expect(wishOf(reading, replicas)).toBe(wish);
});

describe("the count rises", () => {
  test("in one step to the largest wish, once that has lasted", () => {
    expect(steps(2, 30, () => ({ readings: [cpu(3), queue(120)] }))).toEqual(["2:12"]);
  });

  test("in one step too if the first sample has only a part of the load", () => {
    expect(steps(2, 30, (s) => ({ readings: [queue(s === 0 ? 30 : 120)] }))).toEqual(["2:12"]);
  });

  test("not for a spike of one sample", () => {
    expect(steps(2, 30, (s) => ({ readings: [queue(s % 5 === 0 ? 900 : 20)] }))).toEqual([]);
  });

  test("beside a failed signal, and during an update", () => {
    const situation = { readings: [DEAD, queue(900)], isUpdating: true };
    expect(steps(2, 30, () => situation)).toEqual(["2:20"]);
  });

  test("from zero to one at once, and further only when that task runs", () => {
    const at = (s: number) => ({ readings: [queue(50)], ...(s < 10 && { running: 0 }) });
    expect(steps(0, 30, at)).toEqual(["0:1", "12:5"]);
  });

  test("not while a task finds no node", () => {
    expect(steps(3, 30, () => ({ readings: [queue(900)], noRoom: "no suitable node" }))).toEqual(
      [],
    );
  });
});

describe("the count falls", () => {
  test("only when a new leader has seen a whole window", () => {
    expect(steps(8, 200, () => ({ readings: [queue(0)] }))).toEqual(["60:0"]);
  });

  test("to the highest wish of the window", () => {
    const at = (s: number) => ({ readings: [queue(s < 50 ? 50 : 20)] });
    expect(replay(8, 200, at).filter((_, s) => [59, 60, 109, 125].includes(s))).toEqual([
      8, 5, 5, 2,
    ]);
  });

  test.each<[string, Partial<Situation>]>([
    ["a failed signal", { readings: [queue(0), DEAD] }],
    ["an update", { isUpdating: true }],
    ["a pin", { isPinned: true }],
  ])("a whole window after the end of %s", (_name, reason) => {
    const at = (s: number) => ({ readings: [queue(0)], ...(s <= 100 && reason) });
    expect(steps(8, 200, at)).toEqual(["160:0"]);
  });

  test("although a health check bursts every 30 s", () => {
    const at = (s: number) => ({ readings: [cpu(s % 30 === 20 ? 8 : 0.8)] });
    expect(replay(8, 200, at).at(-1)).toBe(2);
  });
});

test("a wave of six hours with noise is followed without flapping", () => {
  let seed = 1;
  const noise = (): number => {
    seed = (seed * 48_271) % 2_147_483_647;
    return 0.75 + (0.5 * seed) / 2_147_483_647;
  };
  const wave = (s: number): number => 90 - 75 * Math.cos((2 * Math.PI * s) / 21_600);
  const counts = replay(2, 21_600, (s) => ({
    windowMs: 300_000,
    readings: [queue(wave(s) * noise())],
  }));
  const falls = counts.flatMap((count, s) => (count < (counts[s - 1] ?? 0) ? [s] : []));
  // The wave rises for three hours, and then falls by 15 tasks.
  expect(falls.filter((s) => s < 10_800).length).toBeLessThanOrEqual(6);
  expect(falls.length).toBeLessThanOrEqual(15 + 12);
  expect(counts.filter((count, s) => s > 5 && wave(s) > count * 11)).toEqual([]);
});

test("whatever the load, the count stays in its range, and no fall comes within a window of a rise", async () => {
  const stretch = fc.record({ load: fc.nat(400), seconds: fc.integer({ min: 1, max: 90 }) });
  await fc.assert(
    fc.property(fc.array(stretch, { maxLength: 12 }), (stretches) => {
      const loads = stretches.flatMap(({ load, seconds }) => Array<number>(seconds).fill(load));
      const range = { min: 2, max: 20 };
      const counts = replay(2, loads.length, (s) => ({ range, readings: [queue(loads[s] ?? 0)] }));
      let roseAt = 0;
      const wrong = counts.filter((count, s) => {
        const before = counts[s - 1] ?? 2;
        if (count > before) roseAt = s;
        const isBadFall = count < before && (s - roseAt < WINDOW_S || (loads[s] ?? 0) > count * 10);
        return isBadFall || count < range.min || count > range.max;
      });
      expect(wrong).toEqual([]);
    }),
  );
});

test("the last task stays while it starts, and for a window after that", () => {
  const slowStart = (second: number) => ({ readings: [queue(0)], isStarting: second <= 200 });
  expect(steps(3, 300, slowStart)).toEqual([`${WINDOW_S}:1`, `${200 + WINDOW_S}:0`]);
});

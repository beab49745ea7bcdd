import { beforeEach, expect, test } from "vitest";
import { HandClock } from "../../test/lib/hand-clock.ts";
import type { Instant } from "../util/clock.ts";
import { Reconciler } from "./reconciler.ts";

let clock: HandClock;
let end: AbortController;
let passes: boolean[];
let failures: unknown[];
let pass: () => Promise<Instant | null>;
let reconciler: Reconciler;

beforeEach(() => {
  clock = new HandClock(1_000_000);
  end = new AbortController();
  passes = [];
  failures = [];
  pass = () => Promise.resolve(null);
  reconciler = new Reconciler({
    clock,
    signal: end.signal,
    retryMs: 200,
    onFailure: (error) => failures.push(error),
    pass: (clockWentBack) => {
      passes.push(clockWentBack);
      return pass();
    },
  });
});

test("several wakes during a pass cause one more pass", async () => {
  reconciler.wake();
  reconciler.wake();
  pass = () => {
    if (passes.length === 1) for (let n = 0; n < 3; n++) reconciler.wake();
    return Promise.resolve(null);
  };
  await clock.advance(0);
  expect(passes).toHaveLength(2);
});

test("runs again at the time that the pass returned", async () => {
  pass = () => Promise.resolve(passes.length === 1 ? clock.now() + 10_000 : null);
  reconciler.wake();
  await clock.advance(9_999);
  expect(passes).toHaveLength(1);
  await clock.advance(1);
  expect(passes).toHaveLength(2);
  await clock.advance(1_000_000);
  expect(passes).toHaveLength(2);
});

test("retries a failed pass after a delay, or at once on a wake", async () => {
  pass = () => Promise.reject(new Error("no leader"));
  reconciler.wake();
  await clock.advance(199);
  expect([passes.length, failures.length]).toEqual([1, 1]);
  await clock.advance(1);
  expect(passes).toHaveLength(2);
  reconciler.wake();
  await clock.advance(0);
  expect(passes).toHaveLength(3);
});

test("notices within seconds that the wall clock was set", async () => {
  pass = () => Promise.resolve(clock.now() + 3_600_000);
  reconciler.wake();
  await clock.advance(0);
  clock.set(3_600_000);
  await clock.advance(2_000);
  expect(passes).toEqual([false, false]);
  clock.set(-3_600_000);
  await clock.advance(2_000);
  expect(passes).toEqual([false, false, true]);
});

test("runs no pass after the abort signal", async () => {
  pass = () => Promise.resolve(clock.now() + 100);
  reconciler.wake();
  await clock.advance(0);
  end.abort();
  reconciler.wake();
  await clock.advance(10_000);
  expect(passes).toHaveLength(1);
});

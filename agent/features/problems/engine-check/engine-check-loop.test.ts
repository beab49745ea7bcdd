import { expect, onTestFinished, test } from "vitest";
import { HandClock } from "../../../../test/lib/hand-clock.ts";
import { checkEngine } from "./engine-check-loop.ts";

test("a skepd that starts reports its engine as silent until the engine has answered", async () => {
  const [clock, life, told] = [new HandClock(), new AbortController(), []];
  onTestFinished(() => life.abort());
  let answer = () => {};
  const promise = new Promise<void>((resolve) => (answer = resolve));
  const node = { runtime: { ping: () => promise }, clock, signal: life.signal };
  void Promise.allSettled([checkEngine(node, (isUp) => told.push(isUp))]);
  await clock.advance(4_000);
  expect(told).toEqual([false]);
  answer();
  await clock.advance(1);
  expect(told).toEqual([false, true]);
});

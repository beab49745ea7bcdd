import { expect, test } from "vitest";
import { type Backoff, backoffMs } from "./backoff.ts";
import { rngFrom, seededRng } from "./rng.ts";

const BACKOFF: Backoff = { firstMs: 100, mostMs: 1_000 };

test("doubles the pause with each failure, up to the longest", () => {
  const pauses = [1, 2, 3, 4, 5, 6].map((failures) => backoffMs(BACKOFF, failures));
  expect(pauses).toEqual([100, 200, 400, 800, 1_000, 1_000]);
});

test("stays at the longest pause when the doubling overflows", () => {
  expect(backoffMs(BACKOFF, 1_000_000)).toBe(1_000);
});

test.each([
  { drawn: 0, pauseMs: 200 },
  { drawn: 2 ** 31, pauseMs: 300 },
  { drawn: 3 * 2 ** 30, pauseMs: 350 },
])("jitter turns 400 ms into $pauseMs ms", ({ drawn, pauseMs }) => {
  const rng = rngFrom(() => drawn);
  expect(backoffMs(BACKOFF, 3, rng)).toBe(pauseMs);
});

test("jitter takes one value from the random source", () => {
  const [used, twin] = [seededRng(1), seededRng(1)];
  backoffMs(BACKOFF, 3, used);
  twin.next();
  expect(used.next()).toBe(twin.next());
});

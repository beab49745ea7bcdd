import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { systemClock } from "./clock.ts";
import { clearFailures, failingLoops, noteFailure, noteLeftOut } from "./loop-health.ts";
import { Reconciler } from "./reconciler.ts";

const LOOP = { name: "sweeping" };
const pass = (seconds) => vi.advanceTimersByTimeAsync(seconds * 1_000);
/** Other test files share this process's record. */
const reported = () => failingLoops().filter(({ name }) => ["sweeping", "placing"].includes(name));
let end: AbortController;

beforeEach(() => {
  vi.useFakeTimers();
  end = new AbortController();
});
afterEach(() => {
  end.abort();
  clearFailures(LOOP);
  vi.useRealTimers();
});

function start(pass, more = {}) {
  const options = { loop: LOOP, clock: systemClock, signal: end.signal, retryMs: 1_000 };
  new Reconciler({ ...options, pass, onFailure: () => {}, ...more }).wake();
}
const fail = () => Promise.reject(new Error("no"));

test("a loop is reported with its last error after a minute of failures, until it succeeds", async () => {
  let error = "first";
  start(() => (error ? Promise.reject(new Error(error)) : Promise.resolve(null)));
  await pass(58);
  expect(reported()).toEqual([]);
  error = "last";
  await pass(3);
  expect(reported()).toEqual([{ name: "sweeping", error: "last" }]);
  error = "";
  await pass(1);
  expect(reported()).toEqual([]);
});

test("a loop that seldom retries is reported only with its second failure, and not after its end", async () => {
  start(fail, { retryMs: 600_000 });
  await pass(599);
  expect(reported()).toEqual([]);
  await pass(300);
  expect(reported()).toHaveLength(1);
  end.abort();
  expect(reported()).toEqual([]);
});

test("a pass that never ends is reported if services need the loop", async () => {
  start(() => new Promise(() => {}));
  start(() => new Promise(() => {}), { loop: { name: "placing", neededBy: "cluster" } });
  await pass(119);
  expect(reported()).toEqual([]);
  await pass(2);
  expect(reported()).toMatchObject([{ name: "placing", neededBy: "cluster" }]);
});

test("failures that are far apart are no streak, and a streak ends with its failures", async () => {
  noteFailure(LOOP, "no");
  await pass(200);
  noteFailure(LOOP, "no");
  expect(reported()).toEqual([]);
  await pass(70);
  noteFailure(LOOP, "no");
  expect(reported()).toHaveLength(1);
  await pass(121);
  expect(reported()).toEqual([]);
});

test("what a loop has left out is reported at once, and stays", async () => {
  noteLeftOut(LOOP, "taken");
  expect(reported()).toHaveLength(1);
  await pass(3_600);
  expect(reported()).toEqual([{ name: "sweeping", error: "taken" }]);
});

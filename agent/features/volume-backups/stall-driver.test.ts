import { expect, test } from "vitest";
import { HandClock } from "../../../test/lib/hand-clock.ts";
import { StallWatch } from "./stall-driver.ts";

function watched() {
  const [clock, reports] = [new HandClock(), []];
  const order = { action: "back-up", volumes: [] };
  const watch = new StallWatch(clock, order, (report) => reports.push(report));
  const seen = { isStalled: false };
  void watch.stalled.then(() => {
    seen.isStalled = true;
  });
  return { clock, watch, seen, last: () => reports.at(-1) };
}

test("says nothing about slow work that advances", async () => {
  const { clock, watch, seen, last } = watched();
  for (let doneBytes = 1; doneBytes < 20; doneBytes++) {
    watch.onProgress({ state: "copying", doneBytes });
    await clock.advance(25_000);
    watch.onActive();
    await clock.advance(25_000);
  }
  expect([seen.isStalled, last()]).toEqual([false, { state: "copying", doneBytes: 19 }]);
});

test("takes a repeated status for a stall, until it changes", async () => {
  const { clock, watch, seen, last } = watched();
  for (let seconds = 0; seconds < 40; seconds++) {
    watch.onProgress({ state: "copying", doneBytes: 1 });
    await clock.advance(1_000);
  }
  expect([seen.isStalled, last().message]).toEqual([true, expect.stringContaining("copying")]);
  expect(last().isPathSilent).toBeUndefined();
  watch.onProgress({ state: "copying", doneBytes: 2 });
  expect(last()).toEqual({ state: "copying", doneBytes: 2 });
});

test("keeps the name of a path for as long as the work waits for it", async () => {
  const { clock, watch, seen, last } = watched();
  watch.onWait("waits for /mnt");
  await clock.advance(100_000);
  expect([seen.isStalled, last().message]).toEqual([true, "waits for /mnt"]);
  expect(last().isPathSilent).toBe(true);
  watch.onWait(undefined);
  expect(last()).toEqual({ state: "opening" });
});

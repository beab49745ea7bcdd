import { expect, onTestFinished, test } from "vitest";
import { HandClock } from "../../../../test/lib/hand-clock.ts";
import { checkFreezes } from "./freeze-check-loop.ts";

test.each([
  ["works", {}, undefined],
  ["is paused", { isPaused: true }, { how: "paused" }],
  ["is paused for a backup", { isPaused: true, isBySkep: true }, { how: "held" }],
  ["is stopped by a signal", { isStopped: true }, { how: "stopped" }],
  ["runs in a virtual machine", { isStopped: true, list: undefined }, undefined],
  ["has no known process yet", { pid: undefined }, {}],
])("reports on a task that %s, until it ends", async (_what, given, expected) => {
  const [clock, life, reports] = [new HandClock(), new AbortController(), new Map()];
  onTestFinished(() => life.abort());
  const task = { state: "running", pid: 7, list: "cgroup.procs", ...given };
  void checkFreezes({
    clock,
    signal: life.signal,
    runtime: { wasPausedSince: () => task.isBySkep },
    worker: {
      statuses: () => [["db", task]],
      described: () => ({ containerId: "c0ffee" }),
      pidOf: () => task.pid,
      lastSeenOf: () => task,
    },
    findProcessList: async () => task.list,
    isStopped: async () => task.isStopped,
    report: (id, row) => reports.set(id, row),
  });
  await clock.advance(1_000);
  expect(reports.get("db")).toEqual(expected);
  task.state = "failed";
  await clock.advance(11_000);
  expect(reports.get("db")).toBeUndefined();
});

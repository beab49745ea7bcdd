import { once } from "node:events";
import { expect, test } from "vitest";
import { HandClock } from "../../test/lib/hand-clock.ts";
import { eventually } from "../../test/lib/wait.ts";
import { busyMsOf, patientClock } from "./patient-clock.ts";
import { BRIEF } from "./programs/run.ts";
import { startProgram } from "./programs/start.ts";

test.each([
  ["work that never begins", () => 0, Infinity, 20_000],
  ["a process that only runs its timers", (ms) => ms / 10, Infinity, 20_000],
  ["slow work that hangs after 90 s", (ms) => Math.min(ms, 90_000), Infinity, 120_000],
  ["work that repeats itself after 30 s", (ms) => ms, 30_000, 40_000],
  ["an endless loop", (ms) => ms, Infinity, 600_000],
])("a limit of 20 s ends %s", async (_name, busyAfter, failsAt, endsAt) => {
  const clock = new HandClock(0);
  const progress = {
    busyMs: () => 50_000 + busyAfter(clock.now()),
    isFailing: () => clock.now() >= failsAt,
  };
  const fired: number[] = [];
  patientClock(clock, progress).after(20_000, () => fired.push(clock.now()));
  await clock.advance(3_600_000);
  expect(fired).toEqual([endsAt]);
});

test("a timer that has started over can be cancelled", async () => {
  const clock = new HandClock(0);
  const fired: number[] = [];
  const patient = patientClock(clock, { busyMs: () => clock.now() });
  const timer = patient.after(20_000, () => fired.push(clock.now()));
  await clock.advance(50_000);
  timer.cancel();
  await clock.advance(3_600_000);
  expect(fired).toEqual([]);
});

test("a process is busy while it computes, and not after its end", async () => {
  const stdio = ["ignore", "ignore", "ignore"];
  const child = startProgram(["sh", "-c", "while :; do :; done"], { ...BRIEF, stdio });
  const exited = once(child, "exit");
  try {
    const before = busyMsOf(child.pid);
    await eventually("it has computed", 10_000, () => busyMsOf(child.pid) > before + 20);
  } finally {
    child.kill("SIGKILL");
  }
  await exited;
  expect(busyMsOf(child.pid)).toBe(0);
});

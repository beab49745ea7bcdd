import { describe, expect, test } from "vitest";
import type { JobRun, JobSchedule, Service } from "../../../shared/domain/objects.ts";
import type { Labels } from "../../../shared/domain/spec.ts";
import { service } from "../../../test/lib/objects.ts";
import { planTick, scheduledFrom, scheduleOf, startedJob } from "./schedule.ts";

const MINUTE = 60_000;
const HOUR = 60 * MINUTE;
/** Midnight. */
const T0 = Date.parse("2026-01-01T00:00Z");

/** It runs at every full hour, the next time at 01:00. */
function hourly(labels: Labels = {}, runs: readonly JobRun[] = []): Service {
  const spec = { Labels: { "skep.cron": "0 * * * *", ...labels }, Mode: { ReplicatedJob: {} } };
  const job = service("backup", spec);
  return { ...job, schedule: scheduledFrom({ paused: false, runs }, job.spec, T0) };
}

const scheduleIn = ({ schedule }: Service): JobSchedule =>
  schedule ?? scheduledFrom({ paused: false, runs: [] }, {}, 0);

/** Runs as "HH:MM result", after the decisions at these times. */
function decide(job: Service, ...times: readonly number[]): readonly string[] {
  let now = job;
  for (const at of times) {
    const plan = planTick(now, scheduleIn(now), at);
    if (plan.kind === "write") now = plan.service;
  }
  return scheduleIn(now).runs.map(({ tickMs = 0, result }) => `${(tickMs - T0) / HOUR} ${result}`);
}

const BUSY: JobRun = { tickMs: T0, startedMs: T0, result: "running" };
const DONE: JobRun = { ...BUSY, endedMs: T0 + MINUTE, result: "complete" };

describe("a tick", () => {
  const queue = { "skep.cron.overlap": "queue" };
  const replace = { "skep.cron.overlap": "replace" };
  const rows: readonly [string, Labels, JobRun, number, readonly string[]][] = [
    ["not before its time", {}, DONE, HOUR - 1, ["0 complete"]],
    ["starts a run", {}, DONE, HOUR, ["0 complete", "1 running"]],
    ["made up for within an hour", {}, DONE, 1.9 * HOUR, ["0 complete", "1 running"]],
    [
      "only the last one",
      {},
      DONE,
      3.1 * HOUR,
      ["0 complete", "1 missed", "2 missed", "3 running"],
    ],
    ["too late", { "skep.cron.window": "5m" }, DONE, 1.1 * HOUR, ["0 complete", "1 missed"]],
    ["skipped while a run goes on", {}, BUSY, HOUR, ["0 running", "1 skipped"]],
    ["waits for the run", queue, BUSY, HOUR, ["0 running"]],
    [
      "waits no longer than its window",
      { ...queue, "skep.cron.window": "5m" },
      BUSY,
      1.1 * HOUR,
      ["0 running", "1 skipped"],
    ],
    ["replaces the run", replace, BUSY, HOUR, ["0 replaced", "1 running"]],
  ];
  test.each(rows)("%s", (_, labels, run, afterMs, runs) => {
    expect(decide(hourly(labels, [run]), T0 + afterMs)).toEqual(runs);
  });

  test("is decided once, also after the clock was set back", () => {
    const [first, before] = [T0 + HOUR, T0 + HOUR / 2];
    expect(decide(hourly(), first, first, before, first + 1)).toEqual(["1 running"]);
  });

  test("follows the clock again after it was far ahead, but starts no tick twice", () => {
    const job = hourly({ "skep.cron.overlap": "replace" });
    const early = decide(job, T0 + 3 * HOUR, T0, T0 + HOUR, T0 + 2 * HOUR, T0 + 3 * HOUR);
    const started = early.filter((run) => /running|replaced/.test(run));
    expect(started).toEqual(["3 replaced", "1 replaced", "2 running"]);
  });
});

test("a long run stays in the history, however many ticks it skips", () => {
  const hours = Array.from({ length: 40 }, (_, i) => T0 + (i + 1) * HOUR);
  const runs = decide(hourly({}, [BUSY]), ...hours);
  expect([runs.length, runs[0], runs.at(-1)]).toEqual([21, "0 running", "40 skipped"]);
});

describe("a new spec", () => {
  const changed = (labels: Labels): JobSchedule => {
    const { spec: previousSpec, ...job } = hourly();
    const Labels = { ...previousSpec.Labels, ...labels };
    return scheduleOf({ ...job, previousSpec, spec: { ...previousSpec, Labels } }, T0 + 1.5 * HOUR);
  };

  test("keeps a tick that is due", () => {
    expect(changed({ "skep.cron.window": "2h" }).nextMs).toBe(T0 + HOUR);
  });

  test("with other times does not make up for earlier ones", () => {
    expect(changed({ "skep.cron": "10 * * * *" }).nextMs).toBe(T0 + HOUR * 2 + 10 * MINUTE);
  });
});

test("a run by hand leaves the next tick as it was", () => {
  const job = hourly();
  const started = startedJob(job, scheduleIn(job), T0 + MINUTE);
  expect(started).toMatchObject({ jobIteration: 0, schedule: { nextMs: T0 + HOUR } });
  expect(decide(started, T0 + MINUTE)).toHaveLength(1);
});

import { expect, test } from "vitest";
import type { ServiceSpec } from "../../../shared/domain/spec.ts";
import type { ServiceId } from "../../../shared/util/ids.ts";
import { newService } from "../../orchestrator/next-spec.ts";
import { parseCron } from "./cron-times.ts";
import { scheduleWarnings } from "./schedule-warnings.ts";

const now = Date.parse("2026-12-26T08:00Z");
const job = (cron: string, zone?: string): ServiceSpec => ({
  Labels: { "skep.cron": cron, ...(zone && { "skep.cron.timezone": zone }) },
  Mode: { ReplicatedJob: {} },
});
const stored = (spec: ServiceSpec) => newService("s" as ServiceId, spec, undefined, now).service;

test("lists the next runs in the schedule's zone when the times change", () => {
  const spec = job("0 3 * * MON-FRI", "Europe/Berlin");
  const runs = [
    "next runs: Mon 2026-12-28 03:00, Tue 2026-12-29 03:00, Wed 2026-12-30 03:00 (Europe/Berlin)",
  ];
  expect(scheduleWarnings(spec, undefined, now)).toEqual(runs);
  expect(scheduleWarnings(spec, stored(job("0 3 * * MON-FRI")), now)).toEqual(runs);
  expect(scheduleWarnings(spec, stored(spec), now)).toEqual([]);
});

test.each([
  ["0 3 * * * *", "UTC", "six fields begin with the second, so 3 is the minute and * the hour"],
  ["*/5 * * * * *", "UTC", "the job runs every 5 s"],
  ["0 3 1-7 * */7", "UTC", "For the days that match both, write +*/7"],
  ["0 0 3 ? * 2 *", "UTC", "Sunday is 0 and Monday is 1"],
  ["@daily", "Etc/GMT+2", "Etc/GMT+2 is 2 h behind UTC. For UTC+2, write Etc/GMT-2"],
  ["@daily", "EST", "EST has no summer time"],
])("says how it reads %j in %s", (cron, zone, warning) => {
  expect(scheduleWarnings(job(cron, zone), undefined, now)).toEqual([
    expect.stringContaining(warning),
    expect.stringContaining("next runs: "),
  ]);
});

test("a + before the day of the week asks for the days that match both fields", () => {
  expect(scheduleWarnings(job("0 3 1-7 * +*/7"), undefined, now)).toEqual([
    "next runs: Sun 2027-01-03 03:00, Sun 2027-02-07 03:00, Sun 2027-03-07 03:00 (UTC)",
  ]);
});

test("a stored BST keeps the times of Dhaka, and each update says so", () => {
  const spec = job("0 3 * * *", "BST");
  expect(stored(spec).schedule?.nextMs).toBe(parseCron("0 3 * * *", "Asia/Dhaka")?.next(now));
  expect(scheduleWarnings(spec, stored(spec), now)).toEqual([
    expect.stringContaining("BST means Asia/Dhaka here"),
  ]);
});

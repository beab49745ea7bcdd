import { expect, test } from "vitest";
import type { Schedule } from "../../../shared/domain/api/service-report.ts";
import { scheduleRow } from "./command.ts";

const NOW = Date.parse("2026-01-01T12:00:00Z");
const backup: Schedule = {
  ID: "s",
  Name: "backup",
  Cron: "0 3 * * *",
  Timezone: "UTC",
  Overlap: "skip",
  Paused: false,
  NextRun: "2026-01-02T03:00:00Z",
  Runs: [],
};

test.each<[string, Partial<Schedule>, object]>([
  ["before the first run", {}, { Schedule: "0 3 * * *", LastRun: "" }],
  ["with the time left", {}, { NextRun: expect.stringMatching(/^2026-01-0\d \S+, in 15 hours$/) }],
  ["with its time zone", { Timezone: "Asia/Tokyo" }, { Schedule: "0 3 * * * Asia/Tokyo" }],
  ["paused", { Paused: true }, { NextRun: "paused" }],
  [
    "after a run",
    { Runs: [{ Result: "failed", EndedAt: "2026-01-01T03:00:00Z" }] },
    { LastRun: "failed, 9 hours ago" },
  ],
])("a schedule is listed %s", (_, given, row) => {
  expect(scheduleRow({ ...backup, ...given }, NOW)).toMatchObject(row);
});

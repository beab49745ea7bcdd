import { expect, test } from "vitest";
import { resultOf, scheduleText } from "./schedule-words.ts";

test.each([
  ["5 3 * * *", "Every day at 03:05"],
  ["@weekly", "Every Sunday at 00:00"],
  ["0 9 * * 1-5", "Monday to Friday at 09:00"],
  ["0 0 15 * *", "Monthly on day 15 at 00:00"],
  ["* * * * *", "Every minute"],
  ["*/15 * * * *", "Every 15 minutes"],
  ["@hourly", "Every hour"],
  ["30 */6 * * *", "Every 6 hours at minute 30"],
])("words %s", (cron, expected) => {
  expect(scheduleText(cron)).toBe(expected);
});

test.each([
  "*/7 * * * *",
  "*/5 * * * * *",
  "0 3 1 * 1",
  "0 3 * 6 *",
  "0,30 * * * *",
  "*/5 9 * * *",
  "@every 90s",
  "",
])("leaves %j as it is, because simple words would be wrong", (cron) => {
  expect(scheduleText(cron)).toBe(cron);
});

test("shows a result that only a newer manager knows", () => {
  expect(resultOf({ Result: "postponed" })).toEqual(["postponed", "idle"]);
});

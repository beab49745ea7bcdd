import { describe, expect, test } from "vitest";
import { parseCron } from "./cron-times.ts";

function runs(expression: string, after: string, count: number, timezone?: string): string[] {
  const cron = parseCron(expression, timezone);
  const found: string[] = [];
  let at = Date.parse(after);
  while (found.length < count) {
    at = cron?.next(at) ?? Number.NaN;
    found.push(new Date(at).toISOString().slice(5, 16));
  }
  return found;
}

describe("in Berlin", () => {
  const skipped = "2026-03-28T23:30Z"; // 02:00 to 03:00 on the next day
  const doubled = "2026-10-24T22:30Z";
  test.each([
    ["a time that the clock skips is due after the gap", "30 2 * * *", skipped, "03-29T01:00"],
    ["so is one of a list", "30 2,14 * * *", skipped, "03-29T01:00"],
    ["the day after is as usual", "30 2 * * *", "2026-03-29T01:00Z", "03-30T00:30"],
    ["a time that comes twice is due the first time", "30 2 * * *", doubled, "10-25T00:30"],
    ["and only once", "30 2 * * *", "2026-10-25T00:30Z", "10-26T01:30"],
  ])("%s", (_, expression, after, next) => {
    expect(runs(expression, after, 1, "Europe/Berlin")).toEqual([next]);
  });

  test("a job of every hour runs in each hour that there is", () => {
    expect(runs("0 * * * *", skipped, 3, "Europe/Berlin")).toEqual([
      "03-29T00:00",
      "03-29T01:00",
      "03-29T02:00",
    ]);
    expect(runs("0 * * * *", "2026-10-24T23:30Z", 3, "Europe/Berlin")).toEqual([
      "10-25T00:00",
      "10-25T01:00",
      "10-25T02:00",
    ]);
  });
});

test("lists the last times, the given instant included", () => {
  const cron = parseCron("*/10 * * * *");
  const at = Date.parse("2026-01-01T00:30Z");
  const minutes = (until: number) => cron?.last(2, until).map((ms) => (ms - at) / 60_000);
  expect(minutes(at)).toEqual([-10, 0]);
  expect(minutes(at - 1)).toEqual([-20, -10]);
  expect(minutes(at + 999)).toEqual([-10, 0]);
});

test("knows when there is no next time", () => {
  const now = Date.parse("2026-01-01");
  expect(parseCron("0 0 30 2 *")?.next(now)).toBeUndefined();
  expect(parseCron("0 0 0 1 1 * 2020")?.next(now)).toBeUndefined();
});

test.each(["", "* * *", "0 25 * * *", "@every 5m", "@reboot", "2030-01-01T00:00:00", "x x x x x"])(
  "refuses %j",
  (expression) => expect(parseCron(expression)).toBeUndefined(),
);

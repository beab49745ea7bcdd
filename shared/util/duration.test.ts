import { expect, test } from "vitest";
import {
  formatAge,
  formatDuration,
  formatExactDuration,
  formatGoDuration,
  formatLatency,
  formatRoundedDuration,
  nextAge,
  parseDuration,
  parseDurationWithDays,
  parseGoDuration,
  respellDuration,
} from "./duration.ts";

const DAY = 86_400_000;
const none = undefined;

test.each([
  // The text, and what it is to parseDuration, parseDurationWithDays and parseGoDuration.
  ["1m30s", 90_000, 90_000, 90_000],
  ["1.5h", 5_400_000, 5_400_000, 5_400_000],
  ["2ms500µs", 2.5, 2.5, 2.5],
  ["1d1s4ms", none, DAY + 1_004, none],
  ["0", none, none, 0],
  ["+.5s", none, none, 500],
  ["1.s", none, none, 1_000],
  ["1000μs", none, none, 1],
  ["-1s", none, none, none],
  ["10", none, none, none],
  ["1 s", none, none, none],
  ["", none, none, none],
])("parses %j", (text, ...expected) => {
  const parsers = [parseDuration, parseDurationWithDays, parseGoDuration];
  expect(parsers.map((parse) => parse(text))).toEqual(expected);
});

test.each([
  ["1m30s", "1m30s"],
  ["1d", "24h"],
  ["10 min", "10m"],
  ["1:30:00", "1h30m"],
  ["PT5M", "5m"],
  ["soon", "soon"],
  ["10", { problem: "the unit is missing: write 10s for seconds or 10m for minutes" }],
])("respells %j", (text, expected) => {
  expect(respellDuration(text)).toEqual(expected);
});

test.each([
  // The milliseconds; then in Go's form, whole, exact, rounded, as a latency and as an age.
  [0.5, "0.5ms", "0 s", "0.5 ms", "0 s", "0.5 ms", "0 seconds"],
  [999, "999ms", "0 s", "999 ms", "1 s", "999 ms", "0 seconds"],
  [1_500, "1.5s", "1 s", "1500 ms", "2 s", "1500 ms", "1 second"],
  [10_000, "10s", "10 s", "10 s", "10 s", "10.0 s", "10 seconds"],
  [59_999, "59.999s", "59 s", "59999 ms", "60 s", "60.0 s", "59 seconds"],
  [60_000, "1m", "1 min", "1 min", "60 s", "60.0 s", "1 minute"],
  [90_000, "1m30s", "1 min", "90 s", "90 s", "90.0 s", "1 minute"],
  [120_000, "2m", "2 min", "2 min", "2 min", "120.0 s", "2 minutes"],
  [7_199_000, "1h59m59s", "1 h", "7199 s", "120 min", "7199.0 s", "1 hour"],
  [3 * DAY, "72h", "3 d", "72 h", "72 h", "259200.0 s", "3 days"],
])("prints %d ms", (ms, ...expected) => {
  const printers = [
    ...[formatGoDuration, formatDuration, formatExactDuration],
    ...[formatRoundedDuration, formatLatency, formatAge],
  ];
  expect(printers.map((print) => print(ms))).toEqual(expected);
});

test("a time in the future has no age", () => {
  expect([formatDuration(-5), formatAge(-5)]).toEqual(["0 s", "0 seconds"]);
});

test.each([
  [13, "13 days", 14],
  [14, "2 weeks", 21],
  [60, "2 months", 90],
  [730, "2 years", 1_095],
])("an age of %d days is %s, until day %d", (days, text, next) => {
  expect([formatAge(days * DAY), nextAge(days * DAY)]).toEqual([text, next * DAY]);
});

import { expect, test } from "vitest";
import { formatLogTime } from "./log-time.ts";

const at = Date.parse("2026-12-24T03:12:07.089Z") + 0.25;

test("shows UTC, or the reader's own time", () => {
  expect(formatLogTime(at, true)).toEqual({ day: "12-24", time: "03:12:07", millis: ".089" });
  const own = new Date(at);
  const hour = String(own.getHours()).padStart(2, "0");
  const minute = String(own.getMinutes()).padStart(2, "0");
  expect(formatLogTime(at, false).time).toBe(`${hour}:${minute}:07`);
});

import { expect, test } from "vitest";
import { keepsGrowing } from "./growth.ts";

test.each([
  ["a leak", [10, 12, 14, 16, 18, 20, 22, 24, 26], true],
  ["a warm-up", [10, 30, 50, 52, 51, 52, 53, 53, 54], false],
  ["garbage collections", [10, 30, 50, 20, 40, 60, 70, 20, 70], false],
  ["too few samples", [10, 20, 30], false],
])("%s", (_, samples, grows) => {
  expect(keepsGrowing(samples)).toBe(grows);
});

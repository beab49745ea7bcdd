import { expect, test } from "vitest";
import { Allowance } from "./allowance.ts";

test("allows a burst at once and delays what exceeds the burst", () => {
  const allowance = new Allowance(100, 10);
  expect(allowance.spend(100, 5_000)).toBe(0);
  expect(allowance.spend(10, 5_000)).toBe(1_000);
  expect(allowance.spend(10, 6_000)).toBe(1_000);
  expect(allowance.spend(0, 7_000)).toBe(0);
});

test("a long pause earns one burst, not several", () => {
  const allowance = new Allowance(100, 10);
  allowance.spend(100, 0);
  expect(allowance.spend(100, 1e9)).toBe(0);
  expect(allowance.spend(1, 1e9)).toBe(100);
});

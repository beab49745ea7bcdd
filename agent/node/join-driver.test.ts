import { expect, test } from "vitest";
import { JoinProgress } from "./join-driver.ts";

test("a join that asks again and again makes no progress, until the managers admit it", () => {
  const progress = new JoinProgress({ busyMs: () => 0, isFailing: () => false });
  progress.noteRetry();
  expect(progress.isFailing()).toBe(false);
  progress.noteRetry();
  expect(progress.isFailing()).toBe(true);
  progress.noteAdmission();
  expect(progress.isFailing()).toBe(false);
});

test("a join follows the start of its manager, and its crash", () => {
  const progress = new JoinProgress({ busyMs: () => 1e9, isFailing: () => true });
  expect(progress.busyMs()).toBeGreaterThan(1e9);
  expect(progress.isFailing()).toBe(true);
});

import { expect, test } from "vitest";
import { formatCores, formatCount, shortDigests } from "./format.ts";

test.each([
  [0, "0"],
  [0.256, "0.26"],
  [3.52, "3.5"],
  [63.6, "64"],
])("%d cores are %s", (cores, text) => {
  expect(formatCores(cores)).toBe(text);
});

test("counts", () => {
  expect(formatCount(1, "task")).toBe("1 task");
  expect(formatCount(20_000, "task")).toBe("20,000 tasks");
});

test("cuts every digest in a text to 12 digits", () => {
  const digest = `sha256:${"0123456789abcdef".repeat(4)}`;
  expect(shortDigests(`a@${digest} → ${digest}.`)).toBe(
    "a@sha256:0123456789ab → sha256:0123456789ab.",
  );
});

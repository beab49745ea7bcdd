import { expect, test } from "vitest";
import { formatBytes, formatCores, formatCount, formatDuration, shortDigests } from "./format.ts";

test.each([
  [-5, "0 s"],
  [999, "0 s"],
  [59_999, "59 s"],
  [60_000, "1 min"],
  [7_199_000, "1 h"],
  [3 * 86_400_000, "3 d"],
])("%d ms are %s", (ms, text) => {
  expect(formatDuration(ms)).toBe(text);
});

test.each([
  [0, "0 B"],
  [1023, "1023 B"],
  [1024, "1 KiB"],
  [1.5 * 1024 ** 3, "1.5 GiB"],
  [64 * 1024 ** 3, "64 GiB"],
  [2 ** 70, "1048576 PiB"],
])("%d bytes are %s", (bytes, text) => {
  expect(formatBytes(bytes)).toBe(text);
});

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

import { expect, test } from "vitest";
import { layOut, lineAt, rowCount } from "./log-layout.ts";
import type { ShownLine } from "./log-stream.ts";

const lines = (...texts: string[]): readonly ShownLine[] =>
  texts.map((text) => ({ atMs: 0, task: "t", isError: false, text }));

test("gives each line a row, or as many as it needs when it wraps", () => {
  const log = lines("", "12345", "123456", "漢字漢", "größe");
  expect(layOut(log, undefined)).toEqual([0, 1, 2, 3, 4, 5]);
  expect(layOut(log, 5)).toEqual([0, 1, 2, 4, 6, 7]);
  expect(rowCount(layOut([], 5))).toBe(0);
});

test("finds the line at a row", () => {
  const layout = layOut(lines("1", "12345678901", "1"), 5);
  expect([0, 1, 2, 3, 4].map((row) => lineAt(layout, row))).toEqual([0, 1, 1, 1, 2]);
});

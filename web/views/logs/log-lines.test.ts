import { expect, test } from "vitest";
import { LogLines, MOST_LINES, newestOf, wholePage } from "./log-lines.ts";
import type { ShownLine } from "./log-stream.ts";

const line = (atMs: number, text = String(atMs), task = "t1"): ShownLine => ({
  atMs,
  task,
  text,
  isError: false,
});
const texts = (lines: readonly ShownLine[]): readonly string[] => lines.map(({ text }) => text);

test("orders lines of several nodes by time, and older ones before", () => {
  const lines = new LogLines();
  lines.add([line(5), line(7)]);
  lines.add([line(6), line(8)]);
  lines.add([line(2), line(1)]);
  expect(texts(lines.shown)).toEqual(["1", "2", "5", "6", "7", "8"]);
});

test("filters and searches what is there and what comes", () => {
  const lines = new LogLines();
  lines.add([line(1, "no"), line(3, "yes")]);
  lines.filter(
    ({ text }) => text !== "no",
    ({ text }) => text === "yes",
  );
  lines.add([line(2, "yes"), line(4, "no"), line(5, "maybe")]);
  expect(texts(lines.shown)).toEqual(["yes", "yes", "maybe"]);
  expect(lines.found).toEqual([line(2, "yes"), line(3, "yes")]);
  lines.filter();
  expect([lines.shown.length, lines.found.length]).toEqual([5, 0]);
});

test("drops the oldest lines when there are too many", () => {
  const lines = new LogLines();
  const isEven = ({ atMs }: ShownLine): boolean => atMs % 2 === 0;
  lines.filter(isEven, isEven);
  lines.add(Array.from({ length: MOST_LINES }, (_, atMs) => line(atMs)));
  lines.add([line(MOST_LINES), line(MOST_LINES + 1)]);
  expect(lines.all).toHaveLength(MOST_LINES);
  for (const kept of [lines.all, lines.shown, lines.found]) expect(kept[0]?.atMs).toBe(2);
  expect(lines.found).toHaveLength(MOST_LINES / 2);
});

test("a page begins where the last lines of the busiest task do", () => {
  const quiet = [line(1, "a", "quiet"), line(8, "b", "quiet")];
  const busy = [line(6), line(7), line(9)];
  expect(wholePage([...quiet, ...busy], 3)).toEqual({
    lines: [line(8, "b", "quiet"), ...busy],
    isFirst: false,
  });
  expect(wholePage([...quiet, ...busy], 4)).toEqual({ lines: [...quiet, ...busy], isFirst: true });
  expect(wholePage([], 4)).toEqual({ lines: [], isFirst: true });
});

test("knows the newest line of each task", () => {
  const newest = newestOf([line(5), line(3), line(4, "", "t2")]);
  expect([...newest]).toEqual([
    ["t1", 5],
    ["t2", 4],
  ]);
});

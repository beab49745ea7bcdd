import { expect, test } from "vitest";
import { logExcerpt } from "./log-excerpt.ts";

const lines = (count, text) => Array.from({ length: count }, (_, at) => `${text}${at}`);
const START = lines(20, "listening ");
const NODE = [
  ...["/app/db.js:4", "  throw error;", "  ^", "", "error: password authentication failed"],
  ...lines(10, "    at frame "),
  ...lines(17, "  field: "),
  ...["}", "", "Node.js v26.15.1"],
];
const JAVA = ["Exception: a", ...lines(30, "\tat a"), "Caused by: b", ...lines(30, "\tat b")];
const PYTHON = ["Traceback (most recent call last):", ...lines(40, "  File "), "KeyError: 'URL'"];

test("keeps the message above a long stack trace, and marks the gap", () => {
  expect(logExcerpt([...START, ...NODE], 7)).toEqual([
    "error: password authentication failed",
    "    at frame 0",
    "    at frame 1",
    "    …",
    "  field: 15",
    "  field: 16",
    "Node.js v26.15.1",
  ]);
});

test.each([
  [NODE, "error: password authentication failed"],
  [JAVA, "Caused by: b"],
  [PYTHON, "KeyError: 'URL'"],
])("an excerpt, and an excerpt of that, has the cause: %#", (log, cause) => {
  for (const most of [10, 15]) {
    const excerpt = logExcerpt([...START, ...log], most);
    expect(excerpt.length).toBeLessThanOrEqual(most);
    expect(excerpt).toContain(cause);
    expect(logExcerpt(excerpt, 5)).toContain(cause);
  }
});

test.each([
  ["is empty", []],
  ["is short", NODE.slice(0, 8)],
  ["has no indented line", START],
  ["has only indented lines", lines(30, "  a")],
  ["goes on after its stack trace", [...NODE, ...lines(6, "retry ")]],
  ["ends with a short stack trace", [...START, "Error: a", "  at b"]],
])("a log that %s keeps its last lines", (_, log) => {
  expect(logExcerpt(log, 10)).toEqual(log.slice(-10));
});

import { expect, test } from "vitest";
import { Queue, refreshed } from "./queue.ts";
import { failedFile, file } from "./testing.ts";

test("hands out each file once: new ones first, and then the longest", () => {
  const queue = new Queue(["short", "new", "long"], { short: 1, long: 9, deleted: 5 });
  expect([1, 2, 3, 4].map(() => queue.take())).toEqual(["new", "long", "short", undefined]);
});

test("keeps a file that does not fit for another lane", () => {
  const queue = new Queue(["short", "long"], { short: 1, long: 9 });
  const fits = (path: string): boolean => path === "short";
  expect([queue.take(fits), queue.take(fits), queue.take()]).toEqual(["short", undefined, "long"]);
});

test("records the durations of files that passed, and forgets deleted files", () => {
  const files = [file("a", { seconds: 4.6 }), failedFile("b", "late"), file("unit")];
  expect(refreshed({ a: 1, b: 2, deleted: 3 }, ["a", "b", "new"], files)).toEqual({ a: 5, b: 2 });
});

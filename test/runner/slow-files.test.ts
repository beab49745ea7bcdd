import { expect, test } from "vitest";
import { slowFiles, unitDurations } from "./slow-files.ts";
import { file } from "./testing.ts";

test("leaves out a slow file, unless it checks the whole repository", () => {
  const recorded = { "cli/quick.test.ts": 1, "test/core/slow.test.ts": 9, "test/tidy.test.ts": 9 };
  expect(slowFiles(recorded)).toEqual(["test/core/slow.test.ts"]);
});

test("records the unit tests that take a noticeable time", () => {
  const files = [file("a", { seconds: 4.6 }), file("b", { seconds: 0.2 }), file("simulation")];
  expect(unitDurations(["a", "b"], files)).toEqual({ a: 5 });
});

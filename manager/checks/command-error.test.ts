import { expect, test } from "vitest";
import { commandErrorIn } from "./command-error.ts";

// biome-ignore format: a table
test.each([
  ["post_start hook seed exited with 3: a\nit exited with 1: b", "post_start hook seed exited with 3", "a\nit exited with 1: b"],
  ["post_start hook seed exited with -1: ", "post_start hook seed exited with -1", ""],
  ["restic: it exited with code 1, and gave no reason", "restic: it exited with code 1, and gave no reason", undefined],
])("reads the released error %j", (error, summary, output) => {
  expect(commandErrorIn(error)).toEqual({ summary, output });
});

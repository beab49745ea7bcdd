import { expect, test } from "vitest";
import { boundingFlags } from "./compose-bounds-driver.ts";

test.each([
  ["67108864", ["--stack=8388608:"]],
  ["8388608", []],
  ["unlimited", []],
])("keeps Compose's stacks within its memory under a stack size of %s", (size, flags) => {
  expect(boundingFlags(`Max stack size  ${size}  unlimited  bytes\n`)).toEqual(flags);
});

import * as fc from "fast-check";
import { expect, test } from "vitest";
import { timestamp } from "./json.ts";

test("a timestamp is the date's ISO form, without zeros at the end", async () => {
  await fc.assert(
    fc.property(fc.integer({ min: 1, max: 2 ** 43 }), (ms) => {
      expect(timestamp(ms)).toBe(new Date(ms).toISOString().replace(/\.?0*Z$/, "Z"));
    }),
    { examples: [[86_400_000], [86_399_999], [10_100]] },
  );
  expect(timestamp(1_000, 70)).toBe("1970-01-01T00:00:01.00000007Z");
});

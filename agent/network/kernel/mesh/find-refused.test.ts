import * as fc from "fast-check";
import { expect, test } from "vitest";
import { findRefused } from "./find-refused.ts";

const asks = (bad: ReadonlySet<number>) => {
  let questions = 0;
  const accepts = async (some: readonly number[]): Promise<boolean> => {
    questions++;
    return !some.some((one) => bad.has(one));
  };
  return { accepts, questions: () => questions };
};

test("finds exactly the refused elements, in few calls", async () => {
  const all = Array.from({ length: 100 }, (_, at) => at);
  await fc.assert(
    fc.property(fc.subarray(all, { maxLength: 5 }), async (bad) => {
      const { accepts, questions } = asks(new Set(bad));
      expect(await findRefused(all, accepts)).toEqual(bad.toSorted((a, b) => a - b));
      expect(questions()).toBeLessThanOrEqual(2 + 2 * 7 * bad.length);
    }),
  );
});

test("blames no element when even an empty list is refused", async () => {
  expect(await findRefused([1, 2], async () => false)).toBeUndefined();
});

import * as fc from "fast-check";
import { expect, test } from "vitest";
import { RankedNodes } from "./ranked-nodes.ts";

const SLOTS = 12;

test("holds slots in the order of their ranks", async () => {
  await fc.assert(
    fc.property(
      // Few ranks, so that some are equal.
      fc.array(fc.nat(8), { minLength: SLOTS, maxLength: SLOTS }),
      fc.array(fc.nat(SLOTS - 1)),
      (ranks, toggled) => {
        const nodes = new RankedNodes(ranks);
        const expected = new Set<number>();
        for (const slot of toggled) {
          if (expected.delete(slot)) nodes.remove(slot);
          else {
            expected.add(slot);
            nodes.add(slot);
          }
        }
        const order = [...expected].sort((a, b) => (ranks[a] ?? 0) - (ranks[b] ?? 0) || a - b);
        expect([...order, undefined]).toEqual([...order, undefined].map((_, at) => nodes.at(at)));
      },
    ),
  );
});

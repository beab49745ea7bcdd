/** The simulation finds every planted bug within a few seeds. */
import { expect, test } from "vitest";
import { longIf } from "../lib/later.ts";
import { PLANTED_BUGS } from "./bugs.ts";
import type { Violation } from "./checkers/violation.ts";
import { simulate } from "./simulation.ts";

const SEEDS = 60;
/** Such a run has about 10,000 events in all. */
const COMMON = { faultsMs: 10_000, workers: 0, maxHealEvents: 100_000, maxMessageBytes: 512 << 10 };

async function firstViolation(bug: (typeof PLANTED_BUGS)[number]): Promise<Violation | undefined> {
  const remove = bug.plant?.();
  try {
    for (let seed = 1; seed <= SEEDS; seed++) {
      const { violation } = await simulate({ ...COMMON, ...bug.run, seed });
      if (violation !== undefined) {
        return violation;
      }
    }
    return undefined;
  } finally {
    remove?.();
  }
}

for (const bug of PLANTED_BUGS) {
  test(`the simulation finds a planted bug: ${bug.name}`, longIf(bug.isRare), async () => {
    expect(bug.breaks).toContain((await firstViolation(bug))?.promise);
  });
}

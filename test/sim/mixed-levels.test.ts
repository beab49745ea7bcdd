/** Managers of two levels have equal states at equal indexes, whatever the operator does. */
import { describe, expect, test, vi } from "vitest";
import { OverlayTx } from "../../manager/store/overlay.ts";
import { BASE_LEVEL } from "../../shared/domain/feature-level.ts";
import { PREVIOUS_BUILD } from "./builds.ts";
import { Upgrader } from "./mixed-levels.ts";
import { testSeeds } from "./seeds.ts";
import { type Outcome, simulate } from "./simulation.ts";

const FAULTS = ["kill-leader", "crash", "partition", "transfer", "lossy", "full-disk", "replace"];
const FAULTS_MS = 20_000;

const fourFrom = (first: number): readonly number[] => [first, first + 1, first + 2, first + 3];

async function upgrade(seed: number): Promise<Outcome & Pick<Upgrader, "counts">> {
  let upgrader: Upgrader | undefined;
  const outcome = await simulate({
    seed,
    faults: FAULTS,
    faultsMs: FAULTS_MS,
    faultEveryMs: 2_500,
    managers: seed % 4 === 0 ? 5 : 3,
    workers: 0,
    plant: (simulation) => {
      upgrader = new Upgrader(simulation, PREVIOUS_BUILD);
      upgrader.start(FAULTS_MS);
    },
  });
  return { ...outcome, counts: upgrader?.counts ?? expect.unreachable() };
}

describe(`beside ${PREVIOUS_BUILD.version}`, () => {
  testSeeds(
    "upgrades and downgrades amid faults split no state and lose no write, four seeds from %i",
    { early: [1], later: [5] },
    async (first) => {
      const total = { stored: 0, refused: 0, lateDowngrades: 0 };
      for (const seed of fourFrom(first)) {
        const { violation, trace, counts } = await upgrade(seed);
        expect(
          violation && [...trace, violation.message, `seed ${seed}`].join("\n"),
        ).toBeUndefined();
        total.stored += counts.stored;
        total.refused += counts.refused;
        total.lateDowngrades += counts.lateDowngrades;
      }
      expect(Object.entries(total).filter(([, count]) => count === 0)).toEqual([]);
    },
  );
});

test("the checker finds the split if the leader does not mark the entry that raises the level", async () => {
  const unmarked = vi.spyOn(OverlayTx.prototype, "level", "get").mockReturnValue(BASE_LEVEL);
  try {
    let found: string | undefined;
    for (const seed of [1, 5].flatMap(fourFrom)) found ??= (await upgrade(seed)).violation?.message;
    expect(found).toContain("equal states");
  } finally {
    unmarked.mockRestore();
  }
});

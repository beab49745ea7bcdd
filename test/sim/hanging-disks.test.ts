/** Disks hang while clients write. The simulation's checkers see to it that no write is lost. */
import { expect } from "vitest";
import { testSeeds } from "./seeds.ts";
import { type Simulation, simulate } from "./simulation.ts";

const HANG_MS = 38_000;
const SEEDS = { early: [1], later: [2, 3, 4] };

async function play({ world, managers, services }: Simulation): Promise<void> {
  services.operator.stop();
  const term = () => managers.leader.process.consensus.status().term;
  function expectStalled(names: readonly string[]) {
    for (const { duties } of managers.running) {
      const { problems } = duties.problems.list();
      const lost = problems.flatMap(({ lostManagers = [] }) => lostManagers);
      expect(lost.sort(), JSON.stringify(problems)).toEqual(names);
    }
  }

  await world.sleep(2_000);
  const before = term();
  for (const frozen of [[managers.leader], managers.hosts]) {
    for (const { machine } of frozen) machine.frozenUntil = world.now() + HANG_MS;
    await world.sleep(15_000);
    expect(term()).toBe(before + 1);
    await world.sleep(20_000);
    expectStalled(frozen.map(({ name }) => name));
    await world.sleep(15_000);
    expectStalled([]);
  }
  expect(term()).toBe(before + 1);
}

testSeeds("hanging disks are named, and cost one election, seed %i", SEEDS, async (seed) => {
  let outcome: unknown = "the play has not ended";
  const { violation, trace } = await simulate({
    seed,
    faults: [],
    faultsMs: 103_000,
    managers: seed % 2 === 0 ? 5 : 3,
    workers: 1,
    plant: async (simulation) => {
      outcome = await play(simulation).catch((error) => error);
    },
  });
  expect(violation && [...trace, violation.message].join("\n")).toBeUndefined();
  expect(outcome).toBeUndefined();
});

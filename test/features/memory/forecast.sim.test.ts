/** Loses a node in random clusters whose loads vary, and compares the outcome with the forecast. */
import { expect, test } from "vitest";
import { shortagesIn } from "../../../manager/features/plan/shortage.ts";
import { marginOf } from "../../../shared/domain/memory/margin.ts";
import { seededRng } from "../../../shared/util/rng.ts";
import { IS_LONG } from "../../lib/later.ts";
import { MemoryCluster, MIB } from "./memory-cluster.ts";

const CLUSTERS = IS_LONG ? 200 : 20;

/** Each task swings by up to a tenth of its size, in a rhythm of its own. */
function swinging(mib: number, periodMs: number) {
  return (task, ageMs) => mib * (0.95 + 0.05 * Math.sin(task.slot + (6.28 * ageMs) / periodMs));
}

async function play(seed: number) {
  const rng = seededRng(seed);
  const sizes = Array.from({ length: 3 + rng.below(4) }, () => 1_024 * 2 ** rng.below(3));
  const cluster = await MemoryCluster.of(...sizes);
  for (const machine of cluster.machines.values())
    machine.otherMib = rng.below(machine.totalMib / 8);
  const wanted = new Map<string, { mib: number; replicas: number }>();
  let leftMib = (sizes.reduce((a, b) => a + b) * (40 + rng.below(40))) / 100;
  while (leftMib > 0) {
    const [name, mib] = [`s${rng.below(1e9)}`, 40 + rng.below(360)];
    const replicas = Math.min(rng.below(3) === 0 ? 1 : 2 + rng.below(7), Math.ceil(leftMib / mib));
    wanted.set(name, { mib, replicas });
    leftMib -= mib * replicas;
    await cluster.add(name, swinging(mib, 10_000 + rng.below(20_000)));
    await cluster.pass(7);
    await cluster.scale(name, replicas);
  }
  await cluster.pass(40, 2_000);

  const lost = "abcdefgh"[rng.below(sizes.length)];
  const waitsOf = () => [...wanted.keys()].flatMap((name) => cluster.waiting(name).map(() => name));
  const before = waitsOf();
  const shortage = cluster.store
    .view((tx) => shortagesIn(tx, cluster.clock.now()))
    .find(({ nodeId }) => nodeId === lost);
  const foreseen = [...before, ...(shortage?.waiting.map(({ serviceId }) => serviceId) ?? [])];
  const wasOverfull = Math.max(...cluster.peaks.values()) > 1;
  await cluster.nodeGoesDown(lost);
  await cluster.pass(40);

  // The room by the machines' own numbers, with each task at its true peak.
  const survivors = [...cluster.machines].filter(([id]) => id !== lost);
  const rooms = survivors.map(([id, { totalMib, otherMib }]) => {
    const countOn = (name) => [...cluster.nodesOf(name)].filter((one) => one === id).length;
    const used = [...wanted].reduce((sum, [name, { mib }]) => sum + mib * countOn(name), 0);
    // Sizes are rounded up by a sixteenth at most, and other programs by a 64th of the machine.
    return totalMib - marginOf(totalMib * MIB) / MIB - otherMib - totalMib / 64 - (used * 17) / 16;
  });
  const outcome = waitsOf();
  const result = {
    seed,
    isShort: shortage !== undefined,
    matches: foreseen.toSorted().join() === outcome.toSorted().join(),
    waitsInVain: outcome.some((name) => (wanted.get(name).mib * 17) / 16 <= Math.max(...rooms)),
    isDown: [...wanted.keys()].some((name) => cluster.nodesOf(name) === ""),
    runsOutUnsaid:
      !wasOverfull && !shortage?.overfull.length && Math.max(...cluster.peaks.values()) > 1,
  };
  cluster.stop();
  return result;
}

test("foresees which replicas wait, and lets none wait that would fit", async () => {
  const results = [];
  for (let seed = 1; seed <= CLUSTERS; seed++) results.push(await play(seed));
  const seedsWith = (name) => results.filter((one) => one[name]).map(({ seed }) => seed);
  const [matches, short] = [seedsWith("matches").length, seedsWith("isShort").length];
  console.log(`${matches} of ${CLUSTERS} forecasts match; ${short} name a shortage`);
  expect(["waitsInVain", "isDown", "runsOutUnsaid"].map(seedsWith)).toEqual([[], [], []]);
  expect(matches / CLUSTERS).toBeGreaterThanOrEqual(0.95);
  expect(short / CLUSTERS).toBeGreaterThan(0.2);
  expect(short / CLUSTERS).toBeLessThan(0.9);
});

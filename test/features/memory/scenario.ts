/** Cuts the power of each node of a cluster that is 55% or 80% full, and lets a task leak. */
import assert from "node:assert/strict";
import { setTimeout as pause } from "node:timers/promises";
import type { Orchestrator } from "../../lib/hosts/host.ts";
import type { Host } from "../../lib/hosts.ts";
import { some } from "../../lib/options.ts";
import { eventually } from "../../lib/wait.ts";
import { declare, type Run } from "../../programs/program.ts";
import { leak, limits } from "./leak.ts";
import { WAIT_MS, World } from "./world.ts";

/** The replicas of the workers, by how full they make the cluster. */
const LOADS = { 55: { web: 6, jobs: 6, mail: 1 }, 80: { web: 10, jobs: 9, mail: 1 } };
/** A single replica fails over after 15 s. */
const OFF_MS = 25_000;

type Load = Readonly<Record<string, number>>;

const sum = (counts: Load, load: Load): number =>
  Object.keys(load).reduce((all, name) => all + (counts[name] ?? 0), 0);
const flat = (text: string): string => text.replace(/\s+/g, " ");

async function allServe(world: World, load: Load): Promise<void> {
  await eventually("all replicas run", WAIT_MS, async () => {
    assert.deepEqual(await world.serving(), { ...load, db: 1 });
    return true;
  });
}

/** Checks what Skep says beforehand, and returns how many replicas it expects to wait. */
async function forecast(world: World, lost: Host, isShort: boolean, run: Run): Promise<number> {
  const status = await eventually("the status is as expected", WAIT_MS, async () => {
    const text = flat(await world.manager.skepOk("status"));
    assert.equal(/would lack memory/.test(text), isShort, text);
    return text;
  });
  const report = flat((await world.manager.skep("status", "--without", lost.name)).stdout);
  run.note(`${/Failover:.*?NODE`/.exec(status)?.[0]}\n${report}`);
  const counts = [...report.matchAll(/(\d+) replicas? of \w+ would wait/g)];
  return counts.reduce((all, [, count]) => all + Number(count), 0);
}

async function relieve(world: World, load: Load, run: Run): Promise<void> {
  const advice = await eventually("the status is green", WAIT_MS, async () => {
    await pause(6_000);
    return (
      /`skep[^`]* rebalance` would.*?\./.exec(flat(await world.manager.skepOk("status"))) ?? []
    );
  });
  run.note(advice[0] ?? "no rebalance is advised");
  if (advice.length > 0) await world.manager.skepOk("rebalance");
  await allServe(world, load);
}

async function cutEach(run: Run, orchestrator: Orchestrator, percent: 55 | 80) {
  const world = await World.start(run, orchestrator);
  const [load, isSkep] = [LOADS[percent], orchestrator === "skep"];
  for (const [name, replicas] of Object.entries(load)) await world.createWorkers(name, replicas);
  await allServe(world, load);
  await pause(5_000);
  const rows = [];
  for (const lost of world.hosts.nodes.toReversed()) {
    const full = `${world.fullness}%`;
    const waits = isSkep ? await forecast(world, lost, percent === 80, run) : undefined;
    const sinceMs = Date.now();
    lost.powerOff();
    await pause(OFF_MS);
    const expected = sum(load, load) - (waits ?? 0);
    if (isSkep)
      await eventually(`${expected} replicas serve`, WAIT_MS, async () => {
        const serving = await world.serving();
        assert.ok(sum(serving, load) === expected && serving.mail === 1, JSON.stringify(serving));
        return true;
      });
    const [serving, kills] = [await world.serving(), await world.killsSince(sinceMs)];
    const row = { orchestrator, full, lost: lost.name, kills: kills.length };
    const ofDatabase = kills.filter((name) => name === "db").length;
    rows.push({ ...row, ofDatabase, serving: `${sum(serving, load)} of ${sum(load, load)}` });
    run.note(JSON.stringify(rows.at(-1)));
    if (isSkep && kills.length > 0) run.fault(`without ${lost.name}, the kernel killed ${kills}`);
    if (waits) {
      const errors = await world.manager.dockerOk("service", "ps", "--no-trunc", "web", "jobs");
      assert.match(
        errors,
        /insufficient memory.*it needs 1\d\d MiB, and the node with the most free memory lacks/,
      );
    }
    await lost.powerOn();
    if (lost === world.hosts.first) break;
    if (isSkep) {
      await allServe(world, load);
      await relieve(world, load, run);
    } else await pause(15_000);
  }
  if (isSkep) await allServe(world, load);
  world.hosts.stop();
  return rows;
}

export const program = declare({
  needs: "hosts",
  options: {
    parts: some("what to play", ["55", "80", "leak"]),
    orchestrators: some("under which", ["skep", "swarm"]),
  },
  async run({ parts, orchestrators }, run) {
    const rows = [];
    for (const part of parts.filter((one) => one !== "leak"))
      for (const orchestrator of orchestrators)
        rows.push(...(await cutEach(run, orchestrator, Number(part))));
    if (rows.length > 0) console.table(rows);
    if (!parts.includes("leak") || !orchestrators.includes("skep")) return;
    const world = await World.start(run, "skep");
    await limits(world);
    await leak(world, run);
  },
});

/** Checks on hosts that limits rank the nodes, and what happens when a task leaks. */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { eventually } from "../../lib/wait.ts";
import type { Run } from "../../programs/program.ts";
import { MIB, WAIT_MS, type World } from "./world.ts";

const BESIDE_DB = "--constraint=node.hostname==host-1";
/** It gains 2 MiB a second, in processes that are smaller than PostgreSQL's. It ends after a kill. */
const LEAKER =
  "mkfifo /pipe; exec 3<>/pipe; " +
  'for i in 1 2 3 4 5; do dd if=/dev/zero of=/pipe bs=100M count=1 & large="$large $!"; done; ' +
  "while sleep 1 && kill -0 $large; do dd if=/dev/zero of=/pipe bs=2M count=1 & done; exit 1";

async function hostOf(world: World, service: string): Promise<string> {
  return await eventually(`${service} runs`, WAIT_MS, async () => {
    for (const host of world.running)
      if ((await world.containers(host, service)).length > 0) return host.name;
    return undefined;
  });
}

export async function limits(world: World): Promise<void> {
  // Now host-3 has the fewest tasks, also with one more.
  for (const name of ["host-1", "host-2"]) {
    const flags = [`--constraint=node.hostname==${name}`, "--replicas=2"];
    await world.createShell(`idle-${name}`, "exec sleep 1d", ...flags);
  }
  for (const name of ["one", "two"])
    await world.createShell(name, "exec sleep 1d", "--limit-memory=600m");
  assert.notEqual(await hostOf(world, "one"), await hostOf(world, "two"));
  await world.manager.dockerOk("service", "rm", "one", "two", "idle-host-1", "idle-host-2");
}

async function scoreOf(world: World, service: string): Promise<number> {
  const { first } = world.hosts;
  const [id] = await world.containers(first, service);
  const pid = await first.engine("inspect", "--format={{.State.Pid}}", id);
  return Number(readFileSync(first.file(`/proc/${pid}/oom_score_adj`), "utf8"));
}

export async function leak(world: World, run: Run): Promise<void> {
  const { first } = world.hosts;
  const status = async (): Promise<string> =>
    (await first.skep("status")).stdout.replace(/\s+/g, " ");
  const started = await world.sql("select pg_postmaster_start_time()");
  await world.createShell("own", "exec sleep 1d", BESIDE_DB, "--oom-score-adj=100");
  await world.createShell("leaker", LEAKER, BESIDE_DB, "--restart-condition=none");
  await eventually(
    "the score is raised",
    WAIT_MS,
    async () => (await scoreOf(world, "leaker")) === 800,
  );
  assert.deepEqual([await scoreOf(world, "db"), await scoreOf(world, "own")], [0, 100]);
  const sinceMs = Date.now();

  const warning = await eventually(
    "the status warns",
    WAIT_MS,
    async () =>
      /memory of host-1 is about to run out.*leaker has grown.*?\./.exec(await status())?.[0],
  );
  run.note(`at ${Math.round(first.usedBytes / MIB)} MiB: ${warning}`);
  assert.deepEqual(await world.killsSince(sinceMs), []);
  assert.equal((await world.containers(first, "leaker")).length, 1);

  await eventually("the leaker ends", WAIT_MS, async () => !(await world.serving()).leaker);
  run.note("the leaker has ended");
  assert.ok(!(await world.killsSince(sinceMs)).includes("db"));
  assert.equal(await world.sql("select pg_postmaster_start_time()"), started);
  const notice = await eventually("the kill stays known", WAIT_MS, async () => {
    const text = await status();
    const kill = /the kernel killed a task of leaker on host-1.*?UTC/.exec(text)?.[0];
    return !text.includes("about to run out") && kill;
  });
  run.note(notice);
  const leader = await world.hosts.leader();
  await eventually("the metric shows room again", WAIT_MS, async () => {
    const metrics = await leader.curl(`http://${leader.plan.metricsAddr}/metrics`);
    assert.match(metrics, /^skep_node_memory_room_bytes\{.*hostname="host-1".*\} \d+$/m);
    return true;
  });
}

/** Takes machines away under the writing clients, and checks what `skep.backup.restore` promises. */
import assert from "node:assert/strict";
import { createHmac } from "node:crypto";
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { setTimeout as pause } from "node:timers/promises";
import type { Machine } from "../../../lib/hosts/machines.ts";
import { eventually } from "../../../lib/wait.ts";
import type { Run } from "../../../programs/program.ts";
import { LOSSES } from "../../postgres-ha/plugs/losses.ts";
import { inTask, type Writer } from "./clients.ts";
import { setPace } from "./storage.ts";
import { PASSWORD, STORAGE_KEY, WAIT_MS, type World } from "./world.ts";

interface Stage {
  readonly world: World;
  readonly run: Run;
  /** Gitea's comes first. */
  readonly writers: readonly Writer[];
  readonly boundMs: number;
  readonly waitMs: number;
  readonly megabytes: number;
  /** The first machines that are still to be replaced. Only so many as there are spares will be. */
  readonly originals: Set<Machine>;
  /** Adds a line to the summary. */
  result(text: string): void;
}

const HANG_MS = 40_000;
/** On a busy machine a write may take seconds. One that waited for the storage would take 40. */
const MAX_STALL_MS = 10_000;

const seconds = (ms: number): string => `${(ms / 1_000).toFixed(1)} s`;
const homeOf = ({ world }: Stage, { application }: Writer): Promise<Machine> =>
  world.homeOf(application.volumes[0]);

/** Resolves when the status is green, and each service has a backup with one of its writes. */
async function settle({ world, writers }: Stage): Promise<void> {
  const sinceMs = Date.now();
  for (const writer of writers) {
    const { confirmedMs } = await writer.writesAfter(sinceMs);
    await world.backedUp(writer.application.volumes[0], confirmedMs);
  }
  await eventually("all is well", WAIT_MS, async () => {
    const { code, stdout } = await world.up[0].run("skep", "status");
    if (code !== 0) throw new Error(stdout);
    return true;
  });
}

/** Gives no command until the services are back. Resolves with the longest gap. */
async function lose(
  stage: Stage,
  kind: "power" | "cut",
  machine: Machine,
  { when, meanwhile }: { when?: () => Promise<unknown>; meanwhile?: () => Promise<void> } = {},
): Promise<number> {
  const { world, run, writers, boundMs, waitMs, result } = stage;
  const homes = await Promise.all(writers.map((writer) => homeOf(stage, writer)));
  const what = `${kind} ${machine.name}${(await world.leader()) === machine ? " (leader)" : ""}`;
  world.up = world.up.filter((one) => one !== machine);
  const forecast = await world.up[0].run("skep", "status", "--without", machine.name);
  run.note(`${what} begins\n${forecast.stdout}`);
  await when?.();
  const lostMs = Date.now();
  LOSSES[kind].lose(machine, world.servers.lan);
  const goneMs = Date.now();
  await meanwhile?.();
  const gaps = writers.map(async (writer, at) => {
    const { service } = writer.application;
    const { confirmedMs } = await writer.writesAfter(goneMs, waitMs + WAIT_MS);
    const home = await homeOf(stage, writer);
    const lost = await writer.takeLost(home);
    const oldestMs = lostMs - (lost[0]?.confirmedMs ?? lostMs);
    const place = home === homes[at] ? "stays" : `is back on ${home.name}`;
    const loss =
      lost.length === 0 ? "no write" : `${lost.length} writes of the last ${seconds(oldestMs)}`;
    result(`${what}: ${service} ${place}, gap ${seconds(confirmedMs - lostMs)}, ${loss} lost`);
    const mayLose = homes[at] === machine && oldestMs <= boundMs;
    if (lost.some(({ sentMs }) => !mayLose || sentMs > goneMs))
      run.fault(`${what}: ${service} has lost writes outside the bound`);
    if (homes[at] !== machine && home !== homes[at]) run.fault(`${what}: ${service} has moved`);
    return confirmedMs - lostMs;
  });
  const gapMs = Math.max(...(await Promise.all(gaps)));
  if (homes.includes(machine)) {
    const { stdout } = await world.up[0].run("skep", "status");
    run.note(stdout);
    if (!/can't\s+stop\s+a\s+lost\s+machine/.test(stdout))
      run.fault(`${what}: the status does not tell of the restore`);
  }
  return gapMs;
}

async function expectNoLoss(stage: Stage, what: string): Promise<void> {
  const sinceMs = Date.now();
  for (const writer of stage.writers) {
    await writer.writesAfter(sinceMs);
    const { length } = await writer.takeLost(await homeOf(stage, writer));
    if (length > 0) stage.run.fault(`${what}: ${writer.application.service} lost ${length} writes`);
  }
}

/** Prefers a machine with data. */
async function nextOriginal(stage: Stage): Promise<Machine> {
  const homes = await Promise.all(stage.writers.map((writer) => homeOf(stage, writer)));
  return [...homes, ...stage.originals].find((one) => stage.originals.has(one));
}

async function replace(stage: Stage, old: Machine): Promise<void> {
  const { world, run, result } = stage;
  const [spare, sinceMs] = [world.spares.shift(), Date.now()];
  run.note(await world.skep("node", "replace", old.name, spare.login, "--yes"));
  result(`${spare.name} has replaced ${old.name} in ${seconds(Date.now() - sinceMs)}`);
  stage.originals.delete(old);
  world.up = [...world.up, spare];
  const nodes = (await world.read("/nodes")).map(
    ({ Description, Spec, Status }) => `${Description.Hostname} ${Spec.Role} ${Status.State}`,
  );
  assert.deepEqual(nodes.sort(), world.up.map(({ name }) => `${name} manager ready`).sort());
  await expectNoLoss(stage, `the replacement of ${old.name}`);
}

async function unchanged(stage: Stage): Promise<void> {
  await Promise.all(stage.writers.map((writer) => writer.stop()));
  await awaitSkips(stage).finally(() => {
    for (const writer of stage.writers) writer.start();
  });
}

async function awaitSkips({ world, writers, result }: Stage): Promise<void> {
  for (const { application } of writers) {
    const [volume] = application.volumes;
    let { Last } = (await world.backedUp(volume, 0)).Backup;
    const sinceMs = Date.now();
    // A database may write for a while after its last client.
    const isSkipped = async (): Promise<boolean> => {
      const before = Last;
      ({ Last } = (await world.backedUp(volume, Date.parse(before.Time) + 1)).Backup);
      return Last.Snapshot === before.Snapshot;
    };
    await eventually(`a run of ${volume} is skipped`, WAIT_MS, isSkipped);
    const home = await world.homeOf(volume);
    const after = seconds(Date.now() - sinceMs);
    result(`unchanged: ${volume} on ${home.name} has a run without a pause after ${after}`);
  }
}

/** Looks often, because a step of a backup may be short. */
async function catchMoment(what: string, holds: () => unknown): Promise<void> {
  for (const endMs = Date.now() + WAIT_MS; !holds(); await pause(10))
    assert.ok(Date.now() < endMs, `never: ${what}`);
}

const isPausing = (machine: Machine): boolean =>
  existsSync(machine.file("/var/lib/skep/paused-tasks.json"));

/** A file of 40 MB arrives during a backup, and later the storage hangs from a pause on. */
async function storage(stage: Stage): Promise<void> {
  const { world, run, writers, result } = stage;
  await settle(stage);
  const machine = await homeOf(stage, writers[0]);
  const measure = async (what: string, disturb: () => Promise<unknown>): Promise<void> => {
    for (const writer of writers) writer.longestStallMs = 0;
    await disturb();
    await settle(stage);
    for (const { application, longestStallMs } of writers) {
      result(`${what}: the longest stall of ${application.service} is ${seconds(longestStallMs)}`);
      if (longestStallMs > MAX_STALL_MS) run.fault(`${what}: ${application.service} has stalled`);
    }
  };
  await measure("40 MB at 1 MB/s", async () => {
    await catchMoment("a backup runs", () => resticProcess(machine, "backup"));
    const arrive = "head -c 40000000 /dev/urandom >/uploads/large";
    await inTask(machine, writers[0].application.service, arrive);
  });
  await measure(`a hang of ${seconds(HANG_MS)}`, async () => {
    await catchMoment("a pause begins", () => isPausing(machine));
    setPace(world.storage, "hanging");
    await pause(HANG_MS);
    setPace(world.storage, "slow");
  });
}

/** Gitea's machine loses its power while its task is frozen, and boots again after the restore. */
async function frozen(stage: Stage): Promise<void> {
  const { world, writers } = stage;
  await settle(stage);
  const machine = await homeOf(stage, writers[0]);
  const mirrors = (): Promise<string> =>
    machine.runOk("find", "/var/lib/docker", "-maxdepth", "1", "-name", "skep-mirrors*");
  assert.notEqual(await mirrors(), "");
  machine.realDisk.sync();
  const slice = machine.file("/sys/fs/cgroup/system.slice");
  const id = await machine.engine("ps", "-q", "--no-trunc", "--filter", "name=forge_gitea");
  const isFrozen = (): boolean =>
    readFileSync(`${slice}/docker-${id}.scope/cgroup.events`, "utf8").includes("frozen 1");
  try {
    await lose(stage, "power", machine, { when: () => catchMoment("Gitea is frozen", isFrozen) });
  } finally {
    await machine.powerOn();
    world.up = [...world.up, machine];
  }
  await eventually("it has no mirror and no paused task", WAIT_MS, async () => {
    const paused = await machine.engine("ps", "-q", "--filter", "status=paused");
    return paused === "" && !isPausing(machine) && (await mirrors()) === "";
  });
  await expectNoLoss(stage, `the return of ${machine.name}`);
}

/** Gitea's machine loses its power during an upload. The new home's backups must count at once. */
async function locked(stage: Stage): Promise<void> {
  const { world, writers, result } = stage;
  await settle(stage);
  const machine = await homeOf(stage, writers[0]);
  const locks = world.storage.file("/backups/_forge.forge_data/locks");
  const hasLock = (): boolean => readdirSync(locks).some((name) => name.length === 64);
  const when = async (): Promise<void> => {
    await catchMoment("no backup runs", () => !hasLock());
    await catchMoment("a pause begins", () => isPausing(machine) && !hasLock());
    await catchMoment("an upload begins", () => hasLock() && resticProcess(machine, "backup"));
  };
  try {
    await lose(stage, "power", machine, { when });
    assert.ok(hasLock(), "the machine has left no lock");
    const { Backup } = await world.backedUp("forge_data", Date.now());
    result(`locked: the new home has a backup, and warns: ${Backup.Warning}`);
  } finally {
    await machine.powerOn();
    world.up = [...world.up, machine];
  }
  await expectNoLoss(stage, `the return of ${machine.name}`);
}

async function drill(stage: Stage): Promise<void> {
  await settle(stage);
  await stage.world.skep("backup", "now");
  const report = await stage.world.skep("backup", "drill");
  stage.run.note(report);
  for (const volume of stage.writers.flatMap(({ application }) => application.volumes))
    assert.match(report, new RegExp(`${volume} +restored`));
}

async function cut(stage: Stage): Promise<void> {
  const { world, writers } = stage;
  await settle(stage);
  const { service } = writers[0].application;
  const machine = await homeOf(stage, writers[0]);
  try {
    await lose(stage, "cut", machine);
    // Nothing stops the task on that machine.
    await inTask(machine, service, "echo late >/uploads/after-the-cut; sync");
  } finally {
    LOSSES.cut.regain(machine, world.servers.lan);
    world.up = [...world.up, machine];
  }
  await eventually("the old task has ended, and its data are an old copy", WAIT_MS, async () => {
    const running = await machine.engine("ps", "-q", "--filter", `name=${service}`);
    const [copy] = /^forge_uploads\.old\.\S+/m.exec(await machine.engine("volume", "ls", "-q"));
    const folder = await machine.engine("volume", "inspect", "-f", "{{.Mountpoint}}", copy);
    return running === "" && (await machine.runOk("cat", `${folder}/after-the-cut`)) === "late";
  });
  assert.notEqual(await homeOf(stage, writers[0]), machine);
  await expectNoLoss(stage, `the return of ${machine.name}`);
}

/** Returns the machine's id of a restic that runs this command. */
function resticProcess(machine: Machine, command: "backup" | "restore"): string | undefined {
  return readdirSync(machine.file("/proc")).find((pid) => {
    try {
      return new RegExp(`^restic\0.*\0${command}\0`).test(
        readFileSync(machine.file(`/proc/${pid}/cmdline`), "utf8"),
      );
    } catch {
      return false; // no process, or one that has ended
    }
  });
}

/** Holds the restore's restic, so that the restore can't end before the election. */
async function changeLeader({ world, waitMs, result }: Stage): Promise<void> {
  const endMs = Date.now() + waitMs + 4 * WAIT_MS;
  let target: Machine | undefined;
  let pid: string | undefined;
  for (let tries = 0; pid === undefined; await pause(100)) {
    assert.ok(Date.now() < endMs, "no restore begins");
    target = world.up[tries++ % world.up.length];
    pid = resticProcess(target, "restore");
  }
  await target.runOk("kill", "-STOP", pid);
  const before = await world.leader();
  const after = await eventually("another manager leads", WAIT_MS, async () => {
    await before.runOk("systemctl", "restart", "skepd");
    const leader = await world.leader();
    return leader !== before && leader;
  });
  // If the leader was the target, restic has ended with its skepd.
  if (target !== before) await target.runOk("kill", "-CONT", pid);
  result(`leader: ${after.name} follows ${before.name} during the restore on ${target.name}`);
}

async function leader(stage: Stage): Promise<void> {
  await settle(stage);
  const machine = await homeOf(stage, stage.writers[0]);
  await lose(stage, "power", machine, { meanwhile: () => changeLeader(stage) });
  await replace(stage, machine);
}

async function power(stage: Stage): Promise<void> {
  while (stage.world.spares.length > 0) {
    await settle(stage);
    const machine = await nextOriginal(stage);
    await lose(stage, "power", machine);
    await replace(stage, machine);
  }
}

async function speed(stage: Stage): Promise<void> {
  const { world, writers, megabytes, waitMs, result } = stage;
  const [writer] = writers;
  setPace(world.storage, "fast");
  const machine = await homeOf(stage, writer);
  const fill = `head -c ${megabytes * 1e6} /dev/urandom >/uploads/ballast; sync`;
  await inTask(machine, writer.application.service, fill);
  await world.backedUp("forge_uploads", Date.now(), 5 * WAIT_MS);
  await settle(stage);
  const gapMs = await lose(stage, "power", machine);
  const target = await homeOf(stage, writer);
  for (const file of [STORAGE_KEY, "/root/.ssh/known_hosts"])
    target.write(file, readFileSync(world.servers.laptop.file(file), "utf8"), 0o600);
  const host = `root@${world.storage.station.address}`;
  const password = `RESTIC_PASSWORD=${createHmac("sha256", PASSWORD).update("forge").digest("hex")}`;
  const ssh = ["-o", `sftp.command=ssh -i ${STORAGE_KEY} ${host} -s sftp`];
  const restic = [
    "restic",
    "-r",
    `sftp:${host}:/backups/_forge.forge_uploads`,
    "--no-lock",
    ...ssh,
  ];
  // The backups of the restored volume would take the processors from plain restic.
  await world.skep("service", "update", "-d", "--label-add", "skep.backup=manual", "forge_gitea");
  await eventually(
    "no backup runs",
    5 * WAIT_MS,
    async () => !(await world.volume("forge_uploads")).Backup.IsRunning,
  );
  const sinceMs = Date.now();
  const restore = ["restore", "latest", "--target", "/var/lib/docker/plain"];
  await target.runOk("env", password, ...restic, ...restore);
  const plainMs = Date.now() - sinceMs;
  const ratio = ((gapMs - waitMs) / plainMs).toFixed(2);
  result(
    `speed: with ${megabytes} MB, the site is back ${seconds(gapMs - waitMs)} after the wait. ` +
      `That is ${ratio} times the ${seconds(plainMs)} of plain restic; the aim is 1.3`,
  );
}

/** No step can follow `speed`, which leaves a machine off. */
export const STEPS = { unchanged, storage, drill, cut, frozen, locked, leader, power, speed };

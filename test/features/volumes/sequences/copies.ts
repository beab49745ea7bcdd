/** No move, restore or timer deletes a volume's last copy, or hides it from the operator. */
import assert from "node:assert/strict";
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { addressFlags, wipe } from "../../../lib/cluster.ts";
import { BUSYBOX_IMAGE } from "../../../lib/engine.ts";
import type { Host } from "../../../lib/hosts.ts";
import { eventually } from "../../../lib/wait.ts";
import { ok, refused, type Sequences, SOON_MS, type Stage } from "./stage.ts";

interface Copy {
  readonly ID: string;
  readonly Node: string;
  readonly Name: string;
  readonly Role: string;
}

/** Nodes report, and the leader decides on a deletion, well within this time. */
const QUIET_S = "20";
const FILES = ["--mount", "source=vol,target=/data", "--init", BUSYBOX_IMAGE, "sleep", "100d"];
const POSTGRES = ["--mount", "source=vol,target=/var/lib/postgresql/data", "pg"];

/** Starts the service `db` with the volume `vol` on host-2. No constraint keeps it there. */
async function createDb(stage: Stage, ...words: readonly string[]): Promise<void> {
  const { manager } = stage;
  const availability = async (value: string): Promise<void> => {
    for (const name of ["host-1", "host-3"]) {
      await manager.dockerOk("node", "update", "--availability", value, name);
    }
  };
  await availability("pause");
  const flags = ["--detach", "--no-resolve-image", "--restart-delay", "100ms"];
  await manager.dockerOk("service", "create", "--name", "db", ...flags, ...words);
  await stage.container("db", stage.host(2));
  await availability("active");
}

/** Returns the flags of a service that is backed up into a folder which all hosts see. */
async function backupFlags({ manager, hosts }: Stage): Promise<readonly string[]> {
  const repository = join(hosts.folder, "backups");
  mkdirSync(repository);
  const flags = ["--label=skep.backup=manual"];
  for (const [Name, text] of Object.entries({ repository, password: "password" })) {
    await manager.api("/secrets/create", { method: "POST", body: { Name, Data: btoa(text) } });
    flags.push(`--label=skep.backup.${Name}=${Name}`);
  }
  return flags;
}

const write = (stage: Stage, file: string) => stage.exec("db", `touch /data/${file}; sync`);
const files = async (stage: Stage) => (await stage.exec("db", "ls /data")).replaceAll("\n", " ");
const insert = (stage: Stage, id: string) =>
  stage.sql("db", `insert into written values ('${id}')`);
const rows = (stage: Stage) =>
  stage.sql("db", "select string_agg(id, ' ' order by id) from written");

async function copies(stage: Stage): Promise<readonly Copy[]> {
  const { stdout } = await stage.skep("volume", "ls", "--json");
  const volumes: { Name: string; Copies?: Copy[] }[] = JSON.parse(stdout);
  return volumes.find(({ Name }) => Name === "vol")?.Copies ?? [];
}

/** Waits until `skep volume ls` lists an old copy that the host's engine really has. */
function oldCopyOn(stage: Stage, host: Host): Promise<Copy> {
  return eventually(`${host.name} has an old copy`, SOON_MS, async () => {
    const names = (await host.engine("volume", "ls", "-q")).split("\n");
    const all = await copies(stage);
    const copy = all.find((one) => one.Node === host.name && one.Role === "old");
    assert.ok(copy && names.includes(copy.Name), JSON.stringify({ all, names }));
    return copy;
  });
}

/** Gives timers their chance, and prunes. Only skepd's socket spares a copy that 0.3.0 has made. */
async function keepsOldCopy(stage: Stage, host: Host, madeBy?: "0.3.0"): Promise<Copy> {
  const copy = await oldCopyOn(stage, host);
  await host.runOk("sleep", QUIET_S);
  await host.dockerOk("volume", "prune", "-af");
  if (madeBy === undefined) await host.engine("volume", "prune", "-af");
  assert.equal((await oldCopyOn(stage, host)).ID, copy.ID);
  return copy;
}

async function use(stage: Stage, { Node, ID }: Copy): Promise<void> {
  await ok(stage.skep("volume", "use", "vol", Node, "--copy", ID));
  await stage.container("db", stage.hosts.named(Node));
}

/** Waits until the first command of `skep volume` in the text uses the host's copy, and runs it. */
async function followAdvice(stage: Stage, host: Host, read: () => Promise<string>): Promise<void> {
  const command = await eventually("the first advice is to use the copy", SOON_MS, async () => {
    const text = await read();
    const [, first = ""] = /skep (volume [^`\n]+)/.exec(text) ?? [];
    assert.ok(first.startsWith("volume use vol ") && text.includes(host.name), text);
    return first;
  });
  await ok(stage.skep(...command.trim().split(" ")));
  await stage.container("db", host);
}

const taskErrors = (stage: Stage) => () =>
  stage.manager.dockerOk("service", "ps", "--no-trunc", "--format", "{{.Error}}", "db");

/** Moves `vol` from host-2 to host-3, which dies. Eight days pass. */
async function loseNewHome(stage: Stage, ...flags: readonly string[]): Promise<void> {
  await createDb(stage, ...flags, ...FILES);
  await write(stage, "first");
  await ok(stage.skep("volume", "move", "vol", "host-3"));
  await oldCopyOn(stage, stage.host(2));
  stage.host(3).powerOff();
  await stage.daysLater(8);
}

export const COPIES: Sequences = {
  D1: {
    title: "the last copy outlasts a forget, eight days after its successor's death",
    hosts: {},
    async play(stage) {
      await loseNewHome(stage);
      await eventually("the task waits", SOON_MS, async () =>
        (await taskErrors(stage)()).includes("skep volume"),
      );
      await ok(stage.skep("volume", "forget", "vol"));
      await stage.container("db");
      await stage.daysLater(8);
      await use(stage, await keepsOldCopy(stage, stage.host(2)));
      assert.equal(await files(stage), "first");
    },
  },

  "D1-advice": {
    title: "the first advice for a task whose home is dead brings back the old copy",
    hosts: {},
    async play(stage) {
      await loseNewHome(stage);
      await followAdvice(stage, stage.host(2), taskErrors(stage));
      assert.equal(await files(stage), "first");
    },
  },

  "D1-anywhere": {
    title: "the last copy outlasts a failover to an empty volume",
    hosts: {},
    async play(stage) {
      await loseNewHome(stage, "--label=skep.volume=anywhere");
      await stage.container("db");
      await stage.daysLater(8);
      await use(stage, await keepsOldCopy(stage, stage.host(2)));
      assert.equal(await files(stage), "first");
    },
  },

  D2: {
    title: "rows that no backup has stay on a repaired node until the operator deletes them",
    hosts: {},
    postgres: true,
    async play(stage) {
      const home = stage.host(2);
      await createDb(stage, ...(await backupFlags(stage)), ...POSTGRES);
      await insert(stage, "first");
      await ok(stage.skep("volume", "backup", "vol"));
      await insert(stage, "second");
      home.powerOff();
      await eventually("the task waits", SOON_MS, async () =>
        (await taskErrors(stage)()).includes("--home-is-off"),
      );
      await ok(stage.skep("volume", "restore", "vol", "--home-is-off"));
      assert.equal(await rows(stage), "first");
      const { host: restored } = await stage.container("db");

      await stage.daysLater(8);
      await home.powerOn();
      await oldCopyOn(stage, home);
      await stage.daysLater(8);
      await use(stage, await keepsOldCopy(stage, home));
      assert.equal(await rows(stage), "first second");

      const { ID, Name } = await oldCopyOn(stage, restored);
      await ok(stage.skep("volume", "discard", "--yes", "vol", "--copy", ID));
      await eventually("the copy is deleted", SOON_MS, async () => {
        return !(await restored.engine("volume", "ls", "-q")).includes(Name);
      });
      assert.equal(await rows(stage), "first second");
    },
  },

  D3: {
    title: "a database keeps running when a restored cluster expects it on another node",
    hosts: {},
    postgres: true,
    async play(stage) {
      const { manager } = stage;
      const backup = join(stage.hosts.folder, "cluster.backup");
      await createDb(stage, ...POSTGRES);
      await insert(stage, "first");
      await ok(stage.skep("backup", "create", backup));
      await ok(stage.skep("volume", "move", "vol", "host-3"));
      await insert(stage, "second");
      const { id } = await stage.container("db", stage.host(3));

      manager.powerOff();
      wipe(manager);
      await manager.powerOn();
      await ok(stage.skep("backup", "restore", backup, ...addressFlags(manager)));
      await stage.ready();
      await manager.runOk("sleep", QUIET_S);
      assert.deepEqual(
        (await stage.containers("db")).map((one) => one.id),
        [id],
      );
      await insert(stage, "third");

      await followAdvice(stage, stage.host(3), () => refused(stage.skep("status")));
      await eventually("the service has its task", SOON_MS, async () =>
        (await manager.dockerOk("service", "ls")).includes(" 1/1 "),
      );
      assert.equal(await rows(stage), "first second third");
    },
  },

  D4: {
    title: "the first advice names the volume of a node that has left, rebooted and joined again",
    hosts: {},
    async play(stage) {
      const [manager, home] = [stage.manager, stage.host(2)];
      await createDb(stage, ...(await backupFlags(stage)), ...FILES);
      await write(stage, "first");
      await ok(stage.skep("volume", "backup", "vol"));
      await write(stage, "second");
      await home.dockerOk("swarm", "leave");
      await home.reboot();
      await manager.dockerOk("node", "rm", "--force", home.name);
      const token = await manager.dockerOk("swarm", "join-token", "-q", "worker");
      await home.dockerOk(
        "swarm",
        "join",
        "--token",
        token,
        ...addressFlags(home),
        manager.controlAddr,
      );
      await followAdvice(stage, home, taskErrors(stage));
      assert.equal(await files(stage), "first second");
    },
  },

  D8: {
    title: "a restore that another container would block is refused before the task stops",
    hosts: {},
    async play(stage) {
      const home = stage.host(2);
      await createDb(stage, ...(await backupFlags(stage)), ...FILES);
      await write(stage, "first");
      await ok(stage.skep("volume", "backup", "vol"));
      await write(stage, "second");
      const { id } = await stage.container("db");
      await home.dockerOk(
        "run",
        "-d",
        "--name=reader",
        "-v",
        "vol:/d:ro",
        BUSYBOX_IMAGE,
        "sleep",
        "1d",
      );
      assert.match(await refused(stage.skep("volume", "restore", "vol")), /container/);
      await home.dockerOk("volume", "prune", "-af");
      assert.equal((await stage.container("db")).id, id);
      assert.equal(await files(stage), "first second");

      await home.dockerOk("rm", "-f", "reader");
      await ok(stage.skep("volume", "restore", "vol"));
      assert.equal(await files(stage), "first");
      await use(stage, await keepsOldCopy(stage, home));
      assert.equal(await files(stage), "first second");
    },
  },

  "upgrade-old-copy": {
    title: "an old copy that a cluster of 0.3.0 has left is listed and usable after the upgrade",
    hosts: { release: "0.3.0" },
    async play(stage) {
      await createDb(stage, ...FILES);
      await write(stage, "first");
      await ok(stage.releasedSkep("0.3.0", "/", "volume", "move", "vol", "host-3"));
      await write(stage, "second");
      await stage.upgradeAll();
      await use(stage, await keepsOldCopy(stage, stage.host(2), "0.3.0"));
      assert.equal(await files(stage), "first");
      await oldCopyOn(stage, stage.host(3));
    },
  },
};

/** The promises of docs/guides/postgres-ha.md. Each step begins and ends with a whole database. */
import assert from "node:assert/strict";
import { cpSync, rmSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { eventually } from "../../lib/wait.ts";
import { type Container, ok } from "../volumes/sequences/stage.ts";
import { APPLICATIONS } from "./applications.ts";
import { ARCHIVE } from "./archive.ts";
import { asAdmin, Database, inside, SETTLE_MS, type Step } from "./database.ts";
import { DISKS } from "./disks.ts";
import { RECIPES } from "./recipes.ts";
import { APP_URL, PROJECT } from "./stack.ts";

/** Longer than Patroni's ttl, and than several runs of the health check. */
const TROUBLE_MS = 25_000;

/** A check that has not failed can't end its task, however long the trouble lasts. */
async function assertStayHealthy(members: readonly Container[]): Promise<void> {
  await pause(TROUBLE_MS);
  const format = "{{.State.Running}} {{.State.Health.Status}} {{.State.Health.FailingStreak}}";
  for (const { host, id } of members)
    assert.equal(await host.engine("inspect", "--format", format, id), "true healthy 0");
}

/** The scenario has deployed the folder of 0.5.0 for this step. */
const upgrade: Step = async (db) => {
  const ids = async () => inside((await db.roles()).primary, "sh", "-c", "id -u; id -g");
  const before = await ids();
  const sinceMs = Date.now();
  cpSync(PROJECT, db.folder, { recursive: true });
  await db.type("skep up");
  await db.whole();
  assert.equal(await ids(), before);
  assert.equal(await db.sql("SHOW tcp_keepalives_idle"), "10");
  return `the stack of 0.5.0 takes today's folder, and writes pause for ${await db.gapSince(sinceMs)} s`;
};

const writes: Step = async (db) => {
  const insert = `psql ${APP_URL} -qAtc "INSERT INTO writes VALUES ($n) RETURNING inet_server_addr()"`;
  const servers = (await db.inApp("bash", "-ec", `for n in {1..9}; do ${insert}; done`)).split(
    "\n",
  );
  const addresses = await inside((await db.roles()).primary, "hostname", "-I");
  assert.equal(servers.filter((one) => addresses.split(" ").includes(one)).length, 9);
  return "nine writes to db reach the primary";
};

const closed: Step = async (db) => {
  const tries = (targets: string) =>
    db.inApp(
      "bash",
      "-c",
      `for to in ${targets}; do (: </dev/tcp/$to) 2>/dev/null && echo $to; done; :`,
    );
  const open = await tries("db{,1,2,3}/{5432,8008} etcd{,1,2,3}/{2379,2380,2381}");
  assert.deepEqual(open.split("\n"), ["db/5432", "db1/5432", "db2/5432", "db3/5432"]);
  for (const user of ["app", "postgres", "replicator"]) {
    const login = db.inApp("psql", `postgresql://${user}:wrong@db/app`, "-c", "");
    await assert.rejects(login, /password authentication failed/);
  }
  const post =
    'curl -s -o /dev/null -w "%{http_code}" -X POST "$(cat /dev/shm/address):8008/reload"';
  assert.equal(await inside((await db.roles()).primary, "sh", "-c", post), "401");
  return "an application reaches neither Patroni nor etcd, and needs a password";
};

const metrics: Step = async ({ stage: { manager } }) => {
  const found = await manager.curl(`http://${manager.plan.metricsAddr}/skep/v1/prometheus/targets`);
  const targets = JSON.parse(found)
    .filter(({ labels }) => labels.service === "pg_db")
    .flatMap((group) => group.targets);
  const run = ["run", "--rm", "--network", "pg_metrics", "pg-postgres", "bash", "-c"];
  const scrapes = targets.map((target) => `curl -sf ${target}/metrics;`).join(" ");
  const roles = (await manager.dockerOk(...run, scrapes)).match(/(?<=^patroni_primary\S+ )\d/gm);
  assert.deepEqual(roles.sort(), ["0", "0", "1"]);
  const addresses = (await manager.dockerOk("network", "inspect", "--verbose", "pg_members")).match(
    /(?<="(?:IPv4Address|EndpointIP)": ")[\d.]+/g,
  );
  assert(addresses.length >= 3);
  const closed = `{etcd1,db1,${addresses}}/{2379,8008}`;
  const tries = `for to in ${closed}; do timeout 2 bash -c ": </dev/tcp/$to" && echo $to & done; wait`;
  assert.equal(await manager.dockerOk(...run, tries), "");
  // The shipped Prometheus asks from the host's network.
  for (const target of targets)
    assert.match(await manager.curl(`http://${target}/metrics`), /^postgres_disk_stalled 0$/m);
  return "the discovery lists each member's metrics, on a network without etcd";
};

const update: Step = async (db) => {
  const sinceMs = Date.now();
  const timeline = async () =>
    Number(
      await asAdmin(
        (await db.roles()).primary,
        "SELECT ('x' || left(pg_walfile_name(pg_current_wal_lsn()), 8))::bit(32)::int",
      ),
    );
  const before = await timeline();
  await db.skep("service", "restart", "pg_db", "pg_etcd");
  await db.whole();
  assert.equal(await timeline(), before + 1, "the database did not switch over once");
  return `an update of both programs pauses writes for ${await db.gapSince(sinceMs)} s (aim: 5 s)`;
};

const powerCut: Step = async (db) => {
  const host = await db.primaryAwayFromClient();
  const sinceMs = Date.now();
  host.powerOff();
  const gap = await db.gapSince(sinceMs).finally(() => host.powerOn());
  return `the primary's power cut pauses writes for ${gap} s (aim: 30 s)`;
};

const lag: Step = async (db) => {
  const { primary, standbys } = await db.roles();
  const [slow] = standbys;
  // Patroni would undo pg_wal_replay_pause().
  const pid = await asAdmin(
    slow,
    "SELECT pid FROM pg_stat_activity WHERE backend_type = 'startup'",
  );
  const signal = (name: string) => inside(slow, "bash", "-c", `kill -${name} ${pid}`);
  await signal("STOP");
  const skip = "SELECT pg_logical_emit_message(false, '', ''), pg_switch_wal();";
  await asAdmin(primary, skip.repeat(6));
  try {
    await assertStayHealthy([slow]);
    await eventually("the lag is a problem", TROUBLE_MS, async () =>
      (await db.problems()).some(({ cause }) =>
        cause.includes(`on ${slow.host.name} neither serves`),
      ),
    );
    // Without this file, the member is checked as at its start.
    await inside(slow, "rm", "/dev/shm/joined");
    await assert.rejects(inside(slow, "member", "health"));
  } finally {
    await signal("CONT");
  }
  await eventually("it has caught up", SETTLE_MS, () => inside(slow, "member", "health"));
  return "a standby that lags runs on, is a problem, and would not become healthy";
};

const noEtcd: Step = async (db) => {
  const members = await db.members();
  await db.skep("service", "scale", "pg_etcd=0");
  const sinceMs = Date.now();
  await assertStayHealthy(members);
  const gap = await db.gapSince(sinceMs);
  await db.skep("service", "scale", "pg_etcd=3");
  await db.whole();
  assert.deepEqual(await db.members(), members);
  return `without etcd the members run on, and writes pause for ${gap} s`;
};

const lostMember: Step = async (db) => {
  const host = db.stage.host(3);
  const names = (await host.engine("volume", "ls", "-q")).match(/^pg_(db|etcd)\d$/gm) ?? [];
  assert.equal(names.length, 2);
  const sinceMs = Date.now();
  host.powerOff();
  const command = `skep volume forget ${names.sort().join(" ")}`;
  await eventually("the advice is to start empty", SETTLE_MS, async () => {
    const { next } = (await db.problems()).find(({ kind }) => kind === "lost-node");
    const words = (line: string) => line.split(" ").sort();
    assert.deepEqual(
      next.alternatives.map((one) => words(one.command)),
      [words(command)],
    );
    assert.doesNotMatch(JSON.stringify(next), /backup|loses/);
    return true;
  });
  console.log((await db.stage.skep("status")).stdout);
  await db.skep(...command.split(" ").slice(1));
  // The machine stands in for a new one. It keeps its images, which would take long to copy.
  for (const name of names) {
    for (const folder of ["postgres", "etcd"])
      rmSync(join(host.folder, "engine/data/volumes", name, "_data", folder), {
        recursive: true,
        force: true,
      });
  }
  await host.powerOn();
  await db.whole();
  for (const service of ["pg_db", "pg_etcd"]) {
    const { id } = (await db.stage.containers(service)).find((one) => one.host === host);
    assert.match(await host.engine("logs", id), /is empty: it waits/);
  }
  await db.gapSince(sinceMs);
  return "the members of a lost machine come back empty, and join";
};

const coldStart: Step = async (db) => {
  const { stage } = db;
  for (const host of stage.hosts.nodes) host.powerOff();
  const sinceMs = Date.now();
  await Promise.all(stage.hosts.nodes.map((host) => host.powerOn()));
  await stage.ready();
  await eventually("the client runs", SETTLE_MS, () => stage.manager.dockerOk("start", "pg-app"));
  await db.startWriter();
  return `after a power cut of all three, writes go on in ${await db.gapSince(sinceMs)} s`;
};

async function load(db: Database): Promise<void> {
  await db.skep("exec", `${db.name}_backup`, "dump", "load", "/data/dump");
}

async function backUp(db: Database): Promise<void> {
  const said = await ok(db.stage.skep("volume", "backup", "--stack", "pg"));
  assert.deepEqual(said.match(/Backed up \S+/g), ["Backed up pg_dump"]);
  assert.doesNotMatch(said, /were paused/);
}

const restore: Step = async (db) => {
  await db.sql("CREATE TABLE kept AS SELECT 'saved' AS word");
  const sinceMs = Date.now();
  await backUp(db);
  const gap = await db.gapSince(sinceMs);
  await db.sql("DROP TABLE kept");
  await inside(await db.stage.container("pg_backup"), "rm", "-r", "/data/dump");
  await db.skep("volume", "restore", "pg_dump", "--yes");
  await assert.rejects(load(db), /being accessed by other users/);
  await db.stage.manager.dockerOk("restart", "--timeout", "0", "pg-app");
  await load(db);
  assert.equal(await db.sql("TABLE kept"), "saved");
  await db.inApp("rm", "/data/confirmed");
  await db.startWriter();
  return `a backup pauses writes for ${gap} s, has only the dump, and restores`;
};

const secondCopy: Step = async (db) => {
  const confirmed = await db.confirmed();
  await backUp(db);
  const copy = new Database(db.stage, "copy");
  await copy.up();
  const volumes = (await db.skep("volume", "ls")).match(/^(pg|copy)_\S+/gm);
  const own = ["db1", "db2", "db3", "dump", "etcd1", "etcd2", "etcd3"];
  assert.deepEqual(
    volumes,
    ["copy", "pg"].flatMap((stack) => own.map((one) => `${stack}_${one}`)),
  );
  await assert.rejects(copy.sql("TABLE writes"), /does not exist/);
  await copy.skep("volume", "restore", "copy_dump", "--from", "pg_dump", "--yes");
  await load(copy);
  await copy.has(confirmed);
  await db.stage.manager.dockerOk("rm", "--force", "copy-app");
  await copy.skep("stack", "rm", "copy");
  return "a second copy has its own volumes, starts empty, and takes the first one's backup";
};

export const STEPS: Readonly<Record<string, Step>> = {
  upgrade,
  writes,
  closed,
  metrics,
  update,
  "power-cut": powerCut,
  lag,
  "no-etcd": noEtcd,
  restore,
  "second-copy": secondCopy,
  "lost-member": lostMember,
  "cold-start": coldStart,
  ...RECIPES,
  ...APPLICATIONS,
  ...DISKS,
  // The archive stays on, so these come last.
  ...ARCHIVE,
};

/** These change the files of a host that is off, or count on its page cache. */
export const WITHOUT_DISKS = [
  "lost-member",
  "cold-start",
  "empty-etcd",
  "two-lost",
  "standbys-lost",
];

/** The repairs and changes of docs/guides/postgres-ha.md, with the commands that it prints. */
import assert from "node:assert/strict";
import { rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { addressFlags } from "../../lib/cluster.ts";
import type { Host } from "../../lib/hosts.ts";
import { eventually } from "../../lib/wait.ts";
import type { Container } from "../volumes/sequences/stage.ts";
import { asAdmin, type Database, inside, logOf, SETTLE_MS, type Step } from "./database.ts";
import { SECRETS } from "./stack.ts";

const ELECTION_MS = 3 * SETTLE_MS;

const nameOf = (member: Container): Promise<string> => inside(member, "hostname");

const dataOf = (host: Host, volume: string): string =>
  join(host.folder, "engine/data/volumes", volume, "_data/postgres");

async function membersByName(db: Database): Promise<Record<string, Container>> {
  const members = await db.members();
  return Object.fromEntries(
    await Promise.all(members.map(async (one) => [await nameOf(one), one])),
  );
}

async function reinit(db: Database, standby: Container): Promise<string> {
  const sinceMs = Date.now();
  await inside(standby, "touch", "/data/postgres/old");
  await db.type(`skep exec pg_db member ctl reinit postgres ${await nameOf(standby)} --force`);
  await eventually("the standby has a new copy", SETTLE_MS, () =>
    inside(standby, "sh", "-c", "test ! -e /data/postgres/old && pg_isready"),
  );
  await db.whole();
  return `a standby copies its data again, and writes pause for ${await db.gapSince(sinceMs)} s`;
}

const lostSlot: Step = async (db) => {
  const { primary, standbys } = await db.roles();
  const name = await nameOf(standbys[0]);
  const slot = (column: string) =>
    asAdmin(primary, `SELECT ${column} FROM pg_replication_slots WHERE slot_name = '${name}'`);
  const configure = async (change: string) => {
    await asAdmin(primary, `ALTER SYSTEM ${change}`);
    await asAdmin(primary, "SELECT pg_reload_conf()");
  };
  // The primary's upkeep waits until the new copy streams, so that it finds the slot in use.
  const findPause = "grep -las '^sleep.10.$' /proc/[0-9]*/cmdline | cut -d / -f 3";
  const pause = await eventually("the upkeep is stopped", SETTLE_MS, () =>
    inside(primary, "bash", "-c", `pid=$(${findPause}); kill -STOP $pid && echo $pid`),
  );
  try {
    const pid = await asAdmin(standbys[0], "SELECT pid FROM pg_stat_wal_receiver");
    await inside(standbys[0], "bash", "-c", `kill -STOP ${pid}`);
    // wal_sender_timeout would do this long before a real limit is reached. A sender whose socket is
    // full can't end, and would block the checkpoint.
    await slot("pg_terminate_backend(active_pid, 10000)");
    await configure("SET max_slot_wal_keep_size = 16");
    await eventually("the slot has been invalidated", SETTLE_MS, async () => {
      await asAdmin(
        primary,
        "SELECT pg_logical_emit_message(false, '', ''), pg_switch_wal();".repeat(5),
      );
      await asAdmin(primary, "CHECKPOINT");
      return (await logOf(primary)).includes(`invalidating obsolete replication slot "${name}"`);
    });
    await configure("RESET max_slot_wal_keep_size");
    await inside(standbys[0], "bash", "-c", `kill -CONT ${pid}`);
    await reinit(db, standbys[0]);
    await eventually("the new copy uses the invalid slot", SETTLE_MS, async () => {
      assert.equal(await slot("active, invalidation_reason"), "t|wal_removed");
      return true;
    });
  } finally {
    await inside(primary, "bash", "-c", `kill -CONT ${pause}`);
  }
  await eventually("the slot keeps WAL again", SETTLE_MS, async () => {
    assert.equal(await slot("active, wal_status"), "t|reserved");
    return true;
  });
  return "a standby whose slot was invalidated gets a new copy and a new slot";
};

const tornCopy: Step = async (db) => {
  const [standby] = (await db.roles()).standbys;
  const { host, id } = standby;
  const data = host.file(`${host.engineRoot}/volumes/pg_${await nameOf(standby)}/_data`);
  await host.engine("pause", id);
  writeFileSync(join(data, "postgres/global/pg_control"), "");
  await host.engine("kill", id);
  await eventually("the member has a new copy", ELECTION_MS, async () => {
    const next = (await db.members()).find((one) => one.host === host && one.id !== id);
    return /replica has been created/.test(await logOf(next));
  });
  return "a member with an empty pg_control copies the data again";
};

const passwords: Step = async (db) => {
  const set = (role: string, password: string) =>
    db.type(
      `printf '%s\\n' ${password} ${password} | skep exec -i pg_db member psql -c '\\password ${role}'`,
    );
  const sinceMs = Date.now();
  await set("app", "new-app");
  await db.inApp("psql", "postgresql://app:new-app@db/app", "-c", "");
  // The writer knows only this one.
  await set("app", SECRETS.app_password);
  for (const [role, secret] of Object.entries({ replicator: "replication", postgres: "admin" })) {
    await set(role, `new-${role}`);
    await db.type(`echo new-${role} > secrets/${secret}_password`);
  }
  await db.type("skep up pg");
  await db.whole();
  await db.type("skep exec pg_db member psql -c ''");
  await db.type("skep volume backup pg_dump");
  return `new passwords pause writes for ${await db.gapSince(sinceMs)} s`;
};

/** db1 is behind, db2 is empty, and db3, which alone has all commits, starts last. */
const emptyEtcd: Step = async (db) => {
  const { db1, db2, db3 } = await membersByName(db);
  await db.switchTo(db3);
  const behind = dataOf(db1.host, "pg_db1");
  await db1.host.engine("pause", db1.id);
  await db1.host.runOk("cp", "-a", behind, `${behind}.old`);
  await db1.host.engine("unpause", db1.id);
  await db.nextWrite();
  const confirmed = await db.confirmed();
  await db.stage.manager.dockerOk("rm", "--force", "pg-app");
  await db.type("skep down pg --yes");
  await db.type("skep volume rm --yes pg_etcd1 pg_etcd2 pg_etcd3");
  for (const path of [behind, dataOf(db2.host, "pg_db2")]) rmSync(path, { recursive: true });
  await db1.host.runOk("mv", `${behind}.old`, behind);

  const override = join(db.folder, "compose.override.yaml");
  writeFileSync(override, JSON.stringify({ services: { db: { deploy: { replicas: 2 } } } }));
  await db.type("skep up pg --detach").finally(() => rmSync(override));
  const early = await eventually("db1 waits for db3", ELECTION_MS, async () => {
    const members = await membersByName(db);
    assert.match(await logOf(members.db2), /db2 is empty: it waits/);
    assert.match(await logOf(members.db1), /db3 may have the newest commits/);
    return members;
  });
  assert.equal(await asAdmin(early.db1, "SELECT pg_is_in_recovery()"), "t");
  await db.up();
  assert.doesNotMatch(await logOf(early.db2), /creating a new database/);
  await db.has(confirmed);
  await db.startWriter();
  return "after etcd's loss, a member that is behind and an empty one wait for the third";
};

const failover: Step = async (db) => {
  const host = await db.primaryAwayFromClient();
  await db.type("skep service scale pg_db=1");
  const primary = (await db.members()).find((one) => one.host === host);
  // While etcd names a standby that has all commits, that one takes over without a command.
  // Patroni's log tells of the change before etcd has it.
  const get = ["etcdctl", "--endpoints=etcd1:2379", "get", "--print-value-only"];
  await eventually("etcd names no standby", SETTLE_MS, async () => {
    const { sync_standby } = JSON.parse(await inside(primary, ...get, "/service/postgres/sync"));
    return !sync_standby;
  });
  host.powerOff();
  try {
    await db.type("skep service scale pg_db=3 --detach");
    const positions = await eventually("both standbys answer", ELECTION_MS, async () => {
      const names = Object.keys(await membersByName(db));
      assert.equal(names.length, 2);
      const sql = `"SELECT pg_last_wal_replay_lsn() - '0/0'"`;
      const ask = (name: string) => db.type(`skep exec pg_db.${name.at(-1)} psql -Atc ${sql}`);
      return Promise.all(names.map(async (name) => ({ name, at: Number(await ask(name)) })));
    });
    const [{ name }] = positions.toSorted((a, b) => b.at - a.at);
    const ctl = `skep exec pg_db.${name.at(-1)} member ctl`;
    await eventually("Patroni knows both as standbys", SETTLE_MS, async () => {
      const list = await db.type(`${ctl} list`);
      assert.equal(list.match(/(Replica|Standby) +\| running/g)?.length, 2, list);
      return !list.includes("Leader");
    });
    await db.type(`${ctl} failover postgres --candidate ${name} --force`);
    await db.gapSince(Date.now());
  } finally {
    await host.powerOn();
  }
  await eventually("the old primary follows", ELECTION_MS, () => db.whole().then(() => true));
  return "without the last primary, the standby that is ahead is promoted by hand";
};

/** Takes etcd to a term that a new one does not have, as any etcd gets to in time. */
async function electInEtcd(db: Database): Promise<void> {
  const [member] = await db.members();
  const etcdctl = ["etcdctl", "--endpoints=etcd1:2379,etcd2:2379,etcd3:2379"];
  const members = await inside(member, ...etcdctl, "member", "list");
  const ids = members.split("\n").map((line) => line.split(",")[0]);
  for (const id of [...ids, ...ids]) await inside(member, ...etcdctl, "move-leader", id);
  await db.whole();
}

async function twoLost(db: Database, last: "the primary" | "a standby"): Promise<string> {
  const { stage } = db;
  const [left, ...lost] = stage.hosts.nodes;
  if (last === "a standby") await db.primaryAwayFromClient();
  else await db.switchTo((await db.members()).find(({ host }) => host === left));
  await electInEtcd(db);
  const own = (await left.engine("volume", "ls", "-q")).match(/^pg_(db|etcd)\d$/gm);
  const all = ["db1", "db2", "db3", "etcd1", "etcd2", "etcd3"].map((one) => `pg_${one}`);
  const confirmed = await db.confirmed();
  await db.nextWrite();
  for (const host of lost) host.powerOff();
  await left.dockerOk("swarm", "init", "--force-new-cluster", "--advertise-addr", left.address);
  for (const { name } of lost) await db.type(`skep node demote ${name} && skep node rm -f ${name}`);
  const token = await left.dockerOk("swarm", "join-token", "-q", "manager");
  const replace = async (host: Host): Promise<void> => {
    // The machine stands in for a new one. It keeps its images, which would take long to copy.
    rmSync(host.plan.dataRoot, { recursive: true });
    await host.powerOn();
    for (const kind of ["container", "network"]) await host.engine(kind, "prune", "--force");
    await host.engine("volume", "prune", "--force", "--all");
    await host.dockerOk("swarm", "join", "--token", token, ...addressFlags(host), left.controlAddr);
  };
  await Promise.all(lost.map(replace));
  await stage.ready();
  console.log(await db.type("skep volume ls; skep status || true"));

  await db.type("skep stop pg_etcd");
  await db.type(`skep volume forget ${all.filter((one) => !own.includes(one)).join(" ")}`);
  await db.type("skep service rm pg_etcd");
  await db.type(`skep volume rm --yes ${own.find((one) => one.includes("etcd"))}`);
  await db.type("skep up pg");
  await eventually("both new members follow", ELECTION_MS, () => db.whole().then(() => true));
  await db.has(confirmed);
  // The last member may lack the writes of the last moment.
  await db.inApp("truncate", "--size", "0", "/data/confirmed");
  await db.nextWrite();
  return `after the loss of two machines, the database goes on with the data of ${last}`;
}

export const RECIPES: Readonly<Record<string, Step>> = {
  reinit: async (db) => reinit(db, (await db.roles()).standbys[0]),
  "lost-slot": lostSlot,
  "torn-copy": tornCopy,
  passwords,
  "empty-etcd": emptyEtcd,
  failover,
  "two-lost": (db) => twoLost(db, "a standby"),
  "standbys-lost": (db) => twoLost(db, "the primary"),
};

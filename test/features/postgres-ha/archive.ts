/** The archive's promises in docs/guides/postgres-ha.md, with an S3 server beside the hosts. */
import assert from "node:assert/strict";
import { appendFileSync, mkdirSync, readdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { Server } from "../../lib/acme/server.ts";
import { condaProgram } from "../../lib/hosts/conda.ts";
import { selfSigned } from "../../lib/self-signed.ts";
import { eventually } from "../../lib/wait.ts";
import { ensureShop, SHOP_URL } from "./applications.ts";
import { asAdmin, Database, inside, logOf, SETTLE_MS, type Step } from "./database.ts";

const QUEUE_SEGMENTS = 8;
const REPORT_MS = 5 * SETTLE_MS;
const servers = new WeakMap<Database, Server>();

const storageOf = (db: Database): string => join(db.stage.hosts.folder, "s3");

function startStorage(db: Database): void {
  const { enter, address } = db.stage.hosts.client;
  const secrets = join(db.folder, "secrets");
  const place = { enter, address, programs: dirname(condaProgram("rclone")) };
  const serve = ["serve", "s3", "--config", "", "--addr", `${address}:9000`];
  const keys = ["--auth-key", "test-key,test-secret"];
  const tls = ["--cert", join(secrets, "archive_ca"), "--key", join(secrets, "server.key")];
  const words = [...serve, ...keys, ...tls, storageOf(db)];
  servers.set(db, new Server(place, "rclone", words, { HOME: storageOf(db) }));
}

/** Starts the S3 server, and adds the second Compose file to the folder, as the guide does. */
export async function prepareArchive(db: Database): Promise<void> {
  const { address } = db.stage.hosts.client;
  const { certificatePem, keyPem } = await selfSigned("s3", { names: [address], isCa: true });
  const repository = {
    type: "s3",
    "s3-endpoint": address,
    "storage-port": 9000,
    "storage-ca-file": "/run/secrets/archive_ca",
    "s3-uri-style": "path",
    "s3-region": "us-east-1",
    "s3-bucket": "bucket",
    "s3-key": "test-key",
    "s3-key-secret": "test-secret",
    path: "/postgres",
    "cipher-pass": "archive-secret",
  };
  const options = Object.entries(repository).map(([name, value]) => `repo1-${name}=${value}\n`);
  const withCa = { secrets: ["archive_ca"] };
  const files = {
    "secrets/archive.conf": `[global]\n${options.join("")}`,
    "secrets/archive_ca": certificatePem,
    "secrets/server.key": keyPem,
    "ca.yaml": JSON.stringify({
      services: { db: withCa, archive: withCa },
      secrets: { archive_ca: { file: "./secrets/archive_ca" } },
    }),
    ".env": "COMPOSE_FILE=compose.yaml:compose.archive.yaml:ca.yaml\n",
  };
  for (const [path, text] of Object.entries(files)) writeFileSync(join(db.folder, path), text);
  appendFileSync(join(db.folder, ".env"), `ARCHIVE_QUEUE_MB=${16 * QUEUE_SEGMENTS}\n`);
  mkdirSync(join(storageOf(db), "bucket"), { recursive: true });
  startStorage(db);
}

async function ensureArchive(db: Database): Promise<void> {
  if (servers.has(db)) return;
  await prepareArchive(db);
  await db.type("skep up");
  await db.whole();
}

const archive: Step = async (db) => {
  const sinceMs = Date.now();
  await ensureArchive(db);
  const gap = await db.gapSince(sinceMs);
  const printed = await eventually("the status is green", SETTLE_MS, () => db.type("skep status"));
  assert.doesNotMatch(printed, /pg_(db|etcd)\d/);
  const page = await db.stage.exec("pg_archive", "curl -s 127.0.0.1:8010/metrics");
  assert.match(page, /^postgres_archive_ok 1$/m);
  return `a running stack gets an archive, and writes pause for ${gap} s`;
};

/** Drops a table. Returns the whole second before that, and what the database had by then. */
async function dropTable(db: Database, table: string) {
  const shop = (statement: string) => db.inApp("psql", SHOP_URL, "-qAtc", statement);
  await shop(`CREATE TABLE ${table} AS TABLE orders`);
  const confirmed = await db.confirmed();
  await pause(2_000);
  const now = "SELECT date_trunc('second', now()) - interval '1 s'";
  const time = await shop(`${now}; DROP TABLE ${table}`);
  return { table, time, confirmed };
}

const filesOf = (db: Database, stack: string): readonly string[] =>
  readdirSync(join(storageOf(db), "bucket/postgres/archive", stack), { recursive: true });

async function recover(db: Database, name: string, { table, time, confirmed }): Promise<number> {
  const copy = new Database(db.stage, name);
  const sinceMs = Date.now();
  await copy.up(`RESTORE_FROM=pg RESTORE_TO='${time}'`).catch(async (error) => {
    console.log(await copy.describe());
    throw error;
  });
  const seconds = Math.round((Date.now() - sinceMs) / 1_000);
  try {
    await copy.whole();
    const tables = "SELECT string_agg(relname, ',' ORDER BY relname) FROM pg_stat_user_tables";
    const shop = (statement: string) => copy.inApp("psql", SHOP_URL, "-qAtc", statement);
    assert.equal(await shop(tables), `${table},orders`);
    assert.equal(await shop(`SELECT count(*) FROM ${table}`), "1001");
    await copy.has(confirmed);
    const later = `SELECT count(*) FROM writes WHERE to_timestamp(id / 1e6) > '${time}'`;
    assert.equal(await copy.sql(later), "0");
    await copy.sql("INSERT INTO writes VALUES (0)");
    assert.notDeepEqual(filesOf(db, name), []);
  } finally {
    await db.stage.manager.dockerOk("rm", "--force", `${name}-app`);
    await copy.skep("stack", "rm", name);
  }
  console.log(`${name} has ${table} as it was at ${time}, after ${seconds} s`);
  return seconds;
}

const pointInTime: Step = async (db) => {
  await ensureArchive(db);
  await ensureShop(db);
  console.log(await db.type("skep exec pg_archive archive info"));
  const before = await dropTable(db, "before_failover");
  const host = await db.primaryAwayFromClient();
  // The new primary must archive the files that the old one has not.
  await servers.get(db).stop();
  await asAdmin((await db.roles()).primary, "SELECT pg_switch_wal()");
  await db.nextWrite();
  host.syncDisks();
  host.powerOff();
  startStorage(db);
  await db.gapSince(Date.now()).finally(() => host.powerOn());
  const after = await dropTable(db, "after_failover");
  await eventually("the old primary follows", 3 * SETTLE_MS, () => db.whole().then(() => true));

  const timelines = () => filesOf(db, "pg").filter((name) => name.endsWith(".history"));
  const own = timelines();
  const seconds = [await recover(db, "before", before), await recover(db, "after", after)];
  assert.deepEqual(timelines(), own, "a restored stack has written its source's archive");
  await db.gapSince(Date.now());
  return `new stacks have the second before a DROP TABLE on each side of a failover, after ${seconds.join(" s and ")} s`;
};

const wrongRestore: Step = async (db) => {
  await ensureArchive(db);
  const members = await db.members();
  const refused = db.type("export RESTORE_FROM=pg RESTORE_TO=latest; skep up >&2");
  await assert.rejects(refused, /A restore goes into a new one/);
  await db.type("skep up");
  assert.deepEqual(await db.members(), members);
  return "a restore into the running stack is refused, and restarts no member";
};

const deadRepository: Step = async (db) => {
  await ensureArchive(db);
  const { primary } = await db.roles();
  const periods = async () =>
    (await db.type("skep exec pg_archive archive info")).match(/from .* to .*/g) ?? [];
  const problem = async () =>
    (await db.problems()).find(({ title }) => title.includes("pg_archive"));
  await eventually("the archive is in order", REPORT_MS, async () => {
    return (await periods()).length === 1 && !(await problem());
  });
  const sinceMs = Date.now();
  await servers.get(db).stop();
  try {
    const skip = "SELECT pg_logical_emit_message(false, '', ''), pg_switch_wal();";
    await asAdmin(primary, skip.repeat(2 * QUEUE_SEGMENTS));
    await eventually("skep status names the repository", REPORT_MS, async () =>
      /The repository can't be read/.test((await problem()).evidence.logLines),
    );
    await eventually("the primary drops files", REPORT_MS, async () =>
      /too much WAL waits for the archive/.test(await logOf(primary)),
    );
    for (const member of await db.members()) {
      await eventually("the queue has its limit", SETTLE_MS, async () => {
        const files = await inside(member, "ls", "/data/postgres/pg_wal/archive_status");
        const queue = files.match(/\S+\.ready/g) ?? [];
        // A standby's checkpoint marks the last file of each ended timeline. PostgreSQL offers
        // those only after the files that it has listed already, which takes minutes here.
        const ended = new Set(queue.map((name) => name.slice(0, 8))).size - 1;
        assert.ok(queue.length - ended <= QUEUE_SEGMENTS + 1, `these wait: ${queue.join(" ")}`);
        return true;
      });
    }
  } finally {
    startStorage(db);
  }
  await eventually("the gap is a problem", REPORT_MS, async () => {
    const log = await logOf(await db.stage.container("pg_archive"));
    return /The archive has a gap/.test(log) && (await problem());
  });
  await eventually("a new backup ends the problem", REPORT_MS, async () => !(await problem()));
  const info = await eventually("both sides of the gap can be restored", REPORT_MS, async () => {
    const said = await periods();
    return said.length === 2 && said;
  });
  console.log(info.join("\n"));
  return `a dead repository and its gap are reported until the next backup, and writes pause for ${await db.gapSince(sinceMs)} s`;
};

export const ARCHIVE: Readonly<Record<string, Step>> = {
  archive,
  "point-in-time": pointInTime,
  "wrong-restore": wrongRestore,
  "dead-repository": deadRepository,
};

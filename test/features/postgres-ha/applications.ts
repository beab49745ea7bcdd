/** An application moves onto the stack, and its clients die: docs/guides/postgres-moves.md. */
import assert from "node:assert/strict";
import { eventually } from "../../lib/wait.ts";
import { ok } from "../volumes/sequences/stage.ts";
import { asAdmin, type Database, SETTLE_MS, type Step } from "./database.ts";
import { APP_URL } from "./stack.ts";

const SINGLE = `initdb --auth trust -D /data/db && echo 'host all all all trust' >>/data/db/pg_hba.conf &&
  echo 'CREATE DATABASE shop' | postgres --single -D /data/db postgres && exec postgres -D /data/db -h '*'`;
const ORDERS = `CREATE EXTENSION pg_stat_statements; CREATE ROLE reader;
  CREATE TABLE orders (id serial PRIMARY KEY, note text); GRANT SELECT ON orders TO reader;
  INSERT INTO orders (note) SELECT 'COMMIT;' FROM generate_series(1, 1000)`;

export const SHOP_URL = "postgresql://shop:shop-secret@db/shop";
const deploys = new WeakMap<Database, string>();

/** Moves the database `shop`, with 1001 rows in `orders`, from a single server into the stack. */
export async function ensureShop(db: Database): Promise<void> {
  if (deploys.has(db)) return;
  const { stage } = db;
  const image = "pg-postgres";
  const folder = stage.project("shop", {
    services: {
      db: {
        image,
        command: ["sh", "-c", SINGLE],
        healthcheck: { test: ["CMD", "pg_isready"], interval: "1s", start_period: "1m" },
      },
      web: { image, init: true, command: ["sleep", "infinity"], networks: ["default", "pg"] },
    },
    networks: { pg: { name: "pg_default", external: true } },
  });
  const said = await db.type(`cd ${folder} && skep up 2>&1`);
  const type = (line: string) => db.type(`cd ${folder} && ${line}`);
  await type(`skep exec db psql shop -c "${ORDERS}"`);
  await type("echo shop-secret > db_password");
  await type("skep exec -i pg_db database create shop en-US < db_password");
  await type("skep exec db pg_dump -U postgres --format=custom shop > shop.dump");
  await type("skep exec db pg_dump -U postgres shop > shop.sql");
  const half = type("head -c 5000 shop.sql | skep exec -i pg_db database import shop");
  await assert.rejects(half, /nothing was imported/);
  assert.match(await type("skep exec -i pg_db database import shop < shop.dump"), /1 table/);
  const again = type("skep exec -i pg_db database import shop < shop.sql");
  await assert.rejects(again, /expected an empty one/);

  const insert = "INSERT INTO orders (note) VALUES ('moved') RETURNING id";
  const url = SHOP_URL.replace("@db", "@pg_db");
  assert.equal(await type(`skep exec web psql ${url} -qAtc "${insert}"`), "1001");
  await type(`skep exec web env PGTZ=Asia/Calcutta psql ${url} -c "SET TIME ZONE 'US/Eastern'"`);
  const other = db.inApp("psql", APP_URL.replace(/app$/, "shop"), "-c", "");
  await assert.rejects(other, /permission denied for database/);
  await type("skep exec pg_db database export shop > back.sql");
  await type("skep exec db createdb -U postgres shop_back");
  const load = "psql -U postgres --single-transaction --set ON_ERROR_STOP=1 --file - shop_back";
  await type(`skep exec -i db ${load} < back.sql`);
  assert.equal(await type("skep exec db psql shop_back -Atc 'SELECT max(id) FROM orders'"), "1001");
  await ok(stage.skep("stack", "rm", "shop"));
  deploys.set(db, said);
}

const importDump: Step = async (db) => {
  await ensureShop(db);
  assert.match(deploys.get(db), /the name db means shop_db, .* connect to pg_db/);
  return "an application's database moves into the stack, with a user of its own";
};

/** Dies in a transaction, and during a query whose answer it will never acknowledge. */
const DYING = `for last in 'SELECT 1' 'SELECT pg_sleep(15)' 'SELECT pg_sleep(9999)'; do
  { echo "BEGIN; LOCK writes IN ROW SHARE MODE; $last;"; sleep infinity; } | psql "$1?application_name=dying" &
done; wait`;

const deadClient: Step = async (db) => {
  const { manager } = db.stage;
  const { primary } = await db.roles();
  const sessions = () =>
    asAdmin(primary, "SELECT count(*) FROM pg_stat_activity WHERE application_name = 'dying'");
  await db.type("skep volume backup pg_dump");
  const run = ["run", "--detach", "--name", "dying", "--network", "pg_default", "pg-postgres"];
  await manager.dockerOk(...run, "bash", "-c", DYING, "bash", APP_URL);
  await eventually("the clients are connected", SETTLE_MS, async () => (await sessions()) === "3");
  // Skep sees nothing of this, so only the server can end the sessions.
  const pid = await manager.engine("inspect", "--format", "{{.State.Pid}}", "dying");
  const silence =
    "add table inet dead; add chain inet dead silence { type filter hook output priority 0; policy drop; }";
  await manager.runOk("nsenter", "-t", pid, "-n", "nft", silence);
  const sinceMs = Date.now();
  await manager.dockerOk("restart", "--timeout", "0", "pg-app");
  try {
    const loading = db.type("skep exec pg_backup dump load /data/dump");
    const ended = eventually(
      "the sessions end",
      2 * SETTLE_MS,
      async () => (await sessions()) === "0",
    );
    const [said, endMs] = await Promise.all([loading, ended.then(() => Date.now())]);
    assert.match(said, /waiting up to a minute for the sessions to end in: app/);
    const seconds = Math.round((endMs - sinceMs) / 1_000);
    return `dead clients lose their sessions after ${seconds} s (aim: 60 s), and a dump loads`;
  } finally {
    await manager.dockerOk("rm", "--force", "dying");
    await db.inApp("rm", "/data/confirmed");
    await db.startWriter();
  }
};

export const APPLICATIONS: Readonly<Record<string, Step>> = {
  import: importDump,
  "dead-client": deadClient,
};

/** The new major version of docs/guides/postgres-moves.md, with its commands and files. */
import assert from "node:assert/strict";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { parse } from "yaml";
import { SKEP } from "../../../lib/cluster.ts";
import type { DebianRelease } from "../../../lib/hosts/debian.ts";
import { loadDebianImage } from "../../../lib/hosts/debian-image.ts";
import { SERVERS } from "../../../lib/hosts/engines.ts";
import { blocksOf } from "../../../lib/manual.ts";
import { eventually } from "../../../lib/wait.ts";
import { BASE_SYSTEM } from "../../postgres-ha/stack.ts";
import { ok, type Sequences, SOON_MS, type Stage } from "./stage.ts";

const GUIDE = "docs/guides/postgres-moves.md";
const DATA = "/var/lib/postgresql/data";
const COMMAND_MS = 180_000;
const PROGRAMS = ["postgres", "initdb", "psql", "pg_isready", "pg_dump", "pg_restore"];

/** Like the official image, it makes a database in an empty folder. */
const SERVE = `#!/bin/sh
set -e
if [ ! -s "$PGDATA/PG_VERSION" ]; then
  initdb --username=postgres --auth=trust --no-locale --no-sync
  echo 'host all all all trust' >>"$PGDATA/pg_hba.conf"
  echo 'create database shop' | postgres --single postgres
fi
exec postgres -c listen_addresses='*' -c shared_buffers=16MB
`;

/** Prints a row's id only after the server has committed it. No two rows of any volume share one. */
const WRITE = `trap 'exit 0' TERM
psql -h db -U postgres shop -qc 'create table if not exists orders (id uuid, at timestamp default now())'
while :; do psql -h db -U postgres shop -qAtc 'insert into orders values (gen_random_uuid()) returning id'; sleep 0.2; done`;

function loadImage(stage: Stage, major: number, system: DebianRelease): Promise<void> {
  const home = `/usr/lib/postgresql/${major}`;
  return loadDebianImage(stage.hosts.nodes, `postgres:${major}`, {
    system,
    programs: [
      ...PROGRAMS.map((name) => `${home}/bin/${name}`),
      ...["plpgsql", "dict_snowball"].map((name) => `${home}/lib/${name}.so`),
    ],
    files: [`/usr/share/postgresql/${major}`, "/usr/share/zoneinfo/UTC"],
    scripts: { serve: SERVE },
    folders: { [DATA]: 1000, "/var/run/postgresql": 1000 },
    changes: [
      `ENV PATH=${home}/bin:/bin PGDATA=${DATA}`,
      `VOLUME ${DATA}`,
      "USER 1000",
      "STOPSIGNAL SIGINT",
      'CMD ["serve"]',
    ],
  });
}

function shopFile(stage: Stage) {
  const [url, password] = ["url", "password"].map((name) => join(stage.hosts.folder, name));
  mkdirSync(`${url}-backups`);
  writeFileSync(url, `${url}-backups`);
  writeFileSync(password, "sesame");
  const labels = {
    "skep.backup": "0 3 * * *",
    "skep.backup.repository": "url",
    "skep.backup.password": "password",
  };
  return {
    services: {
      web: {
        image: "postgres:15",
        command: ["sh", "-c", WRITE],
        stop_signal: "SIGTERM",
        tmpfs: [DATA],
        depends_on: { db: { condition: "service_healthy" } },
      },
      db: {
        image: "postgres:15",
        volumes: [`data:${DATA}`],
        healthcheck: { test: ["CMD", "pg_isready", "-h", "127.0.0.1"], interval: "2s" },
        deploy: { labels },
      },
    },
    volumes: { data: null },
    secrets: { url: { file: url }, password: { file: password } },
  };
}

export const RECIPES: Sequences = {
  "postgres-upgrade": {
    title: "PostgreSQL goes from 15 to 17, back, and to 17 again with all its rows",
    hosts: {},
    async play(stage) {
      await Promise.all([loadImage(stage, 15, SERVERS), loadImage(stage, 17, BASE_SYSTEM)]);
      const { manager } = stage;
      const before = shopFile(stage);
      const folder = stage.project("shop", before);
      const type = async (heading: string): Promise<void> => {
        const commands = blocksOf(GUIDE, heading).filter((block) => block.startsWith("skep "));
        const skep = `skep() { "${process.execPath}" "${SKEP}" -H "${manager.host}" "$@"; }`;
        const script = `exec </dev/null 2>&1; ${skep}\n${commands.join("")}`;
        console.log(await manager.runLong(COMMAND_MS, "env", "-C", folder, "sh", "-ec", script));
      };
      const sql = (service: string, statement: string): Promise<string> =>
        stage.exec(service, `psql -U postgres shop -Atc "${statement}"`);
      const ids = async (service: string): Promise<readonly string[]> =>
        (await sql(service, "select id from orders order by at")).split("\n");
      /** The version serves, `web` writes to it, and it has these rows. Returns all its rows. */
      const serves = async (major: number, rows: readonly string[]) => {
        assert.match(await sql("shop_db", "show server_version"), new RegExp(`^${major}\\.`));
        const { length } = await eventually("the table exists", SOON_MS, () => ids("shop_db"));
        const now = await eventually("web writes", SOON_MS, async () => {
          const all = await ids("shop_db");
          return all.length > length + 2 && all;
        });
        assert.deepEqual(now.slice(0, rows.length), rows);
        await eventually("all is well", SOON_MS, () => ok(stage.skep("status")));
        return now;
      };

      const [added, switched] = ["Start the new version", "Switch"].map((heading) =>
        parse(blocksOf(GUIDE, heading)[0]),
      );
      const volumes = { ...before.volumes, ...added.volumes };
      const both = { ...before, volumes, services: { ...before.services, ...added.services } };
      const db = { ...before.services.db, ...switched.services.db };
      /** What the task of `web` that now runs has written. */
      const confirmed = async (): Promise<readonly string[]> => {
        const { host, id } = await stage.container("shop_web");
        return (await host.engine("logs", id)).split("\n");
      };
      const upgrade = async () => {
        await type("Copy the data");
        const copied = await ids("shop_db");
        stage.project("shop", { ...before, volumes, services: { ...before.services, db } });
        await type("Switch");
        await serves(17, copied);
        const written = await confirmed();
        const later = await ids("shop_db");
        assert.deepEqual(
          written.filter((id) => !later.includes(id)),
          [],
          "these went to the old version",
        );
        return { copied, later };
      };

      await ok(stage.skepIn(folder, "up"));
      await serves(15, []);
      await ok(stage.skep("volume", "backup", "shop_data"));
      stage.project("shop", both);
      await type("Start the new version");
      const { copied, later } = await upgrade();

      await type("Go back to the old version");
      await serves(15, copied);
      assert.deepEqual((await ids("shop_db17")).slice(0, later.length), later);

      stage.project("shop", both);
      const again = await upgrade();
      await type("Clean up");
      await serves(17, again.later);
      for (const host of stage.hosts.nodes)
        assert.doesNotMatch(await host.engine("volume", "ls", "--quiet"), /^shop_data$/m);
    },
  },
};

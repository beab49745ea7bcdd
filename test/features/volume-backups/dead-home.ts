/** PostgreSQL comes back from S3 after its home is powered off, and then on a new cluster. */

import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { SKEP } from "../../lib/cluster.ts";
import type { Host, Hosts } from "../../lib/hosts.ts";
import { eventually } from "../../lib/wait.ts";
import { loadPostgresImage } from "../volumes/entrusted/postgres-image.ts";
import { createSecrets, LABELS, refusalOf, type Storage } from "./storage.ts";

const SOON_MS = 30_000;
/** Commits one row after the other, with the numbers from 1 on. */
const WRITER =
  "n=1; while psql -h /tmp -qc \"insert into written values ('$n')\"; do n=$((n + 1)); done";

/** No service gets the secrets. The strict health check would end a task whose pause it counted. */
function stackFile({ folder }: Hosts, { secrets }: Storage): string {
  const db = {
    image: "pg",
    volumes: ["data:/var/lib/postgresql/data"],
    healthcheck: {
      test: ["CMD", "pg_isready", "-h", "/tmp"],
      interval: "1s",
      timeout: "20s",
      start_period: "2m",
      retries: 1,
    },
    deploy: { labels: { ...LABELS, "skep.failover": "3s" }, restart_policy: { delay: "100ms" } },
  };
  const files = Object.entries(secrets).map(([name, file]) => [name, { file }]);
  const path = join(folder, "shop.json");
  const stack = { services: { db }, volumes: { data: {} }, secrets: Object.fromEntries(files) };
  writeFileSync(path, JSON.stringify(stack));
  return path;
}

function serverOn(host: Host): Promise<string> {
  return host.engine("ps", "-q", "--filter", "name=shop_db", "--filter", "health=healthy");
}

/** Also checks that no row is missing between the first and the last. */
async function countRows(host: Host): Promise<number> {
  const query = "select count(*), max(id::int) from written";
  const id = await eventually(
    "the server runs",
    SOON_MS,
    async () => (await serverOn(host)) || false,
  );
  const [count, last] = (await host.engine("exec", id, "psql", "-h", "/tmp", "-Atc", query)).split(
    "|",
  );
  assert.equal(count, last || "0");
  return Number(count);
}

/** The manager takes over from its only worker. Resolves with the number of restored rows. */
export async function restoreAfterDeath(
  hosts: Hosts,
  storage: Storage,
  note: (what: string) => void,
): Promise<number> {
  const [manager, home] = [hosts.first, hosts.node(1)];
  await loadPostgresImage([manager, home]);
  await manager.dockerOk("node", "update", "--availability", "pause", manager.name);
  const deploy = ["stack", "deploy", "-c", stackFile(hosts, storage), "shop"];
  await manager.runOk(process.execPath, SKEP, "-H", manager.host, ...deploy);
  await countRows(home);
  const server = await serverOn(home);
  await home.engine("exec", "-d", server, "sh", "-c", WRITER);
  const acknowledged = await eventually(
    "rows are written",
    SOON_MS,
    async () => (await countRows(home)) || false,
  );
  note(await manager.skepOk("volume", "backup", "shop_data"));
  const later = await countRows(home);
  assert.equal(await serverOn(home), server);

  await manager.dockerOk("node", "update", "--availability", "active", manager.name);
  home.powerOff();
  const command = await eventually("the task names the restore", SOON_MS, async () => {
    const errors = await manager.dockerOk(
      "service",
      "ps",
      "--no-trunc",
      "--format",
      "{{.Error}}",
      "shop_db",
    );
    return /The last backup is .+ old\. .*`skep (volume restore [^`]+)`/.exec(errors)?.[1];
  });
  assert.ok((await manager.skepOk("why", "shop_db")).includes(command));
  assert.match(await refusalOf(manager, "volume", "restore", "shop_data"), /--home-is-off/);
  note(await manager.skepOk(...command.split(" ")));
  const rows = await countRows(manager);
  assert.ok(acknowledged <= rows && rows <= later, `${rows} rows, not ${acknowledged} to ${later}`);
  return rows;
}

export async function bringOldHomeBack(hosts: Hosts, rows: number): Promise<void> {
  const [manager, old] = [hosts.first, hosts.node(1)];
  await old.powerOn();
  await eventually("the old copy is set aside", SOON_MS, async () => {
    const names = (await old.engine("volume", "ls", "-q")).split("\n");
    return !names.includes("shop_data") && names.some((name) => name.startsWith("shop_data.old."));
  });
  assert.equal(await old.engine("ps", "-q"), "");
  assert.equal(await countRows(manager), rows);
}

/** The former worker founds a cluster that knows nothing but the secrets. */
export async function restoreOnNewCluster(
  hosts: Hosts,
  storage: Storage,
  rows: number,
): Promise<void> {
  const host = hosts.node(1);
  hosts.first.powerOff();
  await host.dockerOk("swarm", "leave", "--force");
  await host.dockerOk("swarm", "init", "--advertise-addr", host.station.address);
  await createSecrets(host, storage);
  assert.match(
    await refusalOf(host, "volume", "restore", "shop_data"),
    /--repository and --password/,
  );
  const restore = [
    "volume",
    "restore",
    "shop_data",
    "--repository",
    "url",
    "--credentials",
    "keys",
  ];
  assert.match(await refusalOf(host, ...restore, "--password", "keys"), /wrong password/);
  await host.skepOk(...restore, "--password", "password");
  await host.dockerOk("stack", "deploy", "--detach", "-c", stackFile(hosts, storage), "shop");
  assert.equal(await countRows(host), rows);
}

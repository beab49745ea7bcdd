/** Moves a real Docker Swarm to Skep, back, and again. README.md tells the story. */
import assert from "node:assert/strict";
import { statSync } from "node:fs";
import { join } from "node:path";
import type { EngineName } from "../../../lib/hosts/engines.ts";
import type { Hosts } from "../../../lib/hosts.ts";
import { askSteadily } from "../../../lib/requests/steady-requests.ts";
import { eventually } from "../../../lib/wait.ts";
import { lostRows, secondServers } from "../../volumes/entrusted/checks.ts";
import { Records } from "../../volumes/entrusted/records.ts";
import { formSkepBeside, startSwarmHosts } from "../swarm-hosts.ts";
import { Migrator } from "./migrator.ts";
import { tryMishaps } from "./mishaps.ts";
import { fillSwarm, MESH_PORT, PROXY_PORT } from "./stacks.ts";
import { type Cluster, longestAbsence, longestPause, Witness } from "./witness.ts";

export interface MigrationOptions {
  /** One for each host. The first is the manager on which the commands run. */
  readonly engines: readonly EngineName[];
  /** Adds Traefik, more stacks, a second manager, the mishaps and the reboot. */
  readonly isWhole: boolean;
  readonly note: (what: string) => void;
}

export interface Scene extends MigrationOptions {
  readonly hosts: Hosts;
  readonly records: Records;
  readonly witness: Witness;
  readonly migrator: Migrator;
}

const WAIT_MS = 90_000;

/** Throws at the first broken promise. Returns the number of acknowledged rows. */
export async function runMigration(options: MigrationOptions): Promise<number> {
  const { engines, isWhole, note } = options;
  const hosts = await startSwarmHosts({ engines, managers: isWhole ? 2 : 1, autolock: true });
  const records = new Records(() => {});
  const witness = new Witness(hosts, {
    ...{ shop_db: 1, shop_client: 2, shop_web: 2, shop_shards: 3, shop_agent: engines.length },
    ...(isWhole && { shop_proxy: 1, front_site: 2, notes_keeper: 1 }),
  });
  try {
    for (const host of hosts.nodes) records.follow(host);
    await play({ ...options, hosts, records, witness, migrator: new Migrator(hosts.first, note) });
    return records.lives.reduce((sum, { rows }) => sum + rows.size, 0);
  } catch (error) {
    note(hosts.words());
    throw error;
  } finally {
    records.close();
    hosts.stop();
  }
}

async function play(scene: Scene): Promise<void> {
  const { hosts, migrator, isWhole, note } = scene;
  note("the Swarm gets its stacks");
  await Promise.all([fillSwarm(hosts, isWhole), formSkepBeside(hosts)]);
  await eventually("the job has completed", WAIT_MS, async () =>
    (await hosts.first.engine("service", "ps", "shop_job")).includes("Complete"),
  );
  if (isWhole) await standInForMesh(hosts);
  await checkAll(scene, "Swarm", "at first");
  await migrator.succeeds("import");
  assert.match(await migrator.fails("finish", "--yes"), /shop_db is in the Swarm/);
  await travel(scene, "Skep", "move");
  await travel(scene, "Swarm", "back");
  if (isWhole) await tryMishaps(scene, (cluster, when) => checkAll(scene, cluster, when));
  await travel(scene, "Skep", "move");
  await finish(scene);
  if (isWhole) {
    await pullWithLogin(scene);
    await rebootAll(scene);
  }
  await checkAll(scene, "Skep", "at last");
  assert.equal(scene.records.lives.filter(({ service }) => service === "job").length, 1);
}

/**
 * Without IPVS the Swarm's mesh does not run. So a server of the host has the port in its place:
 * Skep must take the port from it while it listens, and give it back.
 */
async function standInForMesh({ nodes }: Hosts): Promise<void> {
  const serve = `mkdir -p /srv/www; echo host >/srv/www/index.html; busybox httpd -p ${MESH_PORT} -h /srv/www`;
  for (const host of nodes) {
    const url = `http://${host.address}:${MESH_PORT}/`;
    await host.curl(url).catch(() => host.runOk("sh", "-c", `${serve} >/dev/null 2>&1`));
  }
}

async function checkAll(scene: Scene, cluster: Cluster, when: string): Promise<void> {
  const { hosts, records, witness, isWhole } = scene;
  await witness.allRunIn(cluster);
  await witness.checkAndWriteFiles(when);
  await witness.checkSecrets();
  const sinceMs = Date.now();
  await eventually("a client writes a row", WAIT_MS, () =>
    writeTimes(scene).some((at) => at > sinceMs),
  );
  const lives = records.lives.map((life) => ({ ...life, rows: new Map(life.rows) }));
  assert.deepEqual(lostRows(lives, await witness.storedRows()), []);
  assert.deepEqual([...secondServers(lives), ...secondServers(lives, "notes_keeper")], []);
  assert.deepEqual(records.broken, []);
  if (!isWhole) return;
  await eventually("Traefik routes", WAIT_MS, () => hosts.client.curl(proxyUrl(hosts)));
  if (cluster === "Swarm") return;
  for (const url of meshUrls(hosts)) {
    await eventually(
      `Skep has ${url}`,
      WAIT_MS,
      async () => (await hosts.client.curl(url)) === "skep",
    );
  }
}

function writeTimes({ records }: Scene): readonly number[] {
  return records.lives.flatMap(({ rows }) => [...rows.values()]);
}

function proxyUrl({ first }: Hosts): string {
  return `http://${first.address}:${PROXY_PORT}/`;
}

function meshUrls({ nodes }: Hosts): readonly string[] {
  return nodes.slice(1).map(({ address }) => `http://${address}:${MESH_PORT}/`);
}

/** Runs the command under requests and writes, and prints each service's gap. */
async function travel(scene: Scene, to: Cluster, command: string): Promise<void> {
  const { hosts, records, migrator, isWhole, note } = scene;
  const fromMs = Date.now();
  const urls = isWhole ? [proxyUrl(hosts), ...meshUrls(hosts).slice(0, 1)] : [];
  const run = (): Promise<string> => migrator.succeeds(command, "--yes");
  const answers = isWhole ? await askSteadily(hosts.client, urls, run) : void (await run());
  await checkAll(scene, to, `after ${command}`);
  const toMs = Date.now();
  const seconds = (ms: number): string => `${(ms / 1000).toFixed(1)} s`;
  const failed = (port: number): readonly string[] =>
    answers?.failures.filter((one) => one.includes(`:${port}/`)) ?? [];
  const failedFor = (port: number): string => {
    const times = failed(port).map((one) => Date.parse(one.split(" ")[0] ?? ""));
    return times.length === 0
      ? "no request failed"
      : `requests failed for ${seconds(Math.max(...times) - Math.min(...times))}`;
  };
  const remarks: Readonly<Record<string, string>> = {
    db: `no row for ${seconds(longestPause(writeTimes(scene), fromMs, toMs))}`,
    proxy: failedFor(PROXY_PORT),
    front_site: failedFor(MESH_PORT),
  };
  note(`gaps of \`skep migrate ${command}\`:`);
  for (const name of [...new Set(records.running().map(({ service }) => service))].sort()) {
    const lives = records.lives.filter(({ service }) => service === name);
    const absentMs = longestAbsence(lives, fromMs, toMs);
    note(
      `  ${name.padEnd(13)} no container for ${seconds(absentMs).padStart(6)}  ${remarks[name] ?? ""}`,
    );
    if (["client", "web", "front_site"].includes(name)) assert.equal(absentMs, 0, name);
  }
  assert.deepEqual(failed(MESH_PORT), []);
}

async function finish({ hosts, records, migrator }: Scene): Promise<void> {
  const file = join(hosts.folder, "swarm.tar.gz");
  const before = records.running();
  await migrator.succeeds("finish", "--yes", "--output", file);
  assert.equal(statSync(file).mode & 0o777, 0o600);
  assert.match(
    await hosts.first.runOk("tar", "-tzf", file),
    /swarm\/raft\/wal-v3-encrypted\/.*\.wal/,
  );
  for (const host of hosts.nodes) {
    assert.equal(await host.engine("info", "--format", "{{.Swarm.LocalNodeState}}"), "inactive");
    assert.equal(await host.engine("ps", "-aq", "--filter", "label=skep.migrate.keeps"), "");
  }
  assert.match(await migrator.succeeds("finish"), /Nothing is left to do/);
  assert.deepEqual(records.running(), before);
}

/** The last host has never had the private image, and its own login is gone. */
async function pullWithLogin({ hosts, witness }: Scene): Promise<void> {
  const { first, nodes } = hosts;
  const last = hosts.node(nodes.length - 1);
  await last.runOk("rm", "/root/.docker/config.json");
  await first.dockerOk("node", "update", "--label-add", "web=on", last.name);
  await first.dockerOk("service", "scale", "--detach", "shop_web=3");
  await eventually("the last host runs the private image", WAIT_MS, async () =>
    (await witness.running("shop_web")).some(({ host }) => host === last),
  );
  await first.dockerOk("service", "scale", "--detach", "shop_web=2");
  await witness.allRunIn("Skep");
}

async function rebootAll({ hosts, records, note }: Scene): Promise<void> {
  note("all hosts lose their power");
  for (const host of hosts.nodes) {
    records.powerOff(host);
    host.powerOff();
  }
  await Promise.all(
    hosts.nodes.map(async (host) => {
      await host.powerOn();
      records.follow(host);
    }),
  );
}

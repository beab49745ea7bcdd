/**
 * Runs a release on loopback, and keeps its log, its snapshot, a backup and its types.proto in
 * testdata/VERSION.tar.gz, for golden.test.ts. The keys in them belong to that cluster alone.
 *
 *     npm run inside -- node test/compat/main.ts VERSION
 */

import { execFileSync } from "node:child_process";
import { copyFileSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { formSwarm, runCommand, TestCluster, type TestNode } from "../lib/cluster.ts";
import { outputOf } from "../lib/hosts/lan.ts";
import { buildRelease, levelOfRelease, RELEASES, releaseProgram } from "../lib/release.ts";
import { eventually } from "../lib/wait.ts";
import { storeServices, storeSettings, storeTeam } from "./level-4-objects.ts";
import { storeLevel5 } from "./level-5-objects.ts";
import { storeLevel6 } from "./level-6-objects.ts";
import { storeLevel7 } from "./level-7-objects.ts";
import { storeLevel8 } from "./level-8-objects.ts";

const WAIT_MS = 30_000;

/** A network, a secret, a config, and a service that has changed once; all are called `name`. */
async function createObjects(manager: TestNode, name: string): Promise<void> {
  const post = (path: string, body: object): Promise<unknown> =>
    manager.api(path, { method: "POST", body });
  await post("/networks/create", { Name: name, Driver: "overlay", Attachable: true });
  await post("/secrets/create", { Name: name, Data: btoa(`secret ${name}`) });
  await post("/configs/create", { Name: name, Data: btoa(`config ${name}`) });
  const flags = ["--quiet", "--no-resolve-image", "--update-monitor", "100ms"];
  const service = ["--name", name, "--replicas", "2", "--env", "STEP=1", "host", "sleep", "3600"];
  await manager.dockerOk("service", "create", ...flags, ...service);
  await manager.dockerOk("service", "update", ...flags, "--env-add", "STEP=2", name);
  // No node has the label, so the task keeps its address and stays pending.
  await manager.dockerOk(
    ...["service", "create", "--detach", "--no-resolve-image", "--name", `${name}-pending`],
    ...["--network", name, "--secret", name, "--config", name, "--publish", "80"],
    ...["--constraint", "node.labels.absent==true", "example/web:1"],
  );
  await eventually("the scheduler has refused the task", WAIT_MS, async () =>
    (await manager.dockerOk("service", "ps", `${name}-pending`)).includes("no suitable node"),
  );
}

/** The volume `name` has moved from the worker to the manager, and has a backup. Its stack has a version. */
async function createVolume(cluster: TestCluster, name: string): Promise<void> {
  const manager = cluster.first;
  const post = (path: string, body: object): Promise<unknown> =>
    manager.api(path, { method: "POST", body });
  const secrets = { repository: join(cluster.folder, "backups"), password: "password" };
  const Labels: Record<string, string> = { "skep.backup": "manual", "skep.backup.pause": "off" };
  for (const [kind, text] of Object.entries(secrets)) {
    await post("/secrets/create", { Name: `${name}-${kind}`, Data: btoa(text) });
    Labels[`skep.backup.${kind}`] = `${name}-${kind}`;
  }
  const ContainerSpec = {
    Image: "host",
    Args: ["sh", "-c", "echo row >/data/rows; exec sleep 3600"],
    Mounts: [{ Type: "volume", Source: name, Target: "/data" }],
  };
  const Services = [{ Name: `${name}_db`, Labels, TaskTemplate: { ContainerSpec } }];
  await manager.dockerOk("node", "update", "--availability", "pause", manager.name);
  await post(`/skep/v1/stacks/${name}/deploy`, { Spec: { Services } });
  await eventually("the volume's task runs", WAIT_MS, async () =>
    / Running \w+ .*ago/.test(await manager.dockerOk("service", "ps", `${name}_db`)),
  );
  await manager.dockerOk("node", "update", "--availability", "active", manager.name);
  await skepOf(manager, "volume", "move", name, manager.name);
  await skepOf(manager, "volume", "backup", name);
}

/** Needs the service `name` of `createObjects`, of which it starts a run. */
async function createLevel4(cluster: TestCluster, name: string): Promise<void> {
  const { first: manager, folder } = cluster;
  const skep = (...args: readonly string[]): Promise<void> => skepOf(manager, ...args);
  if (name === "early") await storeSettings(manager, skep, folder);
  await storeTeam(manager, skep, folder, name);
  await storeServices(manager, skep, name);
  await skep("run", "--detach", name, "true");
}

async function skepOf(manager: TestNode, ...args: readonly string[]): Promise<void> {
  const skep = join(manager.program, "../../../cli/bin/skep.js");
  const result = await runCommand(process.execPath, [skep, "-H", manager.host, ...args]);
  outputOf(manager.name, ["skep", ...args], result);
}

async function setSnapshotInterval(manager: TestNode, entries: number): Promise<void> {
  await manager.dockerOk("swarm", "update", "--snapshot-interval", String(entries));
}

const version = RELEASES.find((release) => release === process.argv[2]);
if (version === undefined) throw new Error(`expected one of ${RELEASES.join(", ")}`);
const target = fileURLToPath(new URL(`./testdata/${version}.tar.gz`, import.meta.url));
const program = await releaseProgram(version);
const without = version === "0.1.0" ? ["--raft-port"] : [];
const cluster = await TestCluster.start({ managers: 1, workers: 1, apart: true, program, without });
try {
  const manager = cluster.first;
  const state = join(manager.plan.dataRoot, "swarm");
  await formSwarm(cluster.nodes);
  const level = levelOfRelease(version);
  const skep = (...args: readonly string[]): Promise<void> => skepOf(manager, ...args);
  await createObjects(manager, "early");
  if (level >= 3) await createVolume(cluster, "early");
  if (level >= 4) await createLevel4(cluster, "early");
  if (level >= 5) await storeLevel5(manager, "early");
  if (level >= 6) await storeLevel6(manager, skep, "early");
  if (level >= 7) await storeLevel7(manager, "early");
  if (level >= 8) await storeLevel8(manager, skep, cluster.folder, "early");
  await setSnapshotInterval(manager, 10);
  await eventually("there is a snapshot", WAIT_MS, () =>
    readdirSync(join(state, "raft/snapshots")).some((name) => name.endsWith(".snap")),
  );
  await setSnapshotInterval(manager, 10_000);
  await createObjects(manager, "late");
  if (level >= 3) await createVolume(cluster, "late");
  if (level >= 4) await createLevel4(cluster, "late");
  if (level >= 5) await storeLevel5(manager, "late");
  if (level >= 6) await storeLevel6(manager, skep, "late");
  if (level >= 7) await storeLevel7(manager, "late");
  if (level >= 8) await storeLevel8(manager, skep, cluster.folder, "late");
  await skepOf(manager, "backup", "create", join(state, "backup"));
  await manager.stop();
  copyFileSync(join(await buildRelease(version), "proto/types.proto"), join(state, "types.proto"));
  const anonymous = ["--mtime=@0", "--owner=0", "--group=0", "--numeric-owner"];
  execFileSync("tar", ["-czf", target, ...anonymous, "-C", state, "raft", "backup", "types.proto"]);
} finally {
  await cluster.stop();
}

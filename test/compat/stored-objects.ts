/** Makes a cluster of a release store objects of every kind that it can, and reads them back. */

import { mkdirSync, readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { runCommand } from "../lib/cluster.ts";
import { BUSYBOX_IMAGE } from "../lib/engine.ts";
import { outputOf } from "../lib/hosts/lan.ts";
import type { Host } from "../lib/hosts.ts";
import { buildRelease, levelOfRelease, type Release } from "../lib/release.ts";
import { eventually } from "../lib/wait.ts";
import { readLevel4, storeServices, storeSettings, storeTeam } from "./level-4-objects.ts";
import { readLevel5, storeLevel5 } from "./level-5-objects.ts";
import { readLevel6, storeLevel6 } from "./level-6-objects.ts";
import { readLevel7, storeLevel7 } from "./level-7-objects.ts";

export const BOUND_MS = 20_000;

const DETACHED = ["--detach", "--quiet", "--no-resolve-image", "--stop-signal", "SIGKILL"];
const FAST = ["update", "rollback"].flatMap((word) => [
  ...[`--${word}-parallelism`, "0", `--${word}-monitor`, "100ms"],
]);
const SLEEP = [BUSYBOX_IMAGE, "sleep", "100000"];

/** Version 0.1.0 knew none of these, so it stored them with any value. */
const JUNK_LABELS = [
  ...["owner=x", "volumes=x", "volume=x", "failover=x", "rebalance=x", "after=x"],
  ...["cron=junk", "cron.timezone=x", "cron.overlap=x", "cron.window=x"],
  ...["update.canary=junk", "update.canary.wait=x", "update.timeout=1ms"],
].flatMap((label) => ["--label", `skep.${label}`]);

/** Each start appends a line, in a folder that only its owner may use. */
const WRITER = "mkdir -p -m 700 /data/db && echo start >> /data/db/rows && exec sleep 100000";

/** The release's own `skep`. */
export async function oldSkep(
  release: Release,
  host: Host,
  ...args: readonly string[]
): Promise<string> {
  const program = join(await buildRelease(release), "cli/bin/skep.js");
  const result = await runCommand(process.execPath, [program, "-H", host.host, ...args]);
  return outputOf(host.name, ["skep", ...args], result);
}

export function fileWith(host: Host, name: string, text: string): string {
  const file = join(host.folder, name);
  writeFileSync(file, text);
  return file;
}

export function createService(
  manager: Host,
  name: string,
  ...words: readonly string[]
): Promise<string> {
  const pace = words.some((word) => word.endsWith("-job")) ? [] : FAST;
  const flags = [...DETACHED, ...pace, "--restart-delay", "100ms"];
  return manager.dockerOk("service", "create", "--name", name, ...flags, ...words);
}

export function deployStack(manager: Host, release: Release): Promise<string> {
  const labels = release === "0.1.0" ? { "skep.owner": "x", "skep.cron": "junk" } : {};
  const app = {
    image: BUSYBOX_IMAGE,
    command: "sleep 100000",
    secrets: ["key"],
    deploy: { labels },
  };
  const secrets = { key: { file: fileWith(manager, "key", "of the stack") } };
  const stack = JSON.stringify({ version: "3.8", services: { app }, secrets });
  const file = fileWith(manager, "stack.yaml", stack);
  return manager.dockerOk(
    "stack",
    "deploy",
    "--detach",
    "--resolve-image",
    "never",
    "-c",
    file,
    "shop",
  );
}

/** Gives the stack `shop` versions, which needs 0.3.0: a deploy that adds a service, and its rollback. */
export async function storeStackVersions(manager: Host): Promise<void> {
  const TaskTemplate = { ContainerSpec: { Image: "host", Args: ["true"] } };
  const Services = [{ Name: "shop_new", Mode: { Replicated: { Replicas: 0 } }, TaskTemplate }];
  await manager.api("/skep/v1/stacks/shop/deploy", {
    method: "POST",
    body: { Spec: { Services } },
  });
  await manager.api("/skep/v1/stacks/shop/rollback", { method: "POST", body: {} });
}

/** Needs 0.3.0. Nothing listens at the receiver's address. */
async function storeReceiver(manager: Host): Promise<void> {
  const body = { URL: "http://127.0.0.1:1/hook", Name: "ops", Severity: "critical", Deploys: true };
  await manager.api("/skep/v1/receivers", { method: "POST", body });
}

export const hasLevel3 = (release: Release): boolean => levelOfRelease(release) >= 3;
const hasLevel4 = (release: Release): boolean => levelOfRelease(release) >= 4;
const hasLevel5 = (release: Release): boolean => levelOfRelease(release) >= 5;
const hasLevel6 = (release: Release): boolean => levelOfRelease(release) >= 6;
const hasLevel7 = (release: Release): boolean => levelOfRelease(release) >= 7;

/** Half of the objects are in a snapshot afterwards, and the others only in the log. */
export async function storeObjects(release: Release, manager: Host): Promise<void> {
  await storeEarly(release, manager);
  await manager.dockerOk("swarm", "update", "--snapshot-interval", "10");
  const snapshots = join(manager.plan.dataRoot, "swarm/raft/snapshots");
  await eventually("there is a snapshot", BOUND_MS, () =>
    readdirSync(snapshots).some((name) => name.endsWith(".snap")),
  );
  await manager.dockerOk(
    "swarm",
    "update",
    "--snapshot-interval",
    "10000",
    "--task-history-limit",
    "7",
  );
  await storeLate(release, manager);
}

async function storeEarly(release: Release, manager: Host): Promise<void> {
  const network = ["--driver", "overlay", "--attachable", "--subnet", "10.77.0.0/24"];
  await Promise.all([
    manager.dockerOk("network", "create", ...network, "--label", "a=b", "back"),
    manager.dockerOk("secret", "create", "password", fileWith(manager, "password", "first")),
    manager.dockerOk(
      "config",
      "create",
      "--template-driver",
      "golang",
      "site",
      fileWith(manager, "site", "{{.Service.Name}}"),
    ),
    manager.dockerOk("node", "update", "--label-add", "zone=a", manager.name),
  ]);
  const labels = release === "0.1.0" ? JUNK_LABELS : ["--label", "skep.update.timeout=10m"];
  await Promise.all([
    createService(
      ...([manager, "web", ...labels, "--network", "back", "--publish", "8000:80"] as const),
      ...["--secret", "password", "--config", "site", "--env", "STEP=1", ...SLEEP],
    ),
    createService(manager, "db", "--mount", "source=rows,target=/data", "host", "sh", "-c", WRITER),
    createService(manager, "everywhere", "--mode", "global", ...SLEEP),
    createService(
      manager,
      "once",
      "--mode",
      "replicated-job",
      ...(release === "0.1.0" ? JUNK_LABELS : []),
      BUSYBOX_IMAGE,
      "true",
    ),
  ]);
  await manager.dockerOk(
    "service",
    "update",
    "--quiet",
    "--no-resolve-image",
    "--env-add",
    "STEP=2",
    "web",
  );
  if (release !== "0.1.0") await storeSince020(release, manager, "early");
  if (hasLevel4(release)) await storeSince040(release, manager, "early");
}

async function storeLate(release: Release, manager: Host): Promise<void> {
  const slots = `SLOTS=${"{{.Task.Slot}}".repeat(release === "0.1.0" ? 1_001 : 1_000)}`;
  await Promise.all([
    manager.dockerOk("network", "create", "--driver", "overlay", "--opt", "encrypted", "private"),
    manager.dockerOk("config", "create", "late", fileWith(manager, "late", "late")),
    manager.dockerOk("run", "--detach", "--network", "back", "--name", "attached", ...SLEEP),
    createService(manager, "templated", "--env", slots, ...SLEEP),
    createService(manager, "each-once", "--mode", "global-job", "host", "true"),
    createService(manager, "waiting", "--constraint", "node.labels.absent==1", ...SLEEP),
    deployStack(manager, release),
  ]);
  if (release !== "0.1.0") await storeSince020(release, manager, "late");
  if (hasLevel3(release)) await Promise.all([storeStackVersions(manager), storeReceiver(manager)]);
  if (hasLevel4(release)) await storeSince040(release, manager, "late");
}

async function storeSince040(release: Release, manager: Host, name: string): Promise<void> {
  const skep = (...args: readonly string[]): Promise<string> => oldSkep(release, manager, ...args);
  if (name === "early") await storeSettings(manager, skep, manager.folder);
  await Promise.all([
    storeTeam(manager, skep, manager.folder, name),
    storeServices(manager, skep, name),
  ]);
  if (hasLevel5(release)) await storeLevel5(manager, name);
  if (hasLevel6(release)) await storeLevel6(manager, skep, name);
  if (hasLevel7(release)) await storeLevel7(manager, name);
}

/** A secret's versions, a schedule, a token of the page, and an image that was built here. */
async function storeSince020(release: Release, manager: Host, name: string): Promise<void> {
  const skep = (...args: readonly string[]): Promise<string> => oldSkep(release, manager, ...args);
  const context = join(manager.folder, `${name}-image`);
  mkdirSync(context);
  writeFileSync(join(context, "Dockerfile"), `FROM ${BUSYBOX_IMAGE}\nENV BUILT=${name}`);
  const cron = ["--mode", "replicated-job", "--label", "skep.cron=0 3 29 2 *"];
  const versions = async (): Promise<void> => {
    for (const text of ["one", "two"]) {
      await skep("secret", "set", `${name}-versions`, fileWith(manager, text, text));
    }
  };
  const schedule = async (): Promise<void> => {
    await createService(manager, `${name}-cron`, ...cron, "host", "true");
    await manager.api(`/skep/v1/services/${name}-cron/run`, { method: "POST", body: {} });
  };
  const image = async (): Promise<void> => {
    await manager.dockerOk("build", "--quiet", "--tag", `${name}:1`, context);
    const flags = ["--name", `${name}-built`, "--detach", "--stop-signal", "SIGKILL", ...FAST];
    await manager.dockerOk("service", "create", ...flags, `${name}:1`, "sleep", "100000");
  };
  await Promise.all([
    versions(),
    schedule(),
    image(),
    skep("ui", "token", "create", "--name", name, "--role", "read-only"),
  ]);
}

interface Stored {
  readonly ID?: string;
  readonly Id?: string;
  readonly IPAM?: { readonly Config?: unknown };
  readonly Endpoint?: { readonly Ports?: unknown; readonly VirtualIPs?: unknown };
  readonly [field: string]: unknown;
}

const FIELDS: Readonly<Record<string, readonly string[]>> = {
  "/services": ["CreatedAt", "Spec", "PreviousSpec", "JobStatus"],
  "/secrets": ["CreatedAt", "Version", "Spec"],
  "/configs": ["CreatedAt", "Version", "Spec"],
  "/nodes": ["CreatedAt", "Spec"],
  "/networks": ["Name", "Created", "Driver", "Attachable", "Ingress", "Options", "Labels"],
  "/swarm": ["CreatedAt", "Spec", "JoinTokens", "TLSInfo", "DefaultAddrPool"],
};

/** What users have stored, by path and id. Leaves out what the cluster changes by itself. */
export async function readObjects(
  release: Release,
  manager: Host,
): Promise<Record<string, unknown>> {
  const objects: Record<string, unknown> = {};
  for (const [path, fields] of Object.entries(FIELDS)) {
    const query = path === "/networks" ? { filters: '{"scope":["swarm"]}' } : {};
    for (const one of [await manager.api<Stored | Stored[]>(path, { query })].flat()) {
      const at = `${path}/${one.ID ?? one.Id}`;
      objects[at] = Object.fromEntries(fields.map((field) => [field, one[field]]));
      if (one.Endpoint) objects[`${at}/endpoint`] = [one.Endpoint.Ports, one.Endpoint.VirtualIPs];
      if (one.IPAM) objects[`${at}/subnets`] = one.IPAM.Config;
      const hasHistory = release !== "0.1.0" && /services|secrets|configs/.test(path);
      if (!hasHistory) continue;
      const versions = await manager.api<{ Tasks?: unknown }[]>(`/skep/v1${at}/history`);
      // A file's readers follow from the running tasks, and 0.2.0 does not list them.
      objects[`${at}/history`] = versions.map(({ Tasks: _, ...stored }) => stored);
    }
  }
  if (release === "0.1.0") return objects;
  objects["schedules"] = byId(await manager.api<Stored[]>("/skep/v1/schedules"));
  objects["tokens"] = byId((await manager.api<{ Tokens: Stored[] }>("/skep/v1/ui/tokens")).Tokens);
  if (!hasLevel3(release)) return objects;
  const history = await manager.api<{ Origin?: unknown }[]>("/skep/v1/stacks/shop/history");
  // The origin follows from the stored cause, and releases before 0.5.0 do not list it.
  objects["stack"] = history.map(({ Origin: _, ...stored }) => stored);
  objects["receivers"] = (await manager.api<Stored[]>("/skep/v1/receivers")).map((one) =>
    ["Name", "Format", "Severity", "Deploys", "CreatedAt"].map((field) => one[field]),
  );
  return {
    ...objects,
    ...(hasLevel4(release) && (await readLevel4(manager))),
    ...(hasLevel5(release) && (await readLevel5(manager))),
    ...(hasLevel6(release) && (await readLevel6(manager))),
    ...(hasLevel7(release) && (await readLevel7(manager))),
  };
}

function byId(list: readonly Stored[]): object {
  return Object.fromEntries(list.map((one) => [one.ID, one]));
}

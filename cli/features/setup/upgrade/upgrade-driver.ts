/** Checks the cluster and its machines, shows the plan, asks, backs up, and begins the rollout. */

import { existsSync } from "node:fs";
import { mkdir } from "node:fs/promises";
import { dirname, resolve } from "node:path";
import type { ApiNode } from "../../../../shared/domain/api/api-types.ts";
import { isLevelHeld } from "../../../../shared/domain/level-hold.ts";
import { SKEP_VERSION } from "../../../../shared/domain/version.ts";
import { escapedLine } from "../../../../shared/util/plain-text.ts";
import { CliError, EXIT } from "../../../base/exit.ts";
import { poll } from "../../../base/poll.ts";
import { rememberMachines } from "../../../connection/known-clusters.ts";
import { confirm } from "../../../context/confirm-driver.ts";
import { type CliContext, say, warn } from "../../../context/context.ts";
import { SECRET_WARNING, saveBackup } from "../../cluster-backups/backup-file.ts";
import type { MachineAddress } from "../machines/address.ts";
import type { LoginOptions } from "../machines/login-driver.ts";
import { isDown, isManager, nameOf } from "../nodes.ts";
import { type Architecture, architectureOf } from "../packages/layout.ts";
import { type ServerPackage, serverPackages } from "../packages/server-packages-driver.ts";
import { get, Managers } from "./cluster-driver.ts";
import { newProblems, unwellAmong } from "./health.ts";
import { type Entry, type NodeMachines, withCluster, withNodeMachines } from "./machines-driver.ts";
import { installationObstacle } from "./outcome.ts";
import {
  type Cluster,
  managerObstacles,
  needsUpgrade,
  planText,
  versionObstacles,
} from "./plan.ts";
import { rollOut, type Target } from "./rollout-driver.ts";
import { PROBE } from "./scripts.ts";
import { refusing } from "./turns-driver.ts";

export interface UpgradeOptions extends LoginOptions {
  readonly package?: readonly string[];
  /** Hostnames or ids. */
  readonly skip?: readonly string[];
  readonly backup?: string;
  readonly yes?: boolean;
  readonly dryRun?: boolean;
  readonly timeoutMs: number;
}

interface Upgrade {
  readonly entry: Entry;
  readonly version: string;
  readonly packages: ReadonlyMap<Architecture, ServerPackage>;
  readonly backupFile: string | undefined;
}

const SETTLE_MS = 20_000;
const POLL_MS = 1_000;
const PURPOSE = {
  naming: "skep upgrade USER@HOST",
  probe: PROBE,
  obstacleIn: installationObstacle,
};
const refuse = refusing("upgrade");

export function upgrade(
  context: CliContext,
  addresses: readonly MachineAddress[],
  options: UpgradeOptions,
): Promise<void> {
  return withCluster(context, addresses, options, refuse, async (entry) => {
    const chosen = withoutSkipped(entry.nodes, options.skip);
    const hasFiles = options.package !== undefined || !!process.env["SKEP_PACKAGE"];
    // Without a file the version is known, and a refusal need not wait for a download.
    const named = hasFiles ? await packagesFor(context, chosen, options) : undefined;
    const version = [...(named?.values() ?? [])][0]?.version ?? SKEP_VERSION;
    refuse(versionObstacles(entry.nodes, version));
    const old = chosen.filter((node) => needsUpgrade(node, version));
    if (old.length === 0) {
      const cluster = await readSettled(
        context,
        new Managers(context, [entry.api]),
        version,
        options,
      );
      return endWithoutChange(context, cluster, version, options);
    }
    // A manager that is only restarting is judged later, when an earlier run's job has ended.
    refuse(managerObstacles(entry.nodes.filter(isDown)));
    const backupFile = options.backup === undefined ? undefined : resolve(options.backup);
    if (backupFile !== undefined && existsSync(backupFile))
      refuse([`--backup: ${backupFile} exists already. Name a new file.`]);
    const nodes = old.filter((node) => !isDown(node));
    const packages = named ?? (await packagesFor(context, nodes, options));
    await withNodeMachines(context, { nodes, entry, options, ...PURPOSE }, (machines) =>
      carryOut(context, { entry, version, packages, backupFile }, machines, options),
    );
  });
}

async function carryOut(
  context: CliContext,
  { entry, version, packages, backupFile }: Upgrade,
  machines: NodeMachines,
  options: UpgradeOptions,
): Promise<void> {
  const { targets, unusable } = targetsOf(entry.nodes, machines, packages);
  const others = entry.nodes
    .filter(isManager)
    .flatMap(({ ID }) => targets.get(ID)?.machine.api ?? []);
  const managers = new Managers(context, [...new Set([entry.api, ...others])]);
  const cluster = await readSettled(context, managers, version, options);
  refuse(managerObstacles(cluster.nodes));
  const old = withoutSkipped(cluster.nodes, options.skip).filter((one) =>
    needsUpgrade(one, version),
  );
  if (old.length === 0) return endWithoutChange(context, cluster, version, options);
  const unwell = unwellIn(cluster, version, options);
  if (unwell.length > 0) refuse([...unwell, "Fix that, or continue anyway with --skip NODE."]);
  const taken = old.filter((node) => targets.has(node.ID) && !isDown(node));
  if (unusable.length > 0 && (options.yes || taken.length === 0)) {
    refuse([...unusable, "Fix that, or leave a node out with --skip NODE."]);
  }
  for (const line of unusable) context.note(`✘ ${line}\n`);
  for (const node of old.filter(isDown)) warn(context, `${nameOf(node)} is down, and is left out`);
  const left = old.filter((node) => !taken.includes(node));
  if (taken.length === 0) throw leftOut(left, version);

  const { Spec } = await managers.ask((api) => get(api, "/swarm", context.signal));
  const isAutolocked = Spec?.EncryptionConfig?.AutoLockManagers === true;
  const chosen = new Map([...targets].filter(([id]) => taken.some(({ ID }) => ID === id)));
  const addresses = new Map([...chosen].map(([id, { machine }]) => [id, machine.address.text]));
  const plan = { cluster, version, addresses, backupFile, isAutolocked };
  say(context, planText({ ...plan, isLevelHeld: isLevelHeld(Spec) }));
  if (options.dryRun) return;
  const count = taken.length === 1 ? "1 node" : `${taken.length} nodes`;
  if (!options.yes) await confirm(context, `Upgrade ${count} to Skep ${version}?`);

  if (backupFile !== undefined) await backUp(context, managers, backupFile);
  await rememberMachines(addresses);
  const { timeoutMs } = options;
  const after = await rollOut(context, { managers, targets: chosen, version, timeoutMs });
  context.write(`Upgraded ${count} to Skep ${version}.\n`);
  for (const { title } of newProblems(cluster, after)) {
    warn(context, `\`skep status\` lists a new problem: ${title}`);
  }
  if (left.length > 0) throw leftOut(left, version);
}

function unwellIn(cluster: Cluster, version: string, options: UpgradeOptions): readonly string[] {
  return unwellAmong(cluster, withoutSkipped(cluster.nodes, options.skip), version);
}

/** Gives a node that an earlier run has just restarted the time to be well. */
function readSettled(
  context: CliContext,
  managers: Managers,
  version: string,
  options: UpgradeOptions,
): Promise<Cluster> {
  return poll(context, {
    everyMs: POLL_MS,
    deadline: context.now() + Math.min(SETTLE_MS, options.timeoutMs),
    ask: () => managers.read(),
    until: (cluster) => unwellIn(cluster, version, options).length === 0,
  });
}

function endWithoutChange(
  context: CliContext,
  cluster: Cluster,
  version: string,
  options: UpgradeOptions,
): void {
  const which = options.skip === undefined ? "All nodes" : "All other nodes";
  context.write(`Nothing to change. ${which} have Skep ${version}.\n`);
  const unwell = unwellIn(cluster, version, options).map(escapedLine);
  if (unwell.length > 0) throw new CliError(EXIT.notConverged, unwell.join("\n"));
}

function leftOut(nodes: readonly ApiNode[], version: string): CliError {
  const names = escapedLine(nodes.map(nameOf).join(", "));
  const next = "Run the command again when that is possible";
  return new CliError(EXIT.notConverged, `not upgraded to ${version}: ${names}. ${next}`);
}

function targetsOf(
  nodes: readonly ApiNode[],
  machines: NodeMachines,
  packages: Upgrade["packages"],
): { readonly targets: ReadonlyMap<string, Target>; readonly unusable: readonly string[] } {
  const targets = new Map<string, Target>();
  const unusable: string[] = [];
  for (const node of nodes) {
    const machine = machines.get(node.ID);
    if (machine === undefined) continue;
    const word = node.Description?.Platform?.Architecture ?? "";
    const architecture = architectureOf(word);
    const file = architecture && packages.get(architecture)?.file;
    if (typeof machine !== "string" && file) targets.set(node.ID, { machine, file });
    else {
      const why = typeof machine === "string" ? machine : `there is no package for "${word}"`;
      unusable.push(escapedLine(`${nameOf(node)}: ${why}.`));
    }
  }
  return { targets, unusable };
}

function packagesFor(
  { note, signal }: CliContext,
  nodes: readonly ApiNode[],
  { package: files = [] }: UpgradeOptions,
): Promise<Upgrade["packages"]> {
  const architectures = nodes.flatMap(
    ({ Description }) => architectureOf(Description?.Platform?.Architecture ?? "") ?? [],
  );
  return serverPackages({ architectures, files, note, signal });
}

function withoutSkipped(
  nodes: readonly ApiNode[],
  skipped: readonly string[] = [],
): readonly ApiNode[] {
  const isNamed = (node: ApiNode, name: string): boolean => [node.ID, nameOf(node)].includes(name);
  const unknown = skipped.find((name) => !nodes.some((node) => isNamed(node, name)));
  if (unknown !== undefined) {
    const expected = "expected a hostname or an id from `skep node ls`";
    throw new CliError(EXIT.usage, `--skip: invalid value "${escapedLine(unknown)}": ${expected}`);
  }
  return nodes.filter((node) => !skipped.some((name) => isNamed(node, name)));
}

async function backUp(context: CliContext, managers: Managers, file: string): Promise<void> {
  await mkdir(dirname(file), { recursive: true, mode: 0o700 });
  const api = await managers.ask((one) => get(one, "/swarm", context.signal).then(() => one));
  await saveBackup({ ...context, api: () => api }, "/skep/v1/backup", file);
  context.write(`The backup is ${file} (mode 0600).\n`);
  context.note(SECRET_WARNING);
  context.note("Delete it after the upgrade. Each manager keeps an encrypted one.\n");
}

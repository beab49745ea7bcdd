/**
 * Plans the difference between what the machines are and what they should be. So a second run has
 * no steps, and a run after an interruption has those that are left.
 */

import { BASE_LEVEL, releasesWith } from "../../../../shared/domain/feature-level.ts";
import { isTooOld } from "../../../../shared/domain/live-peers.ts";
import { isPublicAddress } from "../../../../shared/domain/network/public-address.ts";
import { whyJoinIsRefused } from "../../../../shared/domain/network/public-links.ts";
import { untrustedAmong } from "../../../../shared/domain/network/trusted-links.ts";
import { formatCidr, type IpNetwork } from "../../../../shared/util/ip.ts";
import { formatBytes } from "../../../../shared/util/size.ts";
import type { Facts } from "../survey/facts.ts";
import { type ClusterFacts, nodeOf, type Probe, type Surveyed } from "../survey/survey.ts";
import { chooseAddresses, choosePool, isWithin } from "./network.ts";
import { closedPorts, type Ports, portsOf } from "./ports.ts";

export interface Wanted {
  /** Of the whole cluster. By default three, or one for fewer than three machines. */
  readonly managers?: number | undefined;
  /** Of all new machines. It overrides `managers`. */
  readonly role?: "manager" | "worker" | undefined;
  readonly network?: IpNetwork | undefined;
  /** By default, a cluster on public addresses is encrypted. */
  readonly encrypt?: boolean | undefined;
  /** The first machine gets its cluster from a backup, which can't be read before the plan. */
  readonly recovers?: boolean;
  /** The id of a node that leaves when the new machine has joined. */
  readonly replaces?: string;
  /** Of Skep, for new machines. */
  readonly version: string;
}

export interface MachinePlan extends Surveyed {
  readonly ip: string;
  readonly isManager: boolean;
  readonly ports: Ports;
  readonly entry: "init" | "recover" | "join" | "none";
  readonly installsSkep: boolean;
  /** The distribution's packages to install. */
  readonly packages: readonly string[];
  readonly startsPodman: boolean;
  /** The login gets access to skepd's socket, which a context needs. */
  readonly grantsSocket: boolean;
}

export interface Plan {
  /** In the operator's order. A new cluster's first machine founds it. */
  readonly machines: readonly MachinePlan[];
  readonly cluster: ClusterFacts | undefined;
  readonly version: string;
  readonly isPrivate: boolean;
  /** All networks are, and new ones will be. */
  readonly isEncrypted: boolean;
  /** The public addresses of a new cluster that the operator wants without encryption. */
  readonly trustedLinks: readonly string[];
  /** Of a new cluster, unless the default will do. */
  readonly pool: string | undefined;
  /** The machines that are left out, by login. */
  readonly refusals: ReadonlyMap<string, string>;
  readonly warnings: readonly string[];
  /** What the firewalls must let through, also for machines that are left out. */
  readonly firewall: { readonly ips: readonly string[]; readonly ports: readonly string[] };
}

const DEFAULT_MANAGERS = 3;

export function hasSteps({ entry, grantsSocket }: MachinePlan): boolean {
  return entry !== "none" || grantsSocket;
}

/** Leaves out the machines that the others can't work with, and plans again for the rest. */
export function planSetup(
  machines: readonly Surveyed[],
  cluster: ClusterFacts | undefined,
  probes: readonly Probe[],
  wanted: Wanted,
): Plan {
  const plan = planAll(machines, cluster, probes, wanted);
  if (plan.refusals.size === 0) return plan;
  const usable = machines.filter(({ login }) => !plan.refusals.has(login));
  const rest = planSetup(usable, cluster, probes, wanted);
  const refusals = new Map([...plan.refusals, ...rest.refusals]);
  return { ...rest, refusals, firewall: plan.firewall };
}

function planAll(
  all: readonly Surveyed[],
  cluster: ClusterFacts | undefined,
  probes: readonly Probe[],
  wanted: Wanted,
): Plan {
  const { network, version, recovers = false } = wanted;
  const refusals = new Map<string, string>();
  const newcomers = all.flatMap((machine) => {
    if (nodeOf(machine, cluster) !== undefined) return [];
    const { login, facts } = machine;
    const addresses = facts.addresses.filter(({ ip }) => !network || isWithin(network, ip));
    if (addresses.length > 0 || network === undefined) {
      return { ...machine, facts: { ...facts, addresses } };
    }
    const own = facts.addresses.map(({ ip }) => ip).join(", ");
    refusals.set(
      login,
      `it has no address in ${formatCidr(network)}, only ${own}. Correct --network`,
    );
    return [];
  });
  const near = cluster?.nodes.find(({ isManager }) => isManager)?.ip;
  const addresses = chooseAddresses(newcomers, probes, near);
  const known = (cluster?.nodes ?? []).map(({ ip }) => ip).filter((ip) => ip !== "");
  const ips = [...new Set([...known, ...addresses.values()])];
  const arePrivate = !ips.some(isPublicAddress);
  // A backup may have encrypted networks, so its machines get WireGuard.
  const encryptsNew = cluster?.encryptsByDefault ?? wanted.encrypt ?? (recovers || !arePrivate);
  const isEncrypted = encryptsNew && (cluster?.links.plainNetworks ?? []).length === 0;
  const needsWireguard = encryptsNew || cluster?.hasEncryptedNetwork === true;
  const managers = newManagers(newcomers.length, cluster, wanted);
  const founding = recovers ? "recover" : "init";
  const machines = all.flatMap((machine): MachinePlan | readonly [] => {
    const { login, facts } = machine;
    const node = nodeOf(machine, cluster);
    const ip = node?.ip ?? addresses.get(login);
    if (ip === undefined) return [];
    const place = newcomers.findIndex((one) => one.login === login);
    const isManager = node?.isManager ?? place < managers;
    return {
      ...machine,
      ip,
      isManager,
      ports: portsOf(facts, cluster),
      entry: node ? "none" : cluster === undefined && place === 0 ? founding : "join",
      installsSkep: !node && facts.skepVersion !== version,
      packages: node ? [] : packagesFor(facts, needsWireguard),
      startsPodman: !node && facts.engine === "podman",
      grantsSocket: isManager && !facts.mayUseSocket,
    };
  });
  const joining = machines.filter(({ entry }) => entry !== "none");
  for (const machine of joining) {
    const reason = joinFault(machine, cluster, wanted);
    if (reason !== undefined) refusals.set(machine.login, reason);
  }
  if (refusals.size === 0) {
    for (const [login, reason] of closedPorts(joining, probes)) refusals.set(login, reason);
  }
  const exposed = isEncrypted ? [] : untrustedAmong(ips, cluster?.links.spec ?? {});
  return {
    machines,
    cluster,
    version,
    isPrivate: arePrivate,
    isEncrypted,
    trustedLinks: cluster === undefined ? exposed : [],
    pool: cluster === undefined && !recovers ? choosePool(newcomers) : undefined,
    refusals,
    warnings: cautions(joining, cluster, wanted, exposed.length > 0),
    firewall: { ips, ports: [...new Set(machines.flatMap(({ ports }) => ports.all))] },
  };
}

/** How many of the new machines become managers. An even number adds a risk and no safety. */
function newManagers(count: number, cluster: ClusterFacts | undefined, wanted: Wanted): number {
  if (wanted.role !== undefined) return wanted.role === "manager" ? count : 0;
  const present = cluster?.nodes.filter(({ isManager }) => isManager).length ?? 0;
  const goal = wanted.managers ?? Math.max(DEFAULT_MANAGERS, present | 1);
  const possible = Math.min(goal, present + count);
  return Math.max(0, possible - (1 - (possible % 2)) - present);
}

function packagesFor(facts: Facts, needsWireguard: boolean): readonly string[] {
  return [
    facts.engine === "none" && "docker.io",
    needsWireguard && !facts.hasWireguardTools && "wireguard-tools",
    needsWireguard && !facts.hasWireguard && "wireguard-go",
  ].filter((name) => typeof name === "string");
}

function joinFault(
  { ip, facts, installsSkep }: MachinePlan,
  cluster: ClusterFacts | undefined,
  { version, recovers }: Wanted,
): string | undefined {
  const { skepVersion = "" } = facts;
  if (skepVersion.localeCompare(version, "en", { numeric: true }) > 0) {
    return `it has Skep ${skepVersion}, which is newer than ${version}. Use that version's skep, or run \`apt remove skep\` there`;
  }
  if (installsSkep && facts.hasOtherSkepd) {
    return "it has a skepd that is not the package's, and would run instead. Remove that (`npm uninstall -g skep`), and the file /etc/systemd/system/skepd.service";
  }
  if (isTooOld(version)) {
    return `it would get Skep ${version}, and this skep sets up ${releasesWith(BASE_LEVEL)}. Use that version's skep`;
  }
  if (cluster === undefined) return undefined;
  const versions = new Set(cluster.nodes.flatMap((one) => (one.isManager ? one.version : [])));
  if (!versions.has(version)) {
    const theirs = [...versions].join(" and ") || "an older Skep";
    return `it would get Skep ${version}, but the managers run ${theirs}. Run \`skep upgrade\` first, or give their version with --package`;
  }
  const subnet = cluster.subnets.find((one) => isWithin(one, ip));
  if (subnet !== undefined) {
    return `its address ${ip} is in ${formatCidr(subnet)}, which a network of the cluster uses. Give the machine another address`;
  }
  // A recovery encrypts the networks before the machines join.
  if (recovers === true) return undefined;
  // The leader decides by the same rule. The machine gets WireGuard if the cluster needs it.
  const newcomer = { address: ip, overlays: { kind: "encrypted" }, isBesideSwarm: false } as const;
  return whyJoinIsRefused(newcomer, cluster.links);
}

function plainNetworksText(cluster: ClusterFacts | undefined): string {
  const names = cluster?.links.plainNetworks ?? [];
  if (names.length === 0) return "new networks are";
  return names.length === 1 ? `the network ${names[0]} is` : `the networks ${names.join(", ")} are`;
}

/** A machine that is sold with 2 GB shows a little less. */
const BUILD_BYTES = 1.75 * 2 ** 30;

function cautions(
  joining: readonly MachinePlan[],
  cluster: ClusterFacts | undefined,
  { managers: wanted, version, replaces }: Wanted,
  isExposed: boolean,
): readonly string[] {
  const staying = cluster?.nodes.filter(({ id }) => id !== replaces) ?? [];
  const nodes = [...staying, ...joining];
  const managers = nodes.filter(({ isManager }) => isManager).length;
  const roles = "`skep node promote` and `demote` change roles";
  const isFew = wanted === undefined && managers === 1 && nodes.length >= DEFAULT_MANAGERS;
  const isOlder = (one: string): boolean => one.localeCompare(version, "en", { numeric: true }) < 0;
  const older = staying.filter((node) => node.version !== "" && isOlder(node.version));
  const oldBuilders = joining.filter(({ isManager, facts }) => isManager && facts.hasOldDocker);
  const small = joining.filter(
    ({ isManager, facts }) => isManager && facts.memoryBytes < BUILD_BYTES,
  );
  if (nodes.length === 0) return [];
  return [
    ...small.map(
      ({ facts }) =>
        `${facts.name} has ${formatBytes(facts.memoryBytes)} of memory and swap, which is too little for many builds of \`skep up\`. Add swap, or build elsewhere and use a registry`,
    ),
    oldBuilders.length > 0 &&
      `the engine of ${oldBuilders.map(({ facts }) => facts.name).join(", ")} is the old Docker 20.10. To use COPY --link or here-documents there, a Dockerfile needs the first line \`# syntax=docker/dockerfile:1\`. Debian 13 has a newer engine`,
    wanted !== undefined &&
      managers !== wanted &&
      `the number of managers is ${managers}, not ${wanted}. ${roles}`,
    joining.length > 0 &&
      managers % 2 === 0 &&
      `${managers} managers survive no more failures than ${managers - 1}. ${roles}`,
    joining.length > 0 &&
      isFew &&
      `with one manager, no change is possible while it is down. ${roles}`,
    joining.length > 0 &&
      isExposed &&
      `the machines use public addresses, and ${plainNetworksText(cluster)} not encrypted`,
    older.length > 0 && `some nodes run a version before ${version}. \`skep upgrade\` changes that`,
  ].filter((line) => typeof line === "string");
}

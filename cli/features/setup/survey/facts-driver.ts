/** Asks a machine for its facts, and a manager for those of its cluster. */

import { lookup } from "node:dns/promises";
import type { ApiNode } from "../../../../shared/domain/api/api-types.ts";
import { DEFAULT_DATA_PATH } from "../../../../shared/domain/network/beside-swarm.ts";
import { isEncrypted } from "../../../../shared/domain/network/encrypted.ts";
import { plainNetworksAmong } from "../../../../shared/domain/network/public-links.ts";
import { absenceFor } from "../../../../shared/domain/nodes/node-absence.ts";
import { BRIEF, runProgram } from "../../../../shared/node/programs/run.ts";
import { bareHost } from "../../../../shared/util/host-port.ts";
import { isLoopback, parseCidr, parseIpAddress } from "../../../../shared/util/ip.ts";
import { parseHostname, plainLine } from "../../../../shared/util/plain-text.ts";
import type { ApiClient } from "../../../connection/api-client.ts";
import { type CliContext, filtersQuery } from "../../../context/context.ts";
import type { MachineAddress } from "../machines/address.ts";
import { type Machine, outputOf } from "../machines/machine.ts";
import { FACTS_SCRIPT, type Facts, hostAddress, parseFacts, TIME_LINE } from "./facts.ts";
import type { ClusterFacts, ClusterNode } from "./survey.ts";

const FACTS_TIMEOUT_MS = 180_000;

export async function readFacts(context: CliContext, machine: Machine): Promise<Facts> {
  let timeMs: number | undefined;
  const onLine = (line: string): void => {
    if (line.startsWith(TIME_LINE)) timeMs ??= context.now();
  };
  const options = { onLine, timeoutMs: FACTS_TIMEOUT_MS };
  const output = await outputOf(machine, "cannot examine it", FACTS_SCRIPT, options);
  const facts = parseFacts(output, timeMs ?? context.now());
  const outside = hostAddress(await outsideAddress(machine.address)).filter(
    (one) => !facts.addresses.some(({ ip }) => ip === one.ip),
  );
  return { ...facts, addresses: [...facts.addresses, ...outside] };
}

/**
 * The address that ssh connects to. In some clouds a NAT has it, and no device of the machine. It
 * is empty if only a jump host knows it.
 */
async function outsideAddress({ destination }: MachineAddress): Promise<string> {
  try {
    const { code, stdout } = await runProgram(["ssh", "-G", "--", destination], BRIEF);
    if (code !== 0 || /^proxy(?:jump|command) /m.test(stdout)) return "";
    const ip = parseIpAddress((await lookup(/^hostname (.+)$/m.exec(stdout)?.[1] ?? "")).address);
    return ip === undefined || isLoopback(ip) ? "" : ip;
  } catch {
    return "";
  }
}

export async function readCluster(api: ApiClient, signal: AbortSignal): Promise<ClusterFacts> {
  const query = { filters: filtersQuery(["scope=swarm"]) };
  const [swarm, nodes, networks, services] = await Promise.all([
    api.call("/swarm", { signal }),
    api.call("/nodes", { signal }),
    api.call("/networks", { query, signal }),
    api.call("/services", { signal }),
  ]);
  return {
    nodes: nodes.map(clusterNode),
    managerAddresses: managerAddressesOf(nodes),
    hasServices: services.length > 0,
    encryptsByDefault: swarm.Spec.NetworkDefaults?.Encrypted === true,
    hasEncryptedNetwork: networks.some(isEncrypted),
    links: {
      spec: swarm.Spec,
      plainNetworks: plainNetworksAmong(networks).map((name) => plainLine(name, 64)),
      addresses: ipsOf(nodes.filter((node) => !isGone(node))),
      formerAddresses: ipsOf(nodes.filter(isGone)),
    },
    dataPathPort: Number(swarm.DataPathPort) || DEFAULT_DATA_PATH.port,
    subnets: networks
      .flatMap(({ IPAM }) => IPAM?.Config ?? [])
      .flatMap(({ Subnet = "" }) => parseCidr(Subnet) ?? []),
  };
}

function isGone({ Status }: ApiNode): boolean {
  return Status.State === "down" && absenceFor(Status.SkepReason) === "gone";
}

function ipsOf(nodes: readonly ApiNode[]): readonly string[] {
  return nodes.flatMap((node) => clusterNode(node).ip || []);
}

export function managerAddressesOf(nodes: readonly ApiNode[]): readonly string[] {
  return nodes.flatMap(({ ManagerStatus: status }) =>
    status?.Reachability === "reachable" ? status.Addr : [],
  );
}

export function clusterNode(node: ApiNode): ClusterNode {
  const { ManagerStatus: manager, Status: status } = node;
  const isManager = node.Spec.Role === "manager";
  return {
    id: node.ID,
    name: parseHostname(node.Description?.Hostname ?? ""),
    ip: parseIpAddress(manager ? bareHost(manager.Addr) : (status.Addr ?? "")) ?? "",
    isManager,
    isReady: status.State === "ready" && (!isManager || manager?.Reachability === "reachable"),
    version: plainLine(node.SkepVersion ?? "", 40),
  };
}

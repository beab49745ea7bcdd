/**
 * Parses untrusted network rows into values that commands are made of. Leaves out bad rows, with
 * the reason.
 */

import { parseBindAddress } from "../../shared/domain/network/bind-address.ts";
import { isWithin } from "../../shared/domain/network/segments.ts";
import { parseSubnet } from "../../shared/domain/network/subnet.ts";
import {
  parsePort,
  parseProtocol,
  parseWireguardKey,
  type WireguardKey,
} from "../../shared/domain/network/values.ts";
import type { Port } from "../../shared/domain/objects.ts";
import type { Labels } from "../../shared/domain/spec.ts";
import type { NetworkId, NodeId, ServiceId, TaskId } from "../../shared/util/ids.ts";
import { type IpAddress, parseIpAddress } from "../../shared/util/ip.ts";
import { plainLine } from "../../shared/util/plain-text.ts";
import {
  memberId,
  type NetworkMember,
  type NetworkPeer,
  type NetworkService,
  type NetworkSubnet,
  type NetworkUpdate,
  type OverlayNetwork,
  type PrivatePorts,
} from "./model.ts";

/** The same fields, all optional. */
export type Unchecked<T> = T extends string
  ? string
  : T extends readonly (infer Item)[]
    ? readonly Unchecked<Item>[]
    : T extends object
      ? { readonly [Key in keyof T]?: Unchecked<T[Key]> | null | undefined }
      : T;

export interface LeftOut {
  /** Such as `node ID`. */
  readonly row: string;
  readonly why: string;
  /** The id of the network, service or task that does not work here for this reason. */
  readonly harmed?: string;
  /** True for a network whose subnet has an address that this host depends on. */
  readonly isSubnetTaken?: boolean;
}

export interface Parsed {
  readonly update: NetworkUpdate;
  readonly leftOut: readonly LeftOut[];
  readonly told: readonly string[];
}

type Known = (id: NetworkId) => OverlayNetwork | undefined;

/** @param known earlier networks; the update's take precedence */
export function parseUpdate(given: Unchecked<NetworkUpdate>, known: Known): Parsed {
  const networks = parseRows(
    ["network", ({ id }) => id, parseNetwork],
    given.networks,
    given.removedNetworks,
  );
  const own = new Map(networks.rows.map((network) => [network.id, network]));
  const networkOf: Known = (id) => own.get(id) ?? known(id);
  const peers = parseRows(
    ["node", ({ nodeId }) => nodeId, (row) => parsePeer(row, networkOf)],
    given.peers,
    given.removedPeers,
  );
  const members = parseRows(
    ["member", ({ id }) => id, (row) => parseMember(row, networkOf)],
    given.members,
    given.removedMembers,
  );
  const services = parseRows(
    ["service", ({ id }) => id, parseService],
    given.services,
    given.removedServices,
  );
  const filters = parseRows(
    ["private ports", () => "", parsePrivatePorts],
    given.privatePorts && [given.privatePorts],
    [],
  );
  const all = [networks, peers, members, services, filters];
  return {
    update: {
      complete: given.complete ?? false,
      networks: networks.rows,
      removedNetworks: networks.removed as readonly NetworkId[],
      peers: peers.rows,
      removedPeers: peers.removed as readonly NodeId[],
      members: members.rows,
      removedMembers: members.removed,
      services: services.rows,
      removedServices: services.removed as readonly ServiceId[],
      drainedTasks: (given.drainedTasks ?? []) as readonly TaskId[],
      knownKey: parseKey(given.knownKey),
      ...(filters.rows[0] && { privatePorts: filters.rows[0] }),
    },
    leftOut: all.flatMap(({ leftOut }) => leftOut),
    told: all.flatMap(({ told }) => told),
  };
}

interface Rows<T> extends Pick<Parsed, "leftOut" | "told"> {
  readonly rows: readonly T[];
  /** Includes rows that can't be used. */
  readonly removed: readonly string[];
}

type Text = string | null | undefined;

function parseRows<Row, T>(
  [kind, idOf, parse]: readonly [string, (row: Row) => Text, (row: Row) => T],
  given: readonly Row[] | null | undefined,
  gone: readonly string[] | null | undefined,
): Rows<T> {
  const nameOf = (id: string): string => `${kind} ${plainLine(id, SHOWN)}`;
  const rows: T[] = [];
  const removed = [...(gone ?? [])];
  const leftOut: LeftOut[] = [];
  for (const row of given ?? []) {
    try {
      rows.push(parse(row));
    } catch (error) {
      if (!(error instanceof Refused)) throw error;
      const id = idOf(row) ?? "";
      removed.push(id);
      leftOut.push({ row: nameOf(id), why: error.message });
    }
  }
  const told = [...(given ?? []).map((row) => idOf(row) ?? ""), ...(gone ?? [])].map(nameOf);
  return { rows, removed, leftOut, told };
}

/** A row can't be used. Stays within this file. */
class Refused extends Error {}

/** DNS allows no longer names. */
const MOST_NAME = 253;
const SHOWN = 80;
function refuse(field: string, value: unknown, expected: string): never {
  const shown = plainLine(JSON.stringify(value ?? ""), SHOWN);
  throw new Refused(`${field} ${shown}: expected ${expected}`);
}

/** Names of devices, chains and sets contain these ids. */
const ID = /^[A-Za-z0-9]{1,64}$/;
const LAST_VNI = 2 ** 24 - 1;
const isVni = (vni: number): boolean => Number.isInteger(vni) && vni >= 0 && vni <= LAST_VNI;

function parseNetwork(row: Unchecked<OverlayNetwork>): OverlayNetwork {
  const { id = "", vni, furtherVnis, dataPathPort } = row;
  if (!ID.test(id ?? "")) refuse("id", id, "letters and digits");
  const vnis = [vni ?? 0, ...(furtherVnis ?? [])];
  if (!vnis.every(isVni)) refuse("network numbers", vnis, `0 to ${LAST_VNI}`);
  const subnets = (row.subnets ?? []).map((one): NetworkSubnet => {
    const subnet =
      parseSubnet(one.subnet ?? "") ??
      refuse("subnet", one.subnet, "a network such as 10.0.1.0/24");
    const gateway = one.gateway ? parseIpAddress(one.gateway) : "";
    if (gateway === undefined || (gateway !== "" && !isWithin({ subnet }, gateway))) {
      return refuse("this node's address", one.gateway, `one of ${subnet}`);
    }
    const sharedGateway = one.sharedGateway ? parseIpAddress(one.sharedGateway) : undefined;
    return { subnet, gateway, ...(sharedGateway !== undefined && { sharedGateway }) };
  });
  return {
    id: id as NetworkId,
    name: plainLine(row.name ?? "", MOST_NAME),
    vni: vni ?? 0,
    furtherVnis: vnis.slice(1),
    subnets,
    internal: row.internal ?? false,
    attachable: row.attachable ?? false,
    ingress: row.ingress ?? false,
    ...(row.closed === true && { closed: true }),
    encrypted: row.encrypted ?? false,
    ...(row.keepsPlainMtu === true && { keepsPlainMtu: true }),
    options: sorted(row.options),
    labels: sorted(row.labels),
    dataPathPort: parsePort(dataPathPort) ?? 0,
  };
}

function parsePeer(row: Unchecked<NetworkPeer>, networkOf: Known): NetworkPeer {
  if (!row.addr) throw new Refused("the managers have no usable address for it");
  const addr = parseIpAddress(row.addr) ?? refuse("address", row.addr, "an IP address");
  const gateways = (row.gateways ?? []).map((one) => {
    const networkId = (one.networkId ?? "") as NetworkId;
    return { networkId, addresses: parseAddresses(one.addresses, networkOf(networkId)) };
  });
  return {
    nodeId: (row.nodeId ?? "") as NodeId,
    networkHost: row.networkHost ?? "",
    addr,
    wireguardKey: parseKey(row.wireguardKey),
    wireguardPort: parsePort(row.wireguardPort) ?? 0,
    wireguardNextKey: parseKey(row.wireguardNextKey),
    wireguardNextPort: parsePort(row.wireguardNextPort) ?? 0,
    gateways,
    ...(row.edge === true && { edge: true }),
  };
}

/** On an unknown network any address will do, since nothing leads there. */
function parseAddresses(
  given: readonly string[] | null | undefined,
  network: OverlayNetwork | undefined,
): readonly IpAddress[] {
  return (given ?? []).map((text) => {
    const address = parseBare(text) ?? refuse("address", text, "an IP address");
    if (network !== undefined && !network.subnets.some((subnet) => isWithin(subnet, address))) {
      refuse("address", address, `one of network ${network.name}`);
    }
    return address;
  });
}

/** Ignores a prefix length. */
const parseBare = (text: Text): IpAddress | undefined =>
  parseIpAddress((text ?? "").split("/")[0] ?? "");

function parseMember(row: Unchecked<NetworkMember>, networkOf: Known): NetworkMember {
  const taskId = (row.taskId ?? "") as TaskId;
  const networkId = (row.networkId ?? "") as NetworkId;
  if (row.id !== memberId(taskId, networkId)) return refuse("id", row.id, "TASK/NETWORK");
  const addresses = parseAddresses(row.addresses, networkOf(networkId));
  const hostAddr = row.hostAddr
    ? (parseIpAddress(row.hostAddr) ?? refuse("host's address", row.hostAddr, "an IP address"))
    : "";
  return {
    id: row.id,
    taskId,
    networkId,
    serviceId: (row.serviceId ?? "") as ServiceId | "",
    nodeId: (row.nodeId ?? "") as NodeId,
    networkHost: row.networkHost ?? "",
    addresses,
    aliases: row.aliases ?? [],
    taskName: row.taskName ?? "",
    hostname: row.hostname ?? "",
    hostnameFromNode: row.hostnameFromNode ?? false,
    containerId: row.containerId ?? "",
    leaving: row.leaving ?? false,
    ready: row.ready ?? false,
    ...(row.standby && { standby: true }),
    ...(row.standsIn && { standsIn: true }),
    ...(row.nodeDown && { nodeDown: true }),
    ...(row.overdue && { overdue: true }),
    hostAddr,
    hostPorts: parsePorts(row.hostPorts),
    ...(row.confinement && {
      confinement: {
        previewId: row.confinement.previewId ?? "",
        openHosts: row.confinement.openHosts ?? [],
      },
    }),
    ...parseRouted(row),
  };
}

function parseService(row: Unchecked<NetworkService>): NetworkService {
  const { id = "" } = row;
  if (!ID.test(id ?? "")) refuse("id", id, "letters and digits");
  return {
    id: id as ServiceId,
    name: plainLine(row.name ?? "", MOST_NAME),
    ...(row.stack && { stack: plainLine(row.stack, MOST_NAME) }),
    ...(row.hostname && { hostname: plainLine(row.hostname, MOST_NAME) }),
    virtualIps: (row.virtualIps ?? []).map(({ networkId, addr }) => ({
      networkId: (networkId ?? "") as NetworkId,
      addr: parseBare(addr) ?? refuse("virtual address", addr, "an IP address"),
    })),
    ports: parsePorts(row.ports),
    boundPorts: (row.boundPorts ?? []).map(({ address, ports }) => ({
      address:
        parseBindAddress(address ?? "") ?? refuse("address of ports", address, "an IP address"),
      ports: parsePorts(ports),
    })),
    ...parseRouted(row),
    aliases: (row.aliases ?? []).map(({ networkId, names }) => ({
      networkId: (networkId ?? "") as NetworkId,
      names: names ?? [],
    })),
    labels: sorted(row.labels),
    networkIds: (row.networkIds ?? []) as readonly NetworkId[],
  };
}

function parsePrivatePorts({ ports, nodes }: Unchecked<PrivatePorts>): PrivatePorts {
  return {
    ports: parsePorts(ports).filter(({ publishedPort }) => publishedPort > 0),
    nodes: (nodes ?? []).flatMap((text) => parseIpAddress(text) ?? []),
  };
}

type Routed = Pick<NetworkService, "routedPorts">;

function parseRouted(row: Unchecked<Routed>): Routed {
  const routedPorts = (row.routedPorts ?? []).map(
    (port) => parsePort(port) ?? refuse("routed port", port, "1 to 65535"),
  );
  return routedPorts.length === 0 ? {} : { routedPorts };
}

function parsePorts(given: Unchecked<readonly Port[]> | null | undefined): readonly Port[] {
  return (given ?? []).map((port) => {
    const protocol = parseProtocol(port.protocol || "tcp");
    const [targetPort, publishedPort] = [port.targetPort || 0, port.publishedPort || 0];
    // 0: not chosen yet.
    const isPort = (one: number): boolean => one === 0 || parsePort(one) !== undefined;
    if (protocol === undefined || !isPort(targetPort) || !isPort(publishedPort)) {
      const text = `${port.targetPort}/${port.protocol}`;
      return refuse("port", text, "1 to 65535 of tcp, udp or sctp");
    }
    const publishMode = port.publishMode === "host" ? "host" : "ingress";
    return { name: port.name ?? "", protocol, targetPort, publishedPort, publishMode };
  });
}

/** Without a valid key, no encrypted network leads to the peer. */
function parseKey(base64: string | null | undefined): WireguardKey | "" {
  if (!base64 || !/^[A-Za-z0-9+/]+=*$/.test(base64)) return "";
  return parseWireguardKey(Uint8Array.fromBase64(base64)) ?? "";
}

/** Rows are compared as JSON. */
function sorted(labels: Unchecked<Labels> | null | undefined): Labels {
  const entries = Object.entries(labels ?? {}).map(([key, value]) => [key, value ?? ""] as const);
  return Object.fromEntries(entries.sort(([a], [b]) => (a < b ? -1 : 1)));
}

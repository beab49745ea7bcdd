/** Groups a service's ingress ports, and finds the long ranges among them. */

import type { BindAddress } from "../../../../shared/domain/network/bind-address.ts";
import { ADDRESS_LABEL } from "../../../../shared/domain/network/labels.ts";
import { rangesOf } from "../../../../shared/domain/specs/port-ranges.ts";
import { cachedByObject } from "../../../../shared/util/cached.ts";
import { type IpAddress, parseIp, parseIpAddress } from "../../../../shared/util/ip.ts";
import { type CommandText, cmd, joined } from "../commands/command-text.ts";
import type { PublishedPort, Topology, TopologyService } from "../topology.ts";

export interface MeshPort extends PublishedPort {
  /** The key is the protocol and the published port in nft's syntax, such as `tcp . 80`. */
  readonly key: CommandText;
  /** The label `skep.publish.bind` limits the port to this address. */
  readonly address?: BindAddress;
  /** The name tells the port from all others, such as `80/tcp` or `80/tcp at 127.0.0.1`. */
  readonly name: string;
}

/** The ports of a group have the same service, protocol and address. */
export type PortGroup = readonly [MeshPort, ...MeshPort[]];

/** The kernel routes no reply from a bridge to this address, so loopback-ports.ts serves it. */
export const IPV6_LOOPBACK = "::1";

/** Lists all ports of the mesh by their names. */
export function meshPorts({ services }: Topology): ReadonlyMap<string, MeshPort> {
  const ports = new Map<string, MeshPort>();
  for (const group of services.flatMap(publishedBy)) {
    for (const port of group) ports.set(port.name, port);
  }
  return ports;
}

/** The ports of these services, by their names. */
export interface ListedPorts {
  readonly services: readonly TopologyService[];
  readonly ports: ReadonlyMap<string, MeshPort>;
}

/** Keeps the list while only tasks change, because making it takes long with thousands of ports. */
export function listPorts(topology: Topology, before: ListedPorts): ListedPorts {
  const { services } = topology;
  const isSame =
    services.length === before.services.length &&
    services.every((service, at) => service === before.services[at]);
  return { services, ports: isSame ? before.ports : meshPorts(topology) };
}

/**
 * Groups a service's ingress ports by address and protocol. The result is cached, because each
 * start of a task plans the mesh again, and most services are then the same objects as before.
 */
export const publishedBy: (service: TopologyService) => readonly PortGroup[] = cachedByObject(
  ({ ports, boundPorts = [] }) => [
    ...byProtocol(ports, undefined),
    ...boundPorts
      .filter(({ address }) => address !== IPV6_LOOPBACK)
      .flatMap((bound) => byProtocol(bound.ports, bound.address)),
  ],
);

function byProtocol(
  ports: readonly PublishedPort[],
  address: BindAddress | undefined,
): readonly PortGroup[] {
  const where = address === undefined ? "" : ` at ${address}`;
  const published = ports
    .filter((port) => port.publishMode === "ingress" && port.publishedPort > 0)
    .map((port) => ({
      ...port,
      key: cmd`${port.protocol} . ${port.publishedPort}`,
      name: `${port.publishedPort}/${port.protocol}${where}`,
      ...(address !== undefined && { address }),
    }));
  return [...Map.groupBy(published, ({ protocol }) => protocol).values()].flatMap(asGroups);
}

/**
 * Returns the address at which the service publishes its ports: "" for all addresses of the host,
 * or undefined if the label is no valid address.
 */
export function addressOf({ labels }: TopologyService): IpAddress | "" | undefined {
  const text = labels[ADDRESS_LABEL.name] ?? "";
  return text === "" || parseIp(text)?.bits === 0n ? "" : parseIpAddress(text);
}

export function asGroups([first, ...rest]: readonly MeshPort[]): readonly PortGroup[] {
  return first === undefined ? [] : [[first, ...rest]];
}

/** Only a range of at least this many ports gets a rule, since packets pass those one by one. */
const LONG_RANGE = 256;

export interface PortLayout {
  /** Each of these gets a rule: a long range such as `16384-32768`, or a set of bound ports. */
  readonly ranges: readonly CommandText[];
  /** The other ports, which are elements of maps. */
  readonly listed: readonly MeshPort[];
  /** In these long ranges, each target port equals the published port. */
  readonly unshifted: readonly CommandText[];
  /** Maps each port outside `unshifted` to its target port, since nft can't add to a port. */
  readonly targets: ReadonlyMap<CommandText, CommandText>;
}

export const layoutOf: (ports: PortGroup) => PortLayout = cachedByObject((ports) => {
  const all = rangesOf(ports);
  const isLong = (range: PortGroup): boolean => range.length >= LONG_RANGE;
  const isPlain = (range: PortGroup): boolean =>
    isLong(range) && range[0].publishedPort === range[0].targetPort;
  // The maps have no key for an address, so bound ports take one rule together.
  const isBound = ports[0].address !== undefined;
  const mapped = all.filter((range) => !isPlain(range)).flat();
  return {
    ranges: isBound ? [cmd`{ ${joined(all.map(textOf), ", ")} }`] : all.filter(isLong).map(textOf),
    listed: isBound ? [] : all.filter((range) => !isLong(range)).flat(),
    unshifted: all.filter(isPlain).map(textOf),
    targets: new Map(mapped.map((port) => [cmd`${port.publishedPort}`, cmd`${port.targetPort}`])),
  };
});

function textOf({ 0: { publishedPort: first }, length }: PortGroup): CommandText {
  return length === 1 ? cmd`${first}` : cmd`${first}-${first + length - 1}`;
}

/** Such as `{ 80, 8000-8099 }`. */
export function setOf(ports: readonly number[]): CommandText {
  const ranges: { readonly first: number; last: number }[] = [];
  for (const port of ports.toSorted((a, b) => a - b)) {
    const range = ranges.at(-1);
    if (range !== undefined && port <= range.last + 1) range.last = port;
    else ranges.push({ first: port, last: port });
  }
  const texts = ranges.map(({ first, last }) => (first === last ? first : cmd`${first}-${last}`));
  return cmd`{ ${joined(texts, ", ")} }`;
}

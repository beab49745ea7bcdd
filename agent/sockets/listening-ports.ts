/** Finds the host's listening ports in the kernel's socket tables. */

import {
  type BindAddress,
  collide,
  isWildcard,
  parseBindAddress,
} from "../../shared/domain/network/bind-address.ts";
import type { BoundPort } from "../../shared/domain/network/port-bindings.ts";
import { portKey } from "../../shared/domain/specs/published-ports.ts";
import { type Elsewhere, isOnLoopback } from "../../shared/domain/task-reasons/listening.ts";
import { cached } from "../../shared/util/cached.ts";
import { formatIp } from "../../shared/util/ip.ts";

const STATE: Readonly<Record<string, string>> = { tcp: "0A", udp: "07" };
const SOCKET =
  /^\/proc\/net\/(tcp|udp)6?:\s*\d+: ([0-9A-F]+):([0-9A-F]{4}) [0-9A-F]+:([0-9A-F]{4}) ([0-9A-F]{2}) /;

/** Holds the addresses of the sockets on each port, by keys such as `8080/tcp`. */
export type ListeningPorts = ReadonlyMap<string, readonly BindAddress[]>;

/** @param tables lines of `/proc/net/tcp` and similar files, each after its file's name */
export function listeningPorts(tables: string): ListeningPorts {
  const ports = new Map<string, BindAddress[]>();
  for (const line of tables.split("\n")) {
    const [, protocol = "", address = "", port = "", peer, state] = SOCKET.exec(line) ?? [];
    // A connected datagram socket is not a server.
    if (peer !== "0000" || state !== STATE[protocol]) continue;
    const key = portKey(Number.parseInt(port, 16), protocol);
    cached(ports, key, () => []).push(...addressesOf(address));
  }
  return ports;
}

/** True if a socket has the port at its address, or anywhere if the port has no address. */
export function isListening(
  listening: ListeningPorts,
  { protocol, publishedPort, address }: Pick<BoundPort, "protocol" | "publishedPort" | "address">,
): boolean {
  const sockets = listening.get(portKey(publishedPort, protocol));
  if (sockets === undefined || address === undefined) return sockets !== undefined;
  return sockets.some((one) => collide(one, address));
}

/** Says where a task listens that does not answer on this TCP port. */
export function elsewhereThan(listening: ListeningPorts, port: number): Elsewhere {
  const addresses = listening.get(portKey(port, "tcp")) ?? [];
  if (addresses.length > 0)
    return { addresses: addresses.some(isWildcard) ? [] : addresses, ports: [] };
  // No edge reaches a port on the loopback, where the name servers listen too.
  const isOpen = (address: BindAddress): boolean => !isOnLoopback(address);
  const open = [...listening].filter(([key, all]) => key.endsWith("/tcp") && all.some(isOpen));
  return {
    addresses: [],
    ports: open.map(([key]) => Number.parseInt(key, 10)).sort((a, b) => a - b),
  };
}

/** The kernel prints words of 32 bits in the machine's byte order, which is little-endian. */
export function addressesOf(hex: string): readonly BindAddress[] {
  const words = (hex.match(/.{8}/g) ?? []).map((word) => word.match(/../g)?.reverse().join(""));
  const bits = BigInt(`0x0${words.join("")}`);
  // Java opens its IPv4 sockets as `::ffff:ADDRESS`.
  const isIpv4 = words.length === 1 || bits >> 32n === 0xffffn;
  const ip = isIpv4
    ? ({ bits: bits & 0xffff_ffffn, width: 32 } as const)
    : ({ bits, width: 128 } as const);
  const address = parseBindAddress(formatIp(ip));
  // The tables do not tell whether a socket on `::` takes IPv4 too. Most do.
  if (address === "::") return ["0.0.0.0", "::"];
  return address === undefined ? [] : [address];
}

/** Chooses and parses the address at which a login reaches a manager. */
import { isPublicAddress } from "../../../shared/domain/network/public-address.ts";
import {
  addressesOf,
  DEFAULT_ACCESS_PORT,
  type PortStatus,
} from "../../../shared/features/access/api.ts";
import type { PeerAddress } from "../../../shared/node/listener/peer-address.ts";
import { sh } from "../../../shared/util/command-line.ts";
import { formatHostPort } from "../../../shared/util/host-port.ts";
import { parseIp } from "../../../shared/util/ip.ts";
import { usageError } from "../../base/units.ts";

const ADDRESS = /^(?:(?:tcp|https):\/\/)?(?:\[([\da-f:.]+)\]|([\w.-]+))(?::(\d+))?\/?$/i;

/** Takes `HOST`, `HOST:PORT`, an IPv6 address, and each of them as a URL. */
export function parseAddress(
  text: string,
  flag: string,
  usual: number = DEFAULT_ACCESS_PORT,
): PeerAddress {
  if (parseIp(text) !== undefined) return { host: text, port: usual };
  const [, ipv6, host = ipv6, port = usual] = ADDRESS.exec(text.trim()) ?? [];
  if (host !== undefined && Number(port) >= 1 && Number(port) <= 65_535) {
    return { host: host.toLowerCase(), port: Number(port) };
  }
  throw usageError(flag, text, "HOST or HOST:PORT, like cluster.example.com");
}

export function hostOf(address: PeerAddress): string {
  return `tcp://${formatHostPort(address)}`;
}

/**
 * Prefers a name that the admin gave the port, then the address that this command has used, then a
 * manager that listens.
 */
export function usualAddress(status: PortStatus, usedEndpoint: string): PeerAddress {
  const { Port: port = DEFAULT_ACCESS_PORT, Names, Managers } = status;
  const used = URL.canParse(usedEndpoint) ? new URL(usedEndpoint).hostname : "";
  // A name without a dot may be an alias that only ssh knows, and a local port may be a tunnel.
  const isFar = /[.:]/.test(used) && !/^(?:127\.|\[::1\])/.test(used);
  const certified = Managers.flatMap((manager) => manager.Names);
  const host =
    Names.find((name) => !name.startsWith("*")) ??
    certified.find((name) => isFar && name === used.replace(/^\[|\]$/g, "")) ??
    (Managers.find(({ State }) => State === "listening") ?? Managers[0])?.Address;
  return { host: host ?? "localhost", port };
}

/** Returns `usual`, and an address of each other manager: a public one, unless `usual` is a node's own. */
export function jobAddresses({ Managers }: PortStatus, usual: PeerAddress): readonly PeerAddress[] {
  const isInside = Managers.some(({ Address }) => Address === usual.host);
  const others = Managers.filter((one) => !addressesOf(one).includes(usual.host)).map((one) => ({
    host: addressesOf(one).find((ip) => isInside || isPublicAddress(ip)) ?? one.Address,
    port: usual.port,
  }));
  return [usual, ...(Managers.length > 1 ? others : [])];
}

/** Returns what keeps a login from reaching the cluster at this address. */
export function addressWarnings(status: PortStatus, { host }: PeerAddress): readonly string[] {
  if (status.Port === undefined) {
    return ["the port for logins is off. Turn it on with `skep access listen`"];
  }
  const names = [...status.Names, ...status.Managers.flatMap((one) => [one.Address, ...one.Names])];
  if (names.includes(host) || names.includes(host.replace(/^[^.]+/, "*"))) return [];
  return [
    `no manager's certificate has ${host}. Add it with \`${sh`skep access listen --name ${host}`}\``,
  ];
}

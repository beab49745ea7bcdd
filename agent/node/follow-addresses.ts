/**
 * Decides what becomes of a node's addresses when those of its devices change. For each address,
 * the first row that matches wins:
 *
 * | row | the address                                         | result                         |
 * |-----|-----------------------------------------------------|--------------------------------|
 * | A   | is on the device that it follows                    | stays, whatever else is there  |
 * | B   | follows a device that has another usable address    | becomes that address           |
 * | C   | is on any device                                    | stays                          |
 * | D   | was on a device before                              | is gone                        |
 * | E   | was never on a device, as behind NAT                | stays                          |
 */
import { bareHost, formatHostPort, portOf } from "../../shared/util/host-port.ts";
import { contains, parseCidr, parseIp } from "../../shared/util/ip.ts";
import {
  ADDRESS_NAMES,
  type AddressName,
  type InterfaceAddress,
  isLinkLocal,
} from "./addresses.ts";
import type { StoredAddresses } from "./phase.ts";

export interface Followed {
  readonly addresses: StoredAddresses;
  readonly gone: readonly AddressName[];
}

const FLAGS: Readonly<Record<AddressName, string>> = {
  listenAddr: "--listen-addr",
  advertiseAddr: "--advertise-addr",
  dataPathAddr: "--data-path-addr",
};

export function followAddresses(
  stored: StoredAddresses,
  interfaces: readonly InterfaceAddress[],
): Followed {
  const { listenAddr, advertiseAddr, dataPathAddr, devices } = stored;
  const next = { listenAddr, advertiseAddr, dataPathAddr };
  const localAddrs = new Set<string>();
  const gone: AddressName[] = [];
  for (const name of ADDRESS_NAMES) {
    const before = hostIn(stored, name);
    const onDevice = interfaces.filter((entry) => entry.interface === devices[name]);
    const host = has(onDevice, before) ? before : (successorOf(before, onDevice) ?? before);
    if (host !== before) {
      next[name] =
        name === "dataPathAddr" ? host : formatHostPort({ host, port: portOf(stored[name]) });
    }
    const isThere = has(interfaces, host);
    const wasThere = devices[name] !== undefined || stored.localAddrs?.includes(host) === true;
    if (isThere || wasThere) localAddrs.add(host);
    if (wasThere && !isThere) gone.push(name);
  }
  return { addresses: { ...next, devices, localAddrs: [...localAddrs] }, gone };
}

/**
 * Stays in the family, since peers may lack the other one. Prefers the old address's subnet. A
 * single address comes last, because a program that moves one between machines adds it that way.
 */
function successorOf(before: string, onDevice: readonly InterfaceAddress[]): string | undefined {
  const old = parseIp(before);
  const usable = onDevice.filter(
    ({ address }) => parseIp(address)?.width === old?.width && !isLinkLocal(address),
  );
  const rankOf = ({ cidr }: InterfaceAddress): number => {
    const subnet = parseCidr(cidr ?? "");
    if (subnet === undefined || old === undefined) return 1;
    return subnet.prefix === subnet.width ? 2 : Number(!contains(subnet, old));
  };
  return usable.toSorted((a, b) => rankOf(a) - rankOf(b))[0]?.address;
}

/** An IPv6 address has several spellings. */
function has(interfaces: readonly InterfaceAddress[], host: string): boolean {
  const bits = parseIp(host)?.bits;
  return bits !== undefined && interfaces.some(({ address }) => parseIp(address)?.bits === bits);
}

/** Without a port. */
export function hostIn(stored: StoredAddresses, name: AddressName): string {
  return name === "dataPathAddr" ? stored[name] : bareHost(stored[name]);
}

export function hasMoved(before: StoredAddresses, after: StoredAddresses): boolean {
  return ADDRESS_NAMES.some((name) => before[name] !== after[name]);
}

/** Names the address that other nodes send this node's container traffic to. */
export function dataName({ dataPathAddr }: StoredAddresses): AddressName {
  return dataPathAddr === "" ? "advertiseAddr" : "dataPathAddr";
}

/** Says what is gone and what to do, or "". A worker uses only the address for its containers. */
export function addressProblem({ addresses, gone }: Followed, isManager: boolean): string {
  const missed = gone.filter((name) => isManager || name === dataName(addresses));
  if (missed.length === 0) return "";
  const hosts = [...new Set(missed.map((name) => hostIn(addresses, name)))];
  const devices = [...new Set(missed.flatMap((name) => addresses.devices[name] ?? []))];
  const effect = missed.includes(dataName(addresses))
    ? "tasks here get no requests from other nodes"
    : "other nodes do not reach this manager";
  const repair = devices.length > 0 ? `Give ${devices.join(" and ")} an address` : "Put it back";
  const flags = missed.map((name) => `${FLAGS[name]} DEVICE_OR_ADDRESS`).join(" ");
  return (
    `no device has this node's address ${hosts.join(" or ")}, so ${effect}. ` +
    `${repair}, or run \`skep reconnect ${flags}\``
  );
}

/**
 * Where the node's manager listens, and where the node's own agent finds it. The only manager
 * falls back to loopback, so that its API answers and its node can report what is wrong.
 */
export function managerAddresses(
  { addresses: { listenAddr, advertiseAddr }, gone }: Followed,
  isOnlyManager: boolean,
): { readonly listenAddr: string; readonly ownAddr: string } {
  const loopback = formatHostPort({ host: "127.0.0.1", port: portOf(listenAddr) });
  if (gone.includes("listenAddr") && isOnlyManager) {
    return { listenAddr: loopback, ownAddr: loopback };
  }
  if (!gone.includes("advertiseAddr")) return { listenAddr, ownAddr: advertiseAddr };
  const isEverywhere = parseIp(bareHost(listenAddr))?.bits === 0n;
  return { listenAddr, ownAddr: isEverywhere ? loopback : listenAddr };
}

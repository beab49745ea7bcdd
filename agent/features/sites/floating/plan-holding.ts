/** Decides on which device this edge would hold an address, and how much it wants to. */
import { contains, parseCidr, parseIp, parseIpAddress } from "../../../../shared/util/ip.ts";
import type { Floating, Order } from "./order.ts";

/** A device, as `ip -json addr` shows it. */
export interface Device {
  readonly ifname: string;
  readonly addr_info?: readonly { readonly local?: string; readonly prefixlen?: number }[];
}

export interface Placed extends Floating {
  readonly device: string;
  /** The edges talk to each other on this device, which has the node's own address. */
  readonly peerDevice: string;
}

/** Returns what is wrong if the address has no place on this edge. */
export function place(
  floating: Floating,
  { own, addresses }: Order,
  devices: readonly Device[],
): Placed | string {
  const peerDevice = devices.find(({ addr_info: all = [] }) =>
    all.some(({ local = "" }) => parseIpAddress(local) === own),
  )?.ifname;
  if (peerDevice === undefined) {
    return `no interface has the node's address ${own}, and VRRP does not pass a NAT`;
  }
  const wanted = parseIp(floating.address);
  const isInNetwork = ({ addr_info: all = [] }: Device): boolean =>
    all.some(({ local, prefixlen }) => {
      const network = parseCidr(`${local}/${prefixlen}`);
      const floats = addresses.some(({ address }) => address === local);
      return !floats && network !== undefined && wanted !== undefined && contains(network, wanted);
    });
  const device = floating.device ?? (floating.byScript ? "lo" : devices.find(isInNetwork)?.ifname);
  if (device === undefined) {
    return "no interface is in the address's network: add it again with --interface or --script";
  }
  if (!devices.some(({ ifname }) => ifname === device)) return `there is no interface ${device}`;
  const odd = [device, peerDevice].find((name) => !/^[A-Za-z0-9][\w.-]*$/.test(name));
  if (odd !== undefined) return `keepalived can't be given an interface with the name ${odd}`;
  return { ...floating, device, peerDevice };
}

export interface Standing {
  readonly serves: boolean;
  readonly holds: boolean;
  /** The edge has a session with the leader. */
  readonly isConnected: boolean;
  /** The operator's script has recently failed to take the address, or may not try. */
  readonly hasFailed: boolean;
}

const BAND = 80;

/**
 * Returns the edge's VRRP priority, or undefined if it must not hold the address.
 *
 * An edge takes the address from any edge of a lower band: failed, drained, well. The holder has
 * its band's highest priority, so an edge that returns moves nothing. An edge that is cut off takes
 * the address too, and has stale routes, so it yields to a holder that hears the leader. The others'
 * priorities are far apart, so that one of them is clearly the first to take a free address.
 */
export function priorityOf(
  { edges, own, isDrained }: Order,
  { serves, holds, isConnected, hasFailed }: Standing,
): number | undefined {
  if (!serves) return undefined;
  const band = hasFailed ? 0 : 2 - Number(isDrained);
  const asHolder = isConnected ? 1 : 0.95;
  const share = holds ? asHolder : 0.9 * (1 - edges.indexOf(own) / edges.length);
  return band * BAND + 2 + Math.floor(share * (BAND - 2));
}

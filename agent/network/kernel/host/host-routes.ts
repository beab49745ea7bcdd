/**
 * Finds networks that would cut this host off: an overlay with the subnet of the machines' own
 * network would capture packets to the host's router, managers and peers.
 */

import { cachedByObject } from "../../../../shared/util/cached.ts";
import { contains, parseCidr, parseIp } from "../../../../shared/util/ip.ts";
import type { Overlay } from "../../segments.ts";
import type { LinkView, RouteView } from "../commands/links.ts";
import { isOverlayDevice } from "../names.ts";

/** Maps each address that this host depends on to a description, such as "a router". */
export type HostRoutes = ReadonlyMap<string, string>;

/**
 * Collects the addresses of the managers, the routers and this host. Workers are left out: they
 * report their own addresses, so one could block a network for other nodes (see leave-out.ts).
 */
export function hostRoutes(
  links: readonly LinkView[],
  routes: readonly RouteView[],
  managers: readonly string[],
): HostRoutes {
  const ways = new Map<string, string>();
  for (const addr of managers) ways.set(addr, "a manager");
  for (const { gateway, dev = "" } of routes) {
    if (gateway !== undefined && !isOverlayDevice(dev)) ways.set(gateway, "a router");
  }
  for (const { ifname, addr_info } of links) {
    if (isOverlayDevice(ifname)) continue;
    for (const { local = "" } of addr_info ?? []) ways.set(local, `this host's own, of ${ifname}`);
  }
  return ways;
}

/** Returns the devices whose default route a router has advertised: see `keepRouters`. */
export function advertisedDevices(routes: readonly RouteView[]): readonly string[] {
  const heard = routes.filter(({ dst, protocol }) => dst === "default" && protocol === "ra");
  return [...new Set(heard.flatMap(({ dev }) => dev ?? []))];
}

/** Each pass asks about every network, and each container adds an address. */
const parsed = cachedByObject((ways: HostRoutes) =>
  [...ways].map(([text, what]) => ({ text, what, address: parseIp(text) })),
);

/** Returns why the overlay cannot be on this host, or undefined if it can. */
export function blockedBy(
  { subnets }: Pick<Overlay, "subnets">,
  ways: HostRoutes,
): string | undefined {
  for (const { subnet } of subnets) {
    const cidr = parseCidr(subnet);
    for (const { text, what, address } of parsed(ways)) {
      if (cidr === undefined || address === undefined || !contains(cidr, address)) continue;
      return `its subnet ${subnet} would take ${text} (${what}) away from this host`;
    }
  }
  return undefined;
}

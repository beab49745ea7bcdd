/** Reads a machine's IPv4 routes from the kernel's files. */
import { formatIp, type IpNetwork, parseCidr } from "../../util/ip.ts";

/** See agent/network/kernel/names.ts. */
export const OVERLAY_BRIDGE: RegExp = /^skb/;
/** Each node's description stores these, and a VPN may have a route for each of its peers. */
const MAX_ROUTES = 256;
const MAIN_ROUTE = /^(\S+)\t([\dA-F]{8})\t([\dA-F]{8})\t(?:\S+\t){4}([\dA-F]{8})\t/gm;
const LEAF = /\|-- ([\d.]+)\n((?: +\/.*\n)+)/g;

/** False for a default route, and for the few wide routes with which a VPN replaces that. */
export function isSpecific({ prefix, width }: IpNetwork): boolean {
  return prefix >= width / 4;
}

/**
 * Lists the routers and the destinations in CIDR form, except those of overlays.
 * @param main the text of `/proc/net/route`, which names the devices, but only of the main table
 * @param trie the text of `/proc/net/fib_trie`, which also has the tables that VPNs use
 */
export function routedNetworks(main: string, trie: string): readonly string[] {
  const routers = new Set<string>();
  const ofOverlays = new Set<string>();
  const destinations = new Set<string>();
  for (const [, device = "", start = "", router = "", mask = ""] of main.matchAll(MAIN_ROUTE)) {
    const prefix = BigInt(`0x${mask}`).toString(2).replaceAll("0", "").length;
    (OVERLAY_BRIDGE.test(device) ? ofOverlays : destinations).add(`${addressOf(start)}/${prefix}`);
    if (router !== "00000000") routers.add(`${addressOf(router)}/32`);
  }
  for (const [, start, routes = ""] of trie.matchAll(LEAF)) {
    for (const [, prefix] of routes.matchAll(/\/(\d+) \S+ UNICAST/g)) {
      if (!ofOverlays.has(`${start}/${prefix}`)) destinations.add(`${start}/${prefix}`);
    }
  }
  return [...new Set([...routers, ...destinations])]
    .flatMap((text) => {
      const network = parseCidr(text);
      return network !== undefined && isSpecific(network) ? { text, ...network } : [];
    })
    .sort((a, b) => a.prefix - b.prefix)
    .slice(0, MAX_ROUTES)
    .map(({ text }) => text);
}

/** The kernel prints an address in the machine's byte order, which is little-endian. */
function addressOf(hex: string): string {
  return formatIp({ bits: BigInt(`0x${hex.match(/../g)?.reverse().join("")}`), width: 32 });
}

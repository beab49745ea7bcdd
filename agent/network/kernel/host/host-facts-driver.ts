/** Reads this host's devices and routes, and the addresses that it depends on. */
import { type IpAddress, isLoopback, parseIpAddress } from "../../../../shared/util/ip.ts";
import type { NetCommands } from "../commands/commands-driver.ts";
import type { LinkView, RouteView } from "../commands/links.ts";
import { isOverlayDevice } from "../names.ts";
import type { Underlay } from "../overlay/plan-overlay.ts";
import { isIpv6 } from "../topology.ts";
import { advertisedDevices, type HostRoutes, hostRoutes } from "./host-routes.ts";

export interface HostFacts {
  readonly underlay: Underlay;
  readonly routes: readonly RouteView[];
  readonly ways: HostRoutes;
  /** The host has these addresses, not counting those on the overlays' devices. */
  readonly addresses: ReadonlySet<IpAddress>;
  /** True if the node's address is a loopback address, as in a cluster on one machine. */
  readonly onLoopback: boolean;
}

const DEFAULT_MTU = 1500;

export async function hostFacts(
  commands: NetCommands,
  networkHost: string,
  nodeAddr: string,
  managers: readonly string[],
  signal: AbortSignal,
): Promise<HostFacts> {
  const links = await commands.list<LinkView>("ip", ["addr", "show"], signal);
  const routesOf = (family: string): Promise<readonly RouteView[]> =>
    // The command fails if the kernel lacks the address family.
    commands.listIfAny("ip", [family, "route", "show"], signal);
  const routes = [...(await routesOf("-4")), ...(await routesOf("-6"))];
  const has = (address: string, { addr_info: all }: LinkView): boolean =>
    all?.some(({ local }) => local === address) === true;
  const link = links.find((one) => has(nodeAddr, one));
  const ipv6 = links.some(({ addr_info: all }) => all?.some(({ local = "" }) => isIpv6(local)));
  const own = parseIpAddress(nodeAddr);
  const addresses = links
    .filter(({ ifname }) => !isOverlayDevice(ifname))
    .flatMap(({ addr_info: all = [] }) => all)
    .flatMap(({ local = "" }) => parseIpAddress(local) ?? []);
  return {
    // The address is empty if no device has it, as behind NAT.
    underlay: { networkHost, address: (link && own) ?? "", mtu: link?.mtu ?? DEFAULT_MTU, ipv6 },
    routes,
    ways: hostRoutes(links, routes, managers),
    addresses: new Set(own === undefined ? addresses : [...addresses, own]),
    onLoopback: own !== undefined && isLoopback(own),
  };
}

/**
 * Raises `accept_ra` from 1 to 2, because a kernel that forwards IPv6 otherwise drops the routes
 * that routers have advertised. A value of 0 stays, since a program handles advertisements then.
 */
export async function keepRouters(
  commands: NetCommands,
  { routes }: HostFacts,
  signal: AbortSignal,
): Promise<void> {
  for (const device of advertisedDevices(routes)) {
    const setting = `net/ipv6/conf/${device}/accept_ra`;
    const { stdout } = await commands.run("sysctl", ["-n", setting], signal);
    if (stdout.trim() !== "1") continue;
    await commands.must("sysctl", ["-q", "-w", `${setting}=2`], signal);
  }
}

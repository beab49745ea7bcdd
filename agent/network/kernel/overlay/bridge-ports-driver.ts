/** Finds the host's ends of the veth pairs of an overlay's containers. */
import { enterProcess, NetCommands } from "../commands/commands-driver.ts";
import type { LinkView } from "../commands/links.ts";
import type { EngineNetworks } from "./engine-networks-driver.ts";
import type { OverlayPlan } from "./plan-overlay.ts";

/** Looks into each container's namespace, since a removed bridge no longer lists its ports. */
export async function containerPorts(
  engines: EngineNetworks,
  overlay: OverlayPlan,
  links: readonly LinkView[],
  signal: AbortSignal,
): Promise<readonly string[]> {
  const names = new Map(links.map(({ ifindex, ifname }) => [ifindex, ifname]));
  const ports: string[] = [];
  for (const { pid, addresses } of await engines.containers(overlay, signal)) {
    const inside = new NetCommands(enterProcess(pid));
    // The container may have ended.
    const devices = await inside.listIfAny<LinkView>("ip", ["addr", "show"], signal);
    const end = devices.find(({ addr_info }) =>
      addr_info?.some(({ local = "" }) => addresses.includes(local)),
    );
    const port = end?.link_index === undefined ? undefined : names.get(end.link_index);
    if (port !== undefined) ports.push(port);
  }
  return ports;
}

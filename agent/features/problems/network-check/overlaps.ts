/**
 * Finds the overlays that hide a route or a name server from this host. They stay in force, because
 * running tasks use them, and the host may need nothing in that range.
 */
import { isSpecific } from "../../../../shared/domain/network/kernel-routes.ts";
import type { HostNameServers } from "../../../../shared/node/host-networks.ts";
import {
  formatCidr,
  type IpNetwork,
  overlap,
  parseCidr,
  parseIp,
} from "../../../../shared/util/ip.ts";
import type { RouteView } from "../../../network/kernel/commands/links.ts";
import { isOverlayDevice } from "../../../network/kernel/names.ts";
import type { OverlayPlan } from "../../../network/kernel/overlay/plan-overlay.ts";
import type { Fault } from "./faults.ts";

export function overlapFaults(
  overlays: readonly OverlayPlan[],
  routes: readonly RouteView[],
  { asked, upstream }: HostNameServers,
): readonly Fault[] {
  const routed = routes
    .flatMap(({ dst = "", dev }) => (dev && !isOverlayDevice(dev) ? rangesOf(dst) : []))
    .filter(isSpecific);
  return overlays.flatMap(({ name, networkId, subnets }) =>
    subnets
      .flatMap(({ subnet }) => rangesOf(subnet))
      .flatMap((subnet): Fault | [] => {
        const met = routed.filter((route) => overlap(route, subnet));
        const narrower = met.filter(({ prefix }) => prefix > subnet.prefix);
        const isHidden = (server: string): boolean =>
          has(subnet, server) && !narrower.some((route) => has(route, server));
        const server = [...asked, ...upstream].find(isHidden);
        const route = met[0] && `overlaps the route to ${formatCidr(met[0])}`;
        const harm = server === undefined ? route : `hides the name server ${server}`;
        if (harm === undefined) return [];
        const detail = `the subnet ${formatCidr(subnet)} of network ${name} ${harm}`;
        // Without a route of the host's to it, the server may be a task that the user has chosen.
        const losesNames = met.length > 0 && asked.length > 0 && asked.every(isHidden);
        return losesNames
          ? { cause: "hidden-name-server", detail, about: [networkId] }
          : { cause: "remark", detail, about: [] };
      }),
  );
}

function has(range: IpNetwork, address: string): boolean {
  return rangesOf(address).some((single) => overlap(range, single));
}

/** Reads a subnet or a single address. Returns nothing for other text, such as "default". */
function rangesOf(text: string): readonly IpNetwork[] {
  const address = parseIp(text);
  const range = address ? { ...address, prefix: address.width } : parseCidr(text);
  return range === undefined ? [] : [range];
}

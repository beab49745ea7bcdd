/**
 * Plans containers' hardware addresses. Other nodes derive them from the IP address
 * (shared/domain/network/mac.ts), but engines from version 28 choose random ones, and 28.0 to 29.2 ignore
 * ours in `POST /networks/X/connect`.
 */

import type { MacAddress } from "../../../../shared/domain/network/mac.ts";
import { parseIpAddress } from "../../../../shared/util/ip.ts";
import { type CommandText, identifier } from "../commands/command-text.ts";
import type { LinkView } from "../commands/links.ts";
import { macOf } from "../overlay/plan-overlay.ts";
import type { TopologyMember } from "../topology.ts";

export interface Hardware {
  readonly device: CommandText;
  readonly mac: MacAddress;
  readonly wrong: boolean;
}

export function planHardware(
  places: readonly Pick<TopologyMember, "addresses">[],
  links: readonly LinkView[],
): readonly Hardware[] {
  return places.flatMap(({ addresses }) => {
    const own = new Set<string>(addresses);
    const link = links.find(({ addr_info }) =>
      addr_info?.some(({ local = "" }) => own.has(parseIpAddress(local) ?? "")),
    );
    if (link === undefined) return [];
    const mac = macOf(addresses);
    return [{ device: identifier(link.ifname), mac, wrong: link.address !== mac }];
  });
}

export const ANNOUNCE: readonly string[] = [
  "net.ipv4.conf.all.arp_notify=1",
  "net.ipv6.conf.all.ndisc_notify=1",
];

/**
 * Plans the rules for overlays whose largest packets don't cross the nodes' link in one piece. TCP
 * gets a segment size that does, and the host fragments the outer packet of anything larger.
 * Nothing changes inside a container.
 *
 * A VXLAN device drops a packet with the flag "don't fragment" that exceeds the MTU of the route to
 * the peer, and newer kernels let no rule clear that flag. So a large packet gets a mark, which
 * selects a route without that limit (wide-route-driver.ts). The outer packet loses the mark again,
 * and leaves by the real route.
 */
import { type CommandText, cmd } from "../commands/command-text.ts";
import { MARK_LARGE } from "../names.ts";
import { baseChain, type NftChain, named } from "../nft/nft-table.ts";
import { isIpv6 } from "../topology.ts";
import type { OverlayPlan } from "./plan-overlay.ts";

/** IP and TCP headers. */
const HEADER_BYTES = { v4: 40, v6: 60 };

/** The chains for the host's table of each family. */
export type NarrowLinkChains = Readonly<
  Record<"bridge" | "inet", ReadonlyMap<CommandText, NftChain>>
>;

const isNarrow = ({ mtu, wholeBytes }: OverlayPlan): boolean => wholeBytes < mtu;

/** An encrypted overlay has no local address, and its tunnel is wide enough. */
export function needsWideRoute(overlay: OverlayPlan): boolean {
  return isNarrow(overlay) && overlay.local !== "" && !isIpv6(overlay.local);
}

/** Returns no chain if all packets fit. */
export function planNarrowLink(overlays: readonly OverlayPlan[]): NarrowLinkChains {
  const narrow = overlays.filter(isNarrow);
  if (narrow.length === 0) return { bridge: new Map(), inet: new Map() };
  const leaving = narrow.flatMap((overlay) => limitSegments(cmd`oifname`, overlay));
  // The peer may have a wider link or an older release, and then limits nothing.
  const arriving = narrow.flatMap((overlay) => limitSegments(cmd`iifname`, overlay));
  const marking = narrow
    .filter(needsWideRoute)
    .map(
      ({ vxlan, wholeBytes }) =>
        cmd`oifname "${vxlan}" meta length > ${wholeBytes} meta mark set ${MARK_LARGE}`,
    );
  return {
    bridge: named({
      narrow_out: baseChain(cmd`filter hook postrouting priority 0`, [...leaving, ...marking]),
      narrow_in: baseChain(cmd`filter hook prerouting priority -20`, arriving),
    }),
    inet: named({
      real_route: baseChain(cmd`route hook output priority -310`, [
        cmd`meta mark ${MARK_LARGE} meta mark set 0`,
      ]),
    }),
  };
}

/** The kernel only ever lowers this option. */
function limitSegments(
  side: CommandText,
  { vxlan, wholeBytes }: OverlayPlan,
): readonly CommandText[] {
  const limit = cmd`tcp flags & syn == syn tcp option maxseg size set`;
  return [
    cmd`${side} "${vxlan}" meta protocol ip ${limit} ${wholeBytes - HEADER_BYTES.v4}`,
    cmd`${side} "${vxlan}" meta protocol ip6 ${limit} ${wholeBytes - HEADER_BYTES.v6}`,
  ];
}

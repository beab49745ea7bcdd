/**
 * Plans the rules that keep this host's users, other than root, from the private ports of tasks. The
 * host has an address on each overlay, and its own packets pass no forward hook.
 *
 * These users reach nothing on an internal network. On the closed ingress network they reach the
 * ports that tasks serve, but a site's port is for the edge's proxy alone, which asks for the
 * password. skepd runs as root, and the kernel's own packets have no user.
 */
import { type CommandText, cmd } from "../commands/command-text.ts";
import { eachFamily, familyOf, WORDS } from "../nft/families.ts";
import { type NftChain, named } from "../nft/nft-table.ts";
import type { OverlayPlan } from "../overlay/plan-overlay.ts";
import type { Topology } from "../topology.ts";
import { setOf } from "./mesh-ports.ts";

export interface LocalUserRules {
  /** Rules for an output hook before NAT, where a connection to a published port still leads to `lo`. */
  readonly checks: readonly CommandText[];
  readonly chains: ReadonlyMap<CommandText, NftChain>;
}

/** @param edgeUid undefined if HAProxy has no account yet: any user may then turn out to be the proxy */
export function planLocalUsers(
  overlays: readonly OverlayPlan[],
  topology: Topology,
  edgeUid: number | undefined,
): LocalUserRules {
  const internal = overlays.filter((overlay) => overlay.internal && !overlay.ingress);
  const closed = overlays.filter((overlay) => overlay.closed);
  if (internal.length + closed.length === 0) return { checks: [], chains: new Map() };
  const toServed = [
    ...(edgeUid === undefined ? [] : keepFromSites(topology, edgeUid)),
    // The node that has the address decides.
    ...eachFamily(({ nft, suffix }) => cmd`${nft} daddr @remote_${suffix} accept`),
    ...eachFamily(({ nft, suffix }) => cmd`${nft} daddr vmap @tasks_${suffix}`),
    cmd`meta l4proto { icmp, ipv6-icmp } accept`,
    cmd`goto user_refused`,
  ];
  return {
    checks: [cmd`ct state new oifname != "lo" meta skuid != 0 goto from_user`],
    chains: named({
      from_user: {
        rules: [
          ...internal.flatMap(waysInto).map((way) => cmd`${way} goto user_refused`),
          ...closed.flatMap(waysInto).map((way) => cmd`${way} goto user_to_ingress`),
        ],
      },
      ...(closed.length > 0 && { user_to_ingress: { rules: toServed } }),
      user_refused: { rules: [cmd`meta l4proto tcp reject with tcp reset`, cmd`reject`] },
    }),
  };
}

/** Another node can't tell an edge's users apart, so the sender checks. */
function keepFromSites({ services, members }: Topology, edgeUid: number): readonly CommandText[] {
  const routed = [...services, ...members].flatMap(({ routedPorts = [] }) => routedPorts);
  if (routed.length === 0) return [];
  return [cmd`meta skuid != ${edgeUid} tcp dport ${setOf(routed)} goto user_refused`];
}

/**
 * Any user may bind a socket to another bridge, and a container answers for all its addresses on
 * each of its interfaces. So the subnets count, and the bridge for link-local addresses.
 */
function waysInto({ bridge, subnets }: OverlayPlan): readonly CommandText[] {
  return [
    cmd`oifname "${bridge}"`,
    ...subnets.map(({ subnet }) => cmd`${WORDS[familyOf(subnet)].nft} daddr ${subnet}`),
  ];
}

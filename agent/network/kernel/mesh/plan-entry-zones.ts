/**
 * Gives connections from each entry node a conntrack zone of their own.
 *
 * A client, such as a load balancer, may use one source port for several nodes at once. If they
 * pick the same task, its node would take the connections for one, and all but the first would
 * hang. In different zones only their replies clash, which the kernel resolves with another source
 * port.
 *
 * The rules have their own table, which Skep 0.2.0 leaves alone: connections survive a downgrade.
 */

import { type CommandText, cmd } from "../commands/command-text.ts";
import { MARK_RETURN, ZONES_TABLE } from "../names.ts";
import { zoneAt } from "../nft/balancer.ts";
import { eachFamily, type Family, WORDS } from "../nft/families.ts";
import {
  baseChain,
  emptyTable,
  type NftChain,
  type NftSet,
  type NftTable,
  named,
  nftMap,
  nftSet,
} from "../nft/nft-table.ts";
import type { OverlayPlan } from "../overlay/plan-overlay.ts";
import type { Topology } from "../topology.ts";
import { peerNumbers } from "./plan-return-routes.ts";

export const NO_ZONES: NftTable = emptyTable(ZONES_TABLE);

export function planEntryZones(
  overlays: readonly OverlayPlan[],
  topology: Topology,
  networkHost: string,
): NftTable {
  const ingress = overlays.find((overlay) => overlay.ingress);
  if (ingress === undefined) return NO_ZONES;
  const peers = peerNumbers(ingress, topology, networkHost);
  const zones = [...peers].map(([mac, number]) => [mac, cmd`${zoneAt(number)}`] as const);
  const marks = [...peers.values()].map((number) => MARK_RETURN + number);
  const sets = named({
    peers: nftSet(cmd`type ether_addr`, [...peers.keys()]),
    marks: nftSet(cmd`type mark`, marks),
    zones: nftMap(cmd`typeof ether saddr : ct zone`, zones),
    older_v4: olderFlows("v4"),
    older_v6: olderFlows("v6"),
  });
  return { name: ZONES_TABLE, sets, chains: chainsOf(ingress) };
}

/**
 * Declares the set of connections that began before this table existed, and so are in the default
 * zone. The rules fill the set.
 */
function olderFlows(family: Family): NftSet {
  const { type } = WORDS[family];
  const key = cmd`ether_addr . ${type} . inet_service . ${type}`;
  return nftSet(cmd`type ${key}; flags dynamic, timeout; timeout 1h; size 65535`, []);
}

function forOlderFlows(
  rule: (flow: CommandText, set: CommandText) => CommandText,
): readonly CommandText[] {
  return eachFamily(({ nft, suffix }) =>
    rule(cmd`ether saddr . ${nft} saddr . tcp sport . ${nft} daddr`, cmd`@older_${suffix}`),
  );
}

function chainsOf({ bridge }: OverlayPlan): ReadonlyMap<CommandText, NftChain> {
  const onlyIngress = cmd`iifname != "${bridge}" accept`;
  return named<NftChain>({
    // This chain runs after the zones of published UDP ports, which are set at -305.
    entering: baseChain(cmd`filter hook prerouting priority -290`, [
      onlyIngress,
      ...forOlderFlows((flow, set) => cmd`${flow} ${set} jump older`),
      cmd`ct original zone set ether saddr map @zones`,
    ]),
    older: {
      rules: [
        cmd`tcp flags & syn == 0 accept`,
        ...forOlderFlows((flow, set) => cmd`delete ${set} { ${flow} }`),
      ],
    },
    tracked: baseChain(cmd`filter hook prerouting priority -160`, [
      onlyIngress,
      cmd`ct state new tcp flags & syn == 0 ether saddr @peers goto midstream`,
      cmd`tcp flags & (syn | ack) == syn | ack ct original zone 0 goto handshake`,
    ]),
    // The zone does not know this connection. The client's retransmission gets the default zone.
    midstream: {
      rules: [
        ...forOlderFlows((flow, set) => cmd`${flow} ${set} accept`),
        ...forOlderFlows((flow, set) => cmd`ct original zone != 0 add ${set} { ${flow} }`),
        cmd`drop`,
      ],
    },
    // This chain drops the reply of a handshake that began before this table, because the client's
    // next SYN starts a second one in the peer's zone. The default zone alone does not identify
    // such a handshake, so the rule checks the mark: a task that connects to a port of its own node
    // keeps its hardware address, so it also has the default zone, and its replies go to a peer.
    handshake: { rules: [cmd`ct mark @marks drop`] },
  });
}

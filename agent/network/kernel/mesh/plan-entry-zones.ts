/**
 * Gives connections from each entry node a conntrack zone of their own.
 *
 * A client, such as a load balancer, may use one source port for several nodes at once. If they
 * pick the same task, its node would take the connections for one, and all but the first would
 * hang. In different zones only their replies clash, which the kernel resolves with another source
 * port.
 *
 * INVARIANT: every release gives a node the same zone, so connections survive an upgrade.
 */

import { type CommandText, cmd } from "../commands/command-text.ts";
import { zoneAt } from "../nft/balancer.ts";
import { eachFamily, type Family, WORDS } from "../nft/families.ts";
import {
  learningSet,
  type NftChain,
  type NftSet,
  named,
  nftMap,
  nftSet,
} from "../nft/nft-table.ts";

const OLDER_SECONDS = 3_600;

/** For packets of the ingress bridge that begin a conntrack entry. */
export const CHECK_MIDSTREAM: CommandText = cmd`tcp flags & syn == 0 ether saddr @entry_nodes jump midstream`;
/**
 * For replies to a peer. It drops the reply of a handshake that began before the zones existed,
 * because the client's next SYN starts a second one in the peer's zone.
 */
export const CHECK_HANDSHAKE: CommandText = cmd`tcp flags & (syn | ack) == syn | ack ct original zone 0 drop`;

/** @param peers maps each peer's hardware address to its number */
export function entryZoneSets(
  peers: ReadonlyMap<CommandText, number>,
): ReadonlyMap<CommandText, NftSet> {
  const zones = [...peers].map(([mac, number]) => [mac, cmd`${zoneAt(number)}`] as const);
  return named({
    entry_nodes: nftSet(cmd`type ether_addr`, [...peers.keys()]),
    entry_zones: nftMap(cmd`typeof ether saddr : ct zone`, zones),
    older_v4: olderFlows("v4"),
    older_v6: olderFlows("v6"),
  });
}

/**
 * Declares the set of connections that began before the zones existed, and so are in the default
 * zone. The rules fill the set.
 */
function olderFlows(family: Family): NftSet {
  const { type } = WORDS[family];
  const key = cmd`ether_addr . ${type} . inet_service . ${type}`;
  return learningSet(key, OLDER_SECONDS);
}

function forOlderFlows(
  rule: (flow: CommandText, set: CommandText) => CommandText,
): readonly CommandText[] {
  return eachFamily(({ nft, suffix }) =>
    rule(cmd`ether saddr . ${nft} saddr . tcp sport . ${nft} daddr`, cmd`@older_${suffix}`),
  );
}

/** For packets of the ingress bridge, before conntrack. */
export const ZONE_ENTERING: readonly CommandText[] = [
  ...forOlderFlows((flow, set) => cmd`${flow} ${set} jump older`),
  cmd`ct original zone set ether saddr map @entry_zones`,
];

export const ENTRY_ZONE_CHAINS: ReadonlyMap<CommandText, NftChain> = named({
  older: {
    rules: [
      cmd`tcp flags & syn == 0 accept`,
      ...forOlderFlows((flow, set) => cmd`delete ${set} { ${flow} }`),
    ],
  },
  // The zone does not know this connection. The client's retransmission gets the default zone.
  midstream: {
    rules: [
      ...forOlderFlows((flow, set) => cmd`${flow} ${set} return`),
      ...forOlderFlows((flow, set) => cmd`ct original zone != 0 add ${set} { ${flow} }`),
      cmd`drop`,
    ],
  },
});

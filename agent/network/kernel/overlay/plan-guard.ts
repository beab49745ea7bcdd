/**
 * Plans which VXLAN packets to accept. VXLAN has no authentication, so a frame is accepted only
 * from the node that has the frame's source hardware address. The table also keeps this host's
 * containers and users from posing as the host.
 *
 * Forged source addresses still get through, except into encrypted networks (../../tunnel).
 */

import type { MacAddress } from "../../../../shared/domain/network/mac.ts";
import { cached } from "../../../../shared/util/cached.ts";
import type { IpAddress } from "../../../../shared/util/ip.ts";
import { type CommandText, cmd, identifier, joined } from "../commands/command-text.ts";
import { GUARD_TABLE } from "../names.ts";
import { eachFamily, type Family, familyOf, WORDS } from "../nft/families.ts";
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
import { type OverlayPlan, SOURCE_PORTS } from "./plan-overlay.ts";

/** Selects a packet's VXLAN network identifier by its bit offset and length. */
const NUMBER = cmd`@th,96,24`;
/**
 * Selects that identifier and the frame's sender; the mask clears the bytes between them. nftables
 * 1.0.2 can't join raw fields into a key, so the key is one field, and a chain for each node checks
 * the packet's source address.
 */
const FRAME = cmd`@th,96,128`;
const FRAME_MASK = cmd`0xffffff00000000000000ffffffffffff`;

const frameKey = (vni: number, sender: MacAddress): CommandText =>
  identifier(`0x${vni.toString(16).padStart(6, "0")}00000000000000${sender.replaceAll(":", "")}`);

/** @param nodes lists the other nodes' addresses */
export function planGuard(overlays: readonly OverlayPlan[], nodes: readonly IpAddress[]): NftTable {
  if (overlays.length === 0) return emptyTable(GUARD_TABLE);
  const origins = new Map<string, Origin>();
  const senders = overlays.flatMap(({ vni, entries }) =>
    [...entries.origins].flatMap(([mac, addresses]) => {
      if (addresses.length === 0) return [];
      const { jump } = cached(origins, addresses.join(), () => originOf(addresses));
      return [[frameKey(vni, mac), jump] as const];
    }),
  );
  const nodesOf = (family: Family): NftSet =>
    nftSet(
      cmd`type ${WORDS[family].type}`,
      nodes.filter((address) => familyOf(address) === family),
    );
  const sets = named({
    senders: nftMap(cmd`typeof ${FRAME} : verdict`, senders),
    nodes_v4: nodesOf("v4"),
    nodes_v6: nodesOf("v6"),
  });
  const checks = [...origins.values()].map(({ name, rules }) => [name, { rules }] as const);
  return { name: GUARD_TABLE, sets, chains: new Map([...checks, ...chainsOf(overlays)]) };
}

/** A chain that accepts packets from one node's addresses. */
interface Origin extends NftChain {
  readonly name: CommandText;
  readonly jump: CommandText;
}

function originOf(addresses: readonly IpAddress[]): Origin {
  const name = identifier(`from_${addresses.join("-").replaceAll(":", "_")}`);
  const rules = addresses.map((from) => cmd`${WORDS[familyOf(from)].nft} saddr ${from} accept`);
  return { name, jump: cmd`jump ${name}`, rules };
}

/**
 * Matches a packet from a container that forges its source address. The device's kind is not enough
 * to tell, because a host's own network may use a bridge or a veth device too.
 */
const FORGED = cmd`meta iifkind { "bridge", "veth" } fib saddr . iif oif missing`;

function chainsOf(overlays: readonly OverlayPlan[]): ReadonlyMap<CommandText, NftChain> {
  const vxlan = cmd`udp dport ${setOf(overlays.map(({ port }) => port))}`;
  const ours = cmd`${NUMBER} ${setOf(overlays.map(({ vni }) => vni))}`;
  const unprivileged = cmd`udp sport > ${SOURCE_PORTS.high}`;
  return named<NftChain>({
    frames: {
      rules: [
        cmd`${FORGED} drop`,
        cmd`${FRAME} & ${FRAME_MASK} vmap @senders`,
        // Only our identifiers are dropped, since other programs may have VXLAN networks too.
        cmd`${ours} drop`,
      ],
    },
    passing: {
      rules: [
        cmd`${FORGED} drop`,
        ...eachFamily(({ nft, suffix }) => cmd`${nft} saddr != @nodes_${suffix} drop`),
      ],
    },
    in: baseChain(cmd`filter hook input priority -5`, [cmd`${vxlan} goto frames`]),
    // A container's packets would leave with this host's address, which peers trust.
    to_nodes: {
      rules: eachFamily(({ nft, suffix }) => cmd`${nft} daddr @nodes_${suffix} goto passing`),
    },
    through: baseChain(cmd`filter hook forward priority -5`, [
      cmd`${vxlan} goto to_nodes`,
      // With VRRP in an edge's name, a container could take the floating addresses from the others.
      cmd`meta l4proto 112 goto to_nodes`,
    ]),
    posing: {
      rules: eachFamily(({ nft, suffix }) => cmd`${ours} ${nft} daddr @nodes_${suffix} drop`),
    },
    out: baseChain(cmd`filter hook output priority -5`, [
      cmd`${unprivileged} ${vxlan} goto posing`,
    ]),
  });
}

function setOf(numbers: readonly number[]): CommandText {
  const distinct = [...new Set(numbers)].sort((a, b) => a - b);
  return distinct.length === 1 ? joined(distinct, ", ") : cmd`{ ${joined(distinct, ", ")} }`;
}

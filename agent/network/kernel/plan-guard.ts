/**
 * Plans which VXLAN packets to accept. VXLAN has no authentication, so a frame must come from the
 * node that frames to its sender go to. The table also keeps this host's containers and users from
 * posing as the host.
 *
 * Forged source addresses still get through, except into encrypted networks (../tunnel).
 */
import type { IpAddress } from "../../../shared/ip.ts";
import type { MacAddress } from "../../../shared/network/mac.ts";
import { type CommandText, cmd, joined } from "./command-text.ts";
import { eachFamily, type Family, familyOf, WORDS } from "./families.ts";
import { GUARD_TABLE } from "./names.ts";
import {
  baseChain,
  emptyTable,
  type NftChain,
  type NftSet,
  type NftTable,
  named,
  nftSet,
} from "./nft-table.ts";
import { type OverlayPlan, SOURCE_PORTS } from "./plan-overlay.ts";

/** VXLAN network identifier and the frame's sender, by bit offset. */
const NUMBER = cmd`@th,96,24`;
const SENDER = cmd`@th,176,48`;

/** @param nodes other nodes' addresses */
export function planGuard(overlays: readonly OverlayPlan[], nodes: readonly IpAddress[]): NftTable {
  if (overlays.length === 0) return emptyTable(GUARD_TABLE);
  const frames = overlays.flatMap(({ vni, entries }) =>
    [...entries.origins].flatMap(([mac, origins]) =>
      origins.map((from) => ({ from, frame: cmd`${from} . ${vni} . ${numberOf(mac)}` })),
    ),
  );
  const framesOf = (family: Family): NftSet =>
    nftSet(
      cmd`typeof ${WORDS[family].nft} saddr . ${NUMBER} . ${SENDER}`,
      frames.flatMap(({ from, frame }) => (familyOf(from) === family ? frame : [])),
    );
  const nodesOf = (family: Family): NftSet =>
    nftSet(
      cmd`type ${WORDS[family].type}`,
      nodes.filter((address) => familyOf(address) === family),
    );
  const sets = named({
    ...{ frames_v4: framesOf("v4"), frames_v6: framesOf("v6") },
    ...{ nodes_v4: nodesOf("v4"), nodes_v6: nodesOf("v6") },
  });
  return { name: GUARD_TABLE, sets, chains: chainsOf(overlays) };
}

const numberOf = (mac: MacAddress): number => Number.parseInt(mac.replaceAll(":", ""), 16);

/** A host's own network may use such devices too. */
const FORGED = cmd`meta iifkind { "bridge", "veth" } fib saddr . iif oif missing`;

function chainsOf(overlays: readonly OverlayPlan[]): ReadonlyMap<CommandText, NftChain> {
  const vxlan = cmd`udp dport ${setOf(overlays.map(({ port }) => port))}`;
  const ours = cmd`${NUMBER} ${setOf(overlays.map(({ vni }) => vni))}`;
  const unprivileged = cmd`udp sport > ${SOURCE_PORTS.high}`;
  return named<NftChain>({
    frames: {
      rules: [
        cmd`${FORGED} drop`,
        ...eachFamily(
          ({ nft, suffix }) => cmd`${nft} saddr . ${NUMBER} . ${SENDER} @frames_${suffix} accept`,
        ),
        // Other programs may have VXLAN networks.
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
    // A container's packets leave with this host's address, which peers trust.
    through: baseChain(
      cmd`filter hook forward priority -5`,
      eachFamily(({ nft, suffix }) => cmd`${vxlan} ${nft} daddr @nodes_${suffix} goto passing`),
    ),
    out: baseChain(
      cmd`filter hook output priority -5`,
      eachFamily(
        ({ nft, suffix }) =>
          cmd`${vxlan} ${unprivileged} ${ours} ${nft} daddr @nodes_${suffix} drop`,
      ),
    ),
  });
}

function setOf(numbers: readonly number[]): CommandText {
  const distinct = [...new Set(numbers)].sort((a, b) => a - b);
  return distinct.length === 1 ? joined(distinct, ", ") : cmd`{ ${joined(distinct, ", ")} }`;
}

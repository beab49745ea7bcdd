/**
 * Plans the rules that keep this host's confined tasks in. Such a task begins connections only to
 * the containers on its networks, and to open hosts. The ingress network leads to other stacks, and
 * a bridge's address to a node, so neither counts.
 *
 * Each open name has sets of addresses, which the name server fills before it answers.
 */

import { hash } from "node:crypto";
import { parseSubnet } from "../../../../shared/domain/network/subnet.ts";
import { type IpAddress, parseIpAddress } from "../../../../shared/util/ip.ts";
import { type CommandText, cmd, identifier, joined } from "../commands/command-text.ts";
import { PROBE_PORT } from "../container/plan-virtual.ts";
import { ANSWERING_PORT } from "../lost/plan-lost.ts";
import { LIMITS_TABLE } from "../names.ts";
import { eachFamily, FAMILIES, type Family, familyOf, WORDS } from "../nft/families.ts";
import { type NftChain, type NftSet, nftSet } from "../nft/nft-table.ts";
import type { OverlayPlan } from "../overlay/plan-overlay.ts";
import { PROBE } from "../plan-name-path.ts";
import type { Topology } from "../topology.ts";
import { type Limits, NO_LIMITS } from "./limits.ts";

export function planConfined(
  overlays: readonly OverlayPlan[],
  { members, peers }: Topology,
  networkHost: string,
): Limits {
  const confined = members.filter((one) => one.confinement && one.networkHost === networkHost);
  if (confined.length === 0) return NO_LIMITS;
  const gateways = peers.flatMap((peer) => peer.gateways.flatMap(({ addresses }) => addresses));
  const sets = new Map(
    FAMILIES.map((family) => [cmd`peers_${WORDS[family].suffix}`, addressSet(family, gateways)]),
  );
  const chains = new Map<CommandText, NftChain>([[cmd`to_node`, TO_NODE]]);
  const checks = [...Map.groupBy(confined, ({ taskId }) => taskId)].flatMap(([taskId, places]) => {
    const own = overlays.filter(({ id }) => places.some(({ overlayId }) => overlayId === id));
    if (own.length === 0) return [];
    const inside = own
      .filter(({ ingress }) => !ingress)
      .flatMap(({ subnets, ways }) => [...subnets, ...ways.flatMap((way) => way.subnets)]);
    const toOpen = (places[0]?.confinement?.openHosts ?? []).flatMap((host) => {
      const fixed = parseIpAddress(host) ?? parseSubnet(host);
      if (fixed !== undefined) return cmd`${WORDS[familyOf(fixed)].nft} daddr ${fixed} accept`;
      return FAMILIES.map((family) => {
        sets.set(setOfHost(host, family), addressSet(family, []));
        return cmd`${WORDS[family].nft} daddr @${setOfHost(host, family)} accept`;
      });
    });
    const chain = cmd`task_${digest(taskId)}`;
    const rules = [
      ...toOpen,
      cmd`fib daddr type local goto to_node`,
      ...eachFamily(({ nft, suffix }) => cmd`${nft} daddr @peers_${suffix} goto to_node`),
      ...inside.map(({ subnet }) => cmd`${WORDS[familyOf(subnet)].nft} daddr ${subnet} accept`),
      cmd`drop`,
    ];
    chains.set(chain, { rules });
    // A container may send from any of its addresses on each of its interfaces.
    const bridges = joined(
      own.map(({ bridge }) => cmd`"${bridge}"`),
      ", ",
    );
    return places
      .flatMap(({ addresses }) => addresses)
      .map(
        (one) => cmd`${WORDS[familyOf(one)].nft} saddr ${one} iifname { ${bridges} } goto ${chain}`,
      );
  });
  return { checks, sets, chains };
}

/** Skep's own probes of the network start inside containers. */
const TO_NODE: NftChain = {
  rules: [
    cmd`tcp dport ${ANSWERING_PORT} accept`,
    cmd`udp dport ${PROBE_PORT} udp length 8 accept`,
    cmd`${PROBE} accept`,
    cmd`drop`,
  ],
};

const digest = (text: string): CommandText => identifier(hash("sha256", text).slice(0, 20));

const setOfHost = (host: string, family: Family): CommandText =>
  cmd`open_${digest(host)}_${WORDS[family].suffix}`;

function addressSet(family: Family, all: readonly IpAddress[]): NftSet {
  const fitting = all.filter((address) => familyOf(address) === family);
  return nftSet(cmd`type ${WORDS[family].type}`, fitting);
}

/** Returns the script that lets the tasks with this open host reach its addresses. */
export function openingScript(host: string, addresses: readonly IpAddress[]): CommandText {
  const lines = addresses.map(
    (one) => cmd`add element ${LIMITS_TABLE} ${setOfHost(host, familyOf(one))} { ${one} }\n`,
  );
  return joined(lines, "\n");
}

/**
 * Returns the script that gives a replaced table its open hosts' addresses back, because programs
 * keep an address without a further look-up.
 * @param listing the old table, as `nft list table` prints it
 */
export function reopeningScript(listing: string, sets: Limits["sets"]): CommandText {
  const lines = [...listing.matchAll(/set (open_\w+) \{[^{}]*\{([^}]*)\}/g)].flatMap(
    ([, name = "", elements = ""]) => {
      const set = identifier(name);
      const addresses = elements.split(",").flatMap((one) => parseIpAddress(one.trim()) ?? []);
      if (!sets.has(set) || addresses.length === 0) return [];
      return cmd`add element ${LIMITS_TABLE} ${set} { ${joined(addresses, ", ")} }\n`;
    },
  );
  return joined(lines, "\n");
}

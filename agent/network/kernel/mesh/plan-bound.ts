/** Plans the rules that keep bound ports from everyone who does not come by their address. */

import { type BindAddress, isWildcard } from "../../../../shared/domain/network/bind-address.ts";
import { ADDRESS_LABEL } from "../../../../shared/domain/network/labels.ts";
import { type IpAddress, isLoopback, parseIpAddress } from "../../../../shared/util/ip.ts";
import { type CommandText, cmd, identifier } from "../commands/command-text.ts";
import { familyOf, WORDS } from "../nft/families.ts";
import { baseChain, type NftChain, type NftSet, named, nftSet } from "../nft/nft-table.ts";
import type { OverlayPlan } from "../overlay/plan-overlay.ts";
import type { Topology, TopologyService } from "../topology.ts";

/** Matches packets to the address, on the hosts that have it. */
export function sentTo(address: BindAddress): CommandText {
  const { nft, protocol } = WORDS[familyOf(address)];
  const there = isWildcard(address) ? cmd`meta nfproto ${protocol}` : cmd`${nft} daddr ${address}`;
  return cmd`${there} fib daddr type local`;
}

/** Returns the address as a part of a chain's name. */
export function suffixOf(address: BindAddress | undefined): CommandText {
  return address === undefined ? cmd`` : cmd`_${identifier(`at_${address.replace(/\W/g, "_")}`)}`;
}

export interface NeighbourRules {
  readonly sets: ReadonlyMap<CommandText, NftSet>;
  readonly chains: ReadonlyMap<CommandText, NftChain>;
}

/**
 * All tasks with published ports share the ingress network, where one could connect to another's
 * own address. A task with a bound port therefore takes connections only through a node's mesh.
 */
export function planNeighbours(
  ingress: OverlayPlan | undefined,
  { services, members, peers }: Topology,
): NeighbourRules {
  const bound = new Set(services.filter(isBound).map(({ id }) => id));
  if (ingress === undefined || bound.size === 0) return { sets: new Map(), chains: new Map() };
  const tasks = members
    .filter(({ serviceId, networkId }) => networkId === ingress.id && bound.has(serviceId))
    .flatMap(({ addresses }) => addresses);
  const nodes = peers
    .flatMap(({ gateways }) => gateways.filter(({ overlayId }) => overlayId === ingress.id))
    .flatMap(({ addresses }) => addresses);
  const sets = new Map<CommandText, NftSet>();
  const rules = [cmd`ct state != new accept`, cmd`ct status dnat accept`];
  for (const { subnet } of ingress.subnets) {
    const family = familyOf(subnet);
    const { nft, type, suffix } = WORDS[family];
    const isOfFamily = (address: IpAddress): boolean => familyOf(address) === family;
    sets.set(cmd`bound_${suffix}`, nftSet(cmd`type ${type}`, tasks.filter(isOfFamily)));
    sets.set(cmd`nodes_${suffix}`, nftSet(cmd`type ${type}`, nodes.filter(isOfFamily)));
    const fromTask = cmd`${nft} saddr ${subnet} ${nft} saddr != @nodes_${suffix}`;
    rules.push(cmd`iifname "${ingress.bridge}" ${nft} daddr @bound_${suffix} ${fromTask} drop`);
  }
  const neighbours = baseChain(cmd`filter hook forward priority 0`, rules);
  return { sets, chains: named({ neighbours }) };
}

export function isBound({ boundPorts = [], labels }: TopologyService): boolean {
  const only = parseIpAddress(labels[ADDRESS_LABEL.name] ?? "");
  if (only !== undefined && isLoopback(only)) return true;
  return boundPorts.some(({ address }) => !isWildcard(address));
}

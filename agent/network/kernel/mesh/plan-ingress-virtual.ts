/**
 * Plans the virtual addresses of the closed ingress network, in the host's table.
 *
 * Every container with a published port is on that network. With these addresses in the containers'
 * tables, as those of other networks are, each change of one service would run nft in all of them.
 * A closed network has only the targets of published ports, so the mesh's maps of backends serve.
 */

import { cachedByObject } from "../../../../shared/util/cached.ts";
import { type CommandText, cmd, identifier } from "../commands/command-text.ts";
import { eachFamily, FAMILIES, familyOf, WORDS } from "../nft/families.ts";
import { type NftChain, type NftSet, type NftTable, nftMap } from "../nft/nft-table.ts";
import type { OverlayPlan } from "../overlay/plan-overlay.ts";
import { type TopologyService, virtualIpsOn } from "../topology.ts";
import { type PortGroup, setOf } from "./mesh-ports.ts";
import { isBound } from "./plan-bound.ts";

/** A group of published ports that has a ready task. */
export interface ServedPorts {
  readonly service: TopologyService;
  readonly ports: PortGroup;
  /** These rules send a packet to a task, and leave its port as it is unless the task is a process. */
  readonly toTargets: readonly CommandText[];
  /** These rules give each backend of datagrams a conntrack zone. */
  readonly zones: readonly CommandText[];
}

/** Rules for the prerouting hooks: of NAT, and for datagrams before conntrack. */
export function lookUpVirtual(
  ingress: OverlayPlan | undefined,
  map: "virtual" | "zoned",
): readonly CommandText[] {
  if (ingress?.closed !== true) return [];
  const from = cmd`iifname "${ingress.bridge}"`;
  return eachFamily(
    ({ nft, suffix }) => cmd`${from} ${nft} daddr vmap @${identifier(map)}_${suffix}`,
  );
}

/**
 * Rules for the postrouting hook, which let a task see its client's address. The client is on this
 * host's bridge, so conntrack rewrites the replies there. Only a task that has reached itself
 * needs masquerading.
 */
export function keepClient({ closed, bridge, subnets }: OverlayPlan): readonly CommandText[] {
  if (closed !== true) return [];
  return subnets.map(({ subnet }) => {
    const { nft, suffix } = WORDS[familyOf(subnet)];
    const asked = cmd`ct original ${nft} daddr`;
    const toVirtual = cmd`${asked} ${subnet} ${asked} != @own_${suffix}`;
    const toOther = cmd`${nft} saddr . ${nft} daddr != @selves_${suffix}`;
    return cmd`${nft} saddr ${subnet} oifname "${bridge}" ${toVirtual} ${toOther} return`;
  });
}

const targetsOf = cachedByObject(
  (ports: PortGroup) =>
    cmd`${ports[0].protocol} dport ${setOf(ports.map(({ targetPort }) => targetPort))}`,
);

export function planIngressVirtual(
  ingress: OverlayPlan | undefined,
  served: readonly ServedPorts[],
): Pick<NftTable, "sets" | "chains"> {
  const sets = new Map<CommandText, NftSet>();
  const chains = new Map<CommandText, NftChain>();
  if (ingress?.closed !== true) return { sets, chains };
  // No other task may reach a bound port's task: see plan-bound.ts.
  const services = [...Map.groupBy(served, ({ service }) => service)].filter(
    ([one]) => !isBound(one),
  );
  for (const [map, kind] of [
    ["virtual", "toTargets"],
    ["zoned", "zones"],
  ] as const) {
    const jumps = services.flatMap(([service, groups]) => {
      const addresses = virtualIpsOn(ingress.networkId, service);
      const rules = groups.flatMap((group) =>
        group[kind].map((rule) => cmd`${targetsOf(group.ports)} ${rule}`),
      );
      if (addresses.length === 0 || rules.length === 0) return [];
      const chain = identifier(`${map}_${service.id}`);
      chains.set(chain, { rules });
      return addresses.map((address) => ({ address, chain }));
    });
    for (const family of FAMILIES) {
      const { type, suffix } = WORDS[family];
      const elements = jumps
        .filter(({ address }) => familyOf(address) === family)
        .map(({ address, chain }) => [cmd`${address}`, cmd`goto ${chain}`] as const);
      sets.set(cmd`${identifier(map)}_${suffix}`, nftMap(cmd`type ${type} : verdict`, elements));
    }
  }
  return { sets, chains };
}

/**
 * Plans a container's virtual addresses: connections to a service go to a ready task, or are
 * refused at once.
 */

import { STICKY_LABEL } from "../../../../shared/domain/network/labels.ts";
import type { IpAddress } from "../../../../shared/util/ip.ts";
import { type CommandText, cmd, identifier } from "../commands/command-text.ts";
import {
  CHECK_STALE,
  flowSets,
  forFlows,
  renewalChains,
  renewalSets,
  STALE_PRIORITY,
  ZONE_RENEWED,
} from "../connections/plan-renewal.ts";
import { TABLE } from "../names.ts";
import { Balancer, type BalancerSlots, zoneOf } from "../nft/balancer.ts";
import { eachFamily, FAMILIES, type Family, familyOf, WORDS } from "../nft/families.ts";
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
import { byId, type Topology, type TopologyMember, type TopologyService } from "../topology.ts";

export interface VirtualPlan {
  readonly table: NftTable;
  readonly slots: BalancerSlots;
}

export interface DesiredVirtualIps {
  readonly topology: Pick<Topology, "members" | "services">;
  readonly networkIds: ReadonlySet<string>;
  /** The closed ingress network, if the container is on it. The host balances that network. */
  readonly closed?: Pick<OverlayPlan, "subnets"> | undefined;
  /** The salt differs between containers, so that they do not all start with the same backend. */
  readonly salt: string;
}

export const NO_VIRTUAL: VirtualPlan = { table: emptyTable(TABLE), slots: new Map() };

export function planVirtual(
  { topology, networkIds, closed, salt }: DesiredVirtualIps,
  before: VirtualPlan,
): VirtualPlan {
  const balancer = new Balancer(before.slots, salt);
  const ready = topology.members.filter((one) => one.ready && networkIds.has(one.networkId));
  const backends = Map.groupBy(ready, (one) => `${one.serviceId}/${one.networkId}`);
  const virtualIps = topology.services.flatMap((service) =>
    service.virtualIps
      .filter(({ networkId }) => networkIds.has(networkId))
      .map(({ networkId, addr }) => {
        const own = backends.get(`${service.id}/${networkId}`) ?? [];
        return planVirtualIp(addr, networkId, service, own, balancer);
      }),
  );
  const sets = FAMILIES.flatMap((family) => [...addressSets(family, virtualIps)]);
  const chains = virtualIps.flatMap(({ chain, rules }) =>
    rules.length === 0 ? [] : [[chain, { rules }] as const],
  );
  return {
    table: {
      name: TABLE,
      sets: new Map([
        ...balancer.sets,
        ...sets,
        ...renewalSets(ready),
        ...(closed ? flowSets(OLDER) : []),
      ]),
      chains: new Map([
        ...chains,
        ...RENEWAL,
        ...zoneHooks(closed),
        ...CHAINS,
        ...(closed ? OLDER_CHAINS : []),
      ]),
    },
    slots: balancer.slots,
  };
}

interface VirtualIp {
  readonly addr: IpAddress;
  readonly chain: CommandText;
  /** There are no rules if the service has no backend. */
  readonly rules: readonly CommandText[];
  /** The conntrack zone of UDP changes with the backends, so that flows choose a backend again. */
  readonly zone: number;
}

export const isSticky = (service: TopologyService): boolean =>
  !["", "false", "0", "off", "no"].includes(service.labels[STICKY_LABEL.name] ?? "");

function planVirtualIp(
  addr: IpAddress,
  networkId: string,
  service: TopologyService,
  backends: readonly TopologyMember[],
  balancer: Balancer,
): VirtualIp {
  const family = familyOf(addr);
  const { nft } = WORDS[family];
  const stick = isSticky(service) ? cmd`${nft} saddr` : undefined;
  const key = identifier(`${family}_${service.id.slice(0, 25)}_${networkId.slice(0, 8)}`);
  const own = backends
    .flatMap(({ addresses }) => addresses)
    .filter((address) => familyOf(address) === family);
  // Processes on a host's network have their own ports.
  const hosted = backends.flatMap(({ hostAddr, hostPorts }) => {
    if (hostAddr === "" || familyOf(hostAddr) !== family) return [];
    return hostPorts.map(({ protocol, targetPort, publishedPort }) => ({
      ...{ protocol, targetPort, id: cmd`${protocol}_${targetPort}` },
      target: cmd`${hostAddr} . ${publishedPort}`,
    }));
  });
  const ports = [...new Map(hosted.map((port) => [port.id, port])).values()];
  const rules = ports.sort(byId).flatMap(({ id, protocol, targetPort }) => {
    const there = hosted.filter((one) => one.id === id).map(({ target }) => target);
    const targets = [...own.map((address) => cmd`${address} . ${targetPort}`), ...there];
    const type = cmd`${nft} daddr . ${protocol} dport`;
    const { picks } = balancer.add(cmd`h_${key}_${id}`, type, targets, stick);
    return picks.map((pick) => cmd`${protocol} dport ${targetPort} dnat ${nft} to ${pick}`);
  });
  if (own.length > 0) {
    const targets = own.map((address) => cmd`${address}`);
    const { picks } = balancer.add(cmd`b_${key}`, cmd`${nft} daddr`, targets, stick);
    rules.push(...picks.map((pick) => cmd`dnat ${nft} to ${pick}`));
  }
  const zone = zoneOf([...own, ...hosted.map(({ target }) => target)].toSorted().join());
  return { addr, chain: cmd`s_${key}`, rules, zone };
}

function addressSets(
  family: Family,
  virtualIps: readonly VirtualIp[],
): ReadonlyMap<CommandText, NftSet> {
  const { nft, type, suffix } = WORDS[family];
  const own = virtualIps.filter(({ addr }) => familyOf(addr) === family);
  const served = own.filter(({ rules }) => rules.length > 0);
  return named({
    [`zones_${suffix}`]: nftMap(
      cmd`typeof ${nft} daddr : ct zone`,
      served.map(({ addr, zone }) => [cmd`${addr}`, cmd`${zone}`]),
    ),
    [`virtual_${suffix}`]: nftMap(
      cmd`type ${type} : verdict`,
      served.map(({ addr, chain }) => [cmd`${addr}`, cmd`goto ${chain}`]),
    ),
    [`all_${suffix}`]: nftSet(
      cmd`type ${type}`,
      own.map(({ addr }) => addr),
    ),
  });
}

/** This zone differs from 0, which holds the connections that began before this table existed. */
const TCP_ZONE = cmd`1`;

/** The port of the discard protocol. See probe-driver.ts. */
export const PROBE_PORT = 9;
/** A datagram of length 8 is empty. */
export const ANSWER_DATAGRAM: CommandText = cmd`udp dport ${PROBE_PORT} udp length 8 reject with icmp type prot-unreachable`;

const RENEWAL = renewalChains((family) => {
  const { nft, suffix } = WORDS[family];
  return cmd`${nft} daddr @all_${suffix}`;
});

/** The hooks that put a connection into its conntrack zone. */
function zoneHooks(closed: DesiredVirtualIps["closed"]): ReadonlyMap<CommandText, NftChain> {
  const subnets = closed?.subnets ?? [];
  const toClosed = (rule: CommandText): readonly CommandText[] =>
    subnets.map(({ subnet }) => cmd`${WORDS[familyOf(subnet)].nft} daddr ${subnet} ${rule}`);
  return named({
    zones: baseChain(cmd`filter hook output priority -300`, [
      ...eachFamily(({ nft, suffix }) => cmd`${nft} daddr @all_${suffix} goto zoning`),
      ...toClosed(cmd`goto older`),
    ]),
    stale: baseChain(cmd`filter hook output priority ${STALE_PRIORITY}`, [
      CHECK_STALE,
      // A FIN without an entry is invalid, and data without one is new.
      ...toClosed(cmd`ct state invalid,new tcp flags & syn == 0 goto midstream`),
    ]),
  });
}

const OLDER = cmd`older`;
const IN_TCP_ZONE = cmd`ct original zone set ${TCP_ZONE}`;

/**
 * Keeps the connections that this container balanced before the ingress network was closed. Their
 * entries are in TCP_ZONE, but the table no longer lists their virtual addresses, and the network's
 * direct connections are in zone 0. So the rules drop the first packet that finds no entry, and
 * give its repetition and the rest of its connection TCP_ZONE.
 */
const OLDER_CHAINS: ReadonlyMap<CommandText, NftChain> = named({
  older: {
    rules: [
      ...ZONE_RENEWED,
      ...forFlows((flow, set) => cmd`tcp flags & syn == syn delete ${set} { ${flow} }`, OLDER),
      ...forFlows(
        (flow, set) => cmd`${flow} ${set} update ${set} { ${flow} } ${IN_TCP_ZONE}`,
        OLDER,
      ),
    ],
  },
  midstream: {
    rules: [
      cmd`ct status confirmed accept`,
      ...forFlows((flow, set) => cmd`${flow} != ${set} add ${set} { ${flow} } drop`, OLDER),
    ],
  },
});

const CHAINS: ReadonlyMap<CommandText, NftChain> = named({
  zoning: {
    rules: [
      ...ZONE_RENEWED,
      // A container may connect before this table exists. Its retry a second later is in another
      // zone, so it gets a new conntrack entry and reaches a task.
      cmd`meta l4proto tcp ${IN_TCP_ZONE}`,
      ...eachFamily(
        ({ nft, suffix }) =>
          cmd`meta l4proto udp ct original zone set ${nft} daddr map @zones_${suffix}`,
      ),
    ],
  },
  // This chain runs before the engine's, which is at -100.
  balance: baseChain(
    cmd`nat hook output priority -110`,
    eachFamily(({ nft, suffix }) => cmd`${nft} daddr vmap @virtual_${suffix}`),
  ),
  // NAT skips invalid packets, so they arrive here. A reset would end their connection.
  refuse: {
    rules: [cmd`ct state invalid drop`, cmd`meta l4proto tcp reject with tcp reset`, cmd`reject`],
  },
  nobody: baseChain(
    cmd`filter hook output priority 0`,
    eachFamily(({ nft, suffix }) => cmd`${nft} daddr @all_${suffix} goto refuse`),
  ),
  probed: baseChain(cmd`filter hook input priority -300`, [ANSWER_DATAGRAM]),
});

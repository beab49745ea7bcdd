/**
 * Plans the host's nftables table, which leads published ports to ready tasks on any node.
 *
 * The entry node rewrites only the destination, so that the task sees the client's address. Replies
 * return through the entry node (plan-return-routes.ts); where they wouldn't, it masquerades.
 */
import { groupBy } from "../../../../shared/group-by.ts";
import { type IpAddress, parseIp, parseIpAddress } from "../../../../shared/ip.ts";
import { ADDRESS_LABEL, CLIENT_IP_LABEL } from "../../../../shared/network/labels.ts";
import { type CommandText, cmd, joined } from "../commands/command-text.ts";
import { CHECK_STALE, markStale, STALE_PRIORITY } from "../connections/plan-connections.ts";
import { isSticky, readySets } from "../container/plan-virtual.ts";
import { MARK_FORWARDED, MARK_MASK, MARK_MASQUERADED, MARK_RETURN, TABLE } from "../names.ts";
import { Balancer, type BalancerSlots, slotMap, zoneOf } from "../nft/balancer.ts";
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
import { DROP_QUERIES, UNTRACK_QUERIES, unansweredChains } from "../plan-name-path.ts";
import type { PublishedPort, Topology, TopologyMember, TopologyService } from "../topology.ts";
import {
  asGroups,
  type ListedPorts,
  layoutOf,
  listPorts,
  type MeshPort,
  type PortGroup,
  publishedBy,
} from "./mesh-ports.ts";
import { planNeighbours, sentTo, suffixOf } from "./plan-bound.ts";
import { NO_RETURNS, planReturnRoutes, type ReturnRoutes } from "./plan-return-routes.ts";

/** Lists all published ports, also those that other programs listen on. */
export interface MeshPlan extends ListedPorts {
  readonly table: NftTable;
  readonly returns: NftTable;
  readonly slots: BalancerSlots;
}

export interface DesiredMesh {
  readonly topology: Topology;
  readonly overlays: readonly OverlayPlan[];
  /** Names the ports that other programs listen on. */
  readonly taken: ReadonlySet<string>;
  readonly networkHost: string;
  readonly salt: string;
}

export const NO_MESH: MeshPlan = {
  table: emptyTable(TABLE),
  returns: NO_RETURNS.table,
  services: [],
  ports: new Map(),
  slots: new Map(),
};

export function planMesh(desired: DesiredMesh, before: MeshPlan): MeshPlan {
  const { topology, overlays, networkHost } = desired;
  const listed = listPorts(topology, before);
  if (overlays.length === 0) return { ...NO_MESH, ...listed };
  const ingress = overlays.find((overlay) => overlay.ingress);
  const balancer = new Balancer(before.slots, desired.salt);
  const ready = topology.members.filter((one) => one.ready && one.networkId === ingress?.id);
  const open = openPorts(desired, ready, balancer);
  const returns = planReturnRoutes(ingress, topology, networkHost);
  const neighbours = planNeighbours(ingress, topology);
  const chains = open.flatMap(({ name, rules, zones }) => [
    [cmd`p_${name}`, { rules }] as const,
    ...(zones.length === 0 ? [] : [[cmd`z_${name}`, { rules: zones }] as const]),
  ]);
  return {
    table: {
      name: TABLE,
      sets: new Map([
        ...balancer.sets,
        ...hostSets(open, overlays, returns),
        ...readySets(ready),
        ...neighbours.sets,
      ]),
      chains: new Map([
        ...chains,
        ...rangeChains(open),
        ...hostChains(overlays, ingress, open),
        ...neighbours.chains,
        ...unansweredChains(overlays),
      ]),
    },
    returns: returns.table,
    ...listed,
    slots: balancer.slots,
  };
}

/** Published ports that have a ready task and share a chain. */
interface OpenPorts {
  readonly ports: PortGroup;
  /** The label `skep.publish.address` says this. Bound ports have an address of their own. */
  readonly at: IpAddress | "";
  /** Such as `tcp_80`, or `tcp_80_etc` for several. */
  readonly name: CommandText;
  readonly rules: readonly CommandText[];
  /** These rules give each backend of datagrams a conntrack zone. */
  readonly zones: readonly CommandText[];
}

function openPorts(
  { topology, taken }: DesiredMesh,
  ready: readonly TopologyMember[],
  balancer: Balancer,
): readonly OpenPorts[] {
  const backends = groupBy(ready, ({ serviceId }) => serviceId);
  return topology.services.flatMap((service) => {
    const at = addressOf(service);
    const members = backends.get(service.id) ?? [];
    const isFree = ({ name }: MeshPort): boolean => !taken.has(name);
    const free = publishedBy(service).flatMap((group) =>
      taken.size === 0 || group.every(isFree) ? [group] : asGroups(group.filter(isFree)),
    );
    return groupsOf(free, members).flatMap((ports) => {
      // A label that is no address publishes nowhere rather than everywhere.
      if (at === undefined && ports[0].address === undefined) return [];
      const open = planGroup(service, ports, members, balancer);
      // Without a ready task the ports get no rule, so the host itself refuses connections at once.
      return open.rules.length === 0 ? [] : [{ ports, at: at ?? "", ...open }];
    });
  });
}

/**
 * Keeps a service's ports in groups that share a map. The kernel finds a map by walking a list, so
 * 10,000 ports with a map each take a minute to load. Only tasks that are processes need a map for
 * each port, because each process listens on different ports.
 */
function groupsOf(
  byProtocol: readonly PortGroup[],
  members: readonly TopologyMember[],
): readonly PortGroup[] {
  const hasProcesses = members.some(({ hostAddr }) => hostAddr !== "");
  return hasProcesses ? byProtocol.flat().map((port) => [port]) : byProtocol;
}

function planGroup(
  service: TopologyService,
  ports: PortGroup,
  members: readonly TopologyMember[],
  balancer: Balancer,
): Pick<OpenPorts, "name" | "rules" | "zones"> {
  const [port] = ports;
  const isShared = ports.length > 1;
  const suffixes = cmd`${isShared ? cmd`_etc` : cmd``}${suffixOf(port.address)}`;
  const name = cmd`${port.protocol}_${port.publishedPort}${suffixes}`;
  const { unshifted, targets: elements } = layoutOf(ports);
  const portMap = cmd`type inet_service : inet_service`;
  if (isShared) balancer.sets.set(cmd`t_${name}`, { kind: "map", type: portMap, elements });
  const masked = ["off", "false", "0", "no"].includes(service.labels[CLIENT_IP_LABEL.name] ?? "");
  const mark = masked ? MARK_MASQUERADED : MARK_FORWARDED;
  const rules: CommandText[] = [];
  const zones: CommandText[] = [];
  for (const family of port.address === undefined ? FAMILIES : [familyOf(port.address)]) {
    const targets = isShared ? addressesOf(members, family) : targetsOf(members, port, family);
    if (targets.length === 0) continue;
    const { nft, protocol, suffix } = WORDS[family];
    const map = cmd`b_${suffix}_${name}`;
    const type = isShared ? cmd`${nft} daddr` : cmd`${nft} daddr . ${port.protocol} dport`;
    const stick = stickTo(port, isSticky(service), family);
    const { by, picks } = balancer.add(map, type, targets, stick);
    const match = cmd`meta nfproto ${protocol} meta l4proto ${port.protocol}`;
    for (const pick of picks) {
      const to = isShared ? cmd`${pick} : ${port.protocol} dport map @t_${name}` : pick;
      const dnat = cmd`ct mark set ${mark} dnat ${nft} to`;
      for (const range of unshifted) {
        rules.push(cmd`${match} ${port.protocol} dport ${range} ${dnat} ${pick}`);
      }
      rules.push(cmd`${match} ${dnat} ${to}`);
    }
    if (port.protocol !== "udp") continue;
    // Conntrack keeps sending datagrams to their first backend, even after that has gone. With a
    // zone for each backend, a flow that picks another backend gets a new conntrack entry.
    const backends = balancer.slots.get(map) ?? [];
    const numbers = backends.map((target) => cmd`${zoneOf(target)}`);
    balancer.sets.set(cmd`z_${map}`, slotMap(cmd`ct zone`, numbers));
    zones.push(cmd`meta nfproto ${protocol} ct original zone set ${by} map @z_${map}`);
  }
  return { name, rules, zones };
}

/** Yields the key of each listed port, with the jump to its group's chain. */
function* jumps(
  groups: readonly OpenPorts[],
  chain: CommandText,
  keyOf: (port: MeshPort) => CommandText,
): Iterable<readonly [CommandText, CommandText]> {
  for (const group of groups) {
    const jump = cmd`goto ${chain}_${group.name}`;
    for (const port of layoutOf(group.ports).listed) yield [keyOf(port), jump];
  }
}

/** Long ranges and bound ports take a rule each instead of an element for each port. */
function rangeChains(groups: readonly OpenPorts[]): ReadonlyMap<CommandText, NftChain> {
  const rules = (some: readonly OpenPorts[], chain: CommandText): readonly CommandText[] =>
    some.flatMap(({ ports, at, name }) => {
      const { address } = ports[0];
      const unbound =
        at === "" ? cmd`fib daddr type local` : cmd`${WORDS[familyOf(at)].nft} daddr ${at}`;
      const here = address === undefined ? unbound : sentTo(address);
      return layoutOf(ports).ranges.map(
        (range) => cmd`${ports[0].protocol} dport ${range} ${here} goto ${chain}_${name}`,
      );
    });
  const zoned = groups.filter(({ zones }) => zones.length > 0);
  return named({
    ranges: { rules: rules(groups, cmd`p`) },
    zones_of_ranges: { rules: rules(zoned, cmd`z`) },
  });
}

function hostSets(
  groups: readonly OpenPorts[],
  overlays: readonly OverlayPlan[],
  { marks }: ReturnRoutes,
): ReadonlyMap<CommandText, NftSet> {
  const gateways = overlays.flatMap(({ subnets }) => subnets.map(({ gateway }) => gateway));
  const portsAt = (family: Family): NftSet =>
    nftMap(
      cmd`type ${WORDS[family].type} . inet_proto . inet_service : verdict`,
      groups.flatMap(({ ports, at, name }) =>
        at === "" || familyOf(at) !== family
          ? []
          : layoutOf(ports).listed.map(
              ({ key }) => [cmd`${at} . ${key}`, cmd`goto p_${name}`] as const,
            ),
      ),
    );
  const gatewaysOf = (family: Family): NftSet =>
    nftSet(
      cmd`type ${WORDS[family].type}`,
      gateways.filter((gateway) => familyOf(gateway) === family),
    );
  const anywhere = groups.filter(({ at }) => at === "");
  const zoned = groups.filter(({ zones }) => zones.length > 0);
  return named({
    ports: nftMap(
      cmd`type inet_proto . inet_service : verdict`,
      jumps(anywhere, cmd`p`, ({ key }) => key),
    ),
    ports_v4: portsAt("v4"),
    ports_v6: portsAt("v6"),
    own_v4: gatewaysOf("v4"),
    own_v6: gatewaysOf("v6"),
    zones: nftMap(
      cmd`type inet_service : verdict`,
      jumps(zoned, cmd`z`, ({ publishedPort }) => cmd`${publishedPort}`),
    ),
    peers: nftMap(cmd`type ether_addr : mark`, marks),
  });
}

/** Every packet passes each filter hook, a VXLAN packet too. So these have few rules. */
function hostChains(
  overlays: readonly OverlayPlan[],
  ingress: OverlayPlan | undefined,
  groups: readonly OpenPorts[],
): ReadonlyMap<CommandText, NftChain> {
  const lookups = [
    cmd`ip daddr . meta l4proto . th dport vmap @ports_v4`,
    cmd`ip6 daddr . meta l4proto . th dport vmap @ports_v6`,
    // Replies can't return to ::1 from a bridge. Clients then try 127.0.0.1.
    cmd`ip6 daddr ::1 return`,
    cmd`fib daddr type local meta l4proto . th dport vmap @ports`,
    cmd`goto ranges`,
  ];
  // Only a forged packet arrives with a loopback address. NAT would hide that from the kernel.
  const forged = cmd`ip daddr 127.0.0.0/8 return`;
  const hasZones = groups.some(({ zones }) => zones.length > 0);
  const zoning = hasZones ? [cmd`meta l4proto udp ct state != untracked goto zoning`] : [];
  // Containers must not reach the host's loopback addresses.
  const lockOut = ingress ? [cmd`iifname "${ingress.bridge}" ip daddr 127.0.0.0/8 drop`] : [];
  // Only our networks may reach the bridges' addresses.
  const strangers = eachFamily(
    ({ nft, suffix }) => cmd`${nft} daddr @own_${suffix} iifname != "skb*" iifname != "lo" drop`,
  );
  const sources = [...(ingress ? leaving(ingress) : []), ...overlays.flatMap(egress)];
  return named({
    // This chain runs before the engine's, which is at -100.
    asked: baseChain(cmd`nat hook prerouting priority -110`, [forged, ...lookups]),
    asked_here: baseChain(cmd`nat hook output priority -110`, lookups),
    zoning: { rules: [cmd`fib daddr type local udp dport vmap @zones`, cmd`goto zones_of_ranges`] },
    // This chain runs before the raw tables of others, which are at -300.
    early: baseChain(cmd`filter hook prerouting priority -305`, [
      UNTRACK_QUERIES,
      ...lockOut,
      ...zoning,
    ]),
    ...(hasZones && { early_here: baseChain(cmd`filter hook output priority -300`, zoning) }),
    mark_stale: markStale(() => cmd`ct mark and ${MARK_MASK} == ${MARK_FORWARDED}`),
    returning: baseChain(
      cmd`filter hook prerouting priority ${STALE_PRIORITY}`,
      ingress ? [CHECK_STALE, ...returning(ingress)] : [],
    ),
    stale_here: baseChain(cmd`filter hook output priority ${STALE_PRIORITY}`, [CHECK_STALE]),
    outsiders: { rules: [cmd`ct status dnat accept`, cmd`drop`] },
    here: baseChain(cmd`filter hook input priority -310`, [DROP_QUERIES, ...strangers]),
    forward: baseChain(cmd`filter hook forward priority 0`, forwarding(overlays)),
    // This chain runs before the engine's masquerading, which is at 100.
    leaving: baseChain(cmd`nat hook postrouting priority 90`, sources),
  });
}

function forwarding(overlays: readonly OverlayPlan[]): readonly CommandText[] {
  const forwarded = cmd`ct mark and ${MARK_MASK} != ${MARK_FORWARDED}`;
  const ownOf = ({ bridge, ways }: OverlayPlan): CommandText =>
    bridgesOf([bridge, ...ways.map((way) => way.bridge)]);
  return [
    ...overlays
      .filter(({ internal }) => internal)
      .flatMap((overlay) => [
        cmd`iifname "${overlay.bridge}" oifname != ${ownOf(overlay)} drop`,
        cmd`oifname "${overlay.bridge}" iifname != ${ownOf(overlay)} drop`,
      ]),
    // The other rules, one for each network, concern only new and invalid packets.
    cmd`ct state established accept`,
    // Engines before Docker 28 lead forged packets to a host-mode port on a loopback address.
    cmd`ct state new ct original ip daddr 127.0.0.0/8 drop`,
    // This rule keeps out machines on the LAN that route to containers through this host.
    cmd`iifname != "skb*" oifname "skb*" ct state invalid,new goto outsiders`,
    // NAT skips an invalid reply, and the client would answer the unchanged packet with a reset.
    ...overlays
      .filter(({ ingress }) => ingress)
      .map(({ bridge }) => cmd`ct state invalid iifname "${bridge}" oifname != "${bridge}" drop`),
    // These rules isolate overlays, whatever the engine does for IPv6.
    ...overlays
      .filter(({ internal }) => !internal)
      .map((overlay) => {
        const toOthers = cmd`oifname "skb*" oifname != ${ownOf(overlay)}`;
        return cmd`iifname "${overlay.bridge}" ${toOthers} ${forwarded} ct state new drop`;
      }),
  ];
}

function egress({ internal, subnets }: OverlayPlan): readonly CommandText[] {
  if (internal) return [];
  return subnets.map(({ subnet }) => {
    const { nft } = WORDS[familyOf(subnet)];
    return cmd`${nft} saddr ${subnet} oifname != "skb*" fib saddr type != local masquerade`;
  });
}

function bridgesOf(bridges: readonly CommandText[]): CommandText {
  const quoted = bridges.toSorted().map((bridge) => cmd`"${bridge}"`);
  return quoted.length === 1 ? joined(quoted, ", ") : cmd`{ ${joined(quoted, ", ")} }`;
}

/**
 * Returns the address at which the service publishes its ports: "" for all addresses of the host,
 * or undefined if the label is no valid address.
 */
function addressOf({ labels }: TopologyService): IpAddress | "" | undefined {
  const text = labels[ADDRESS_LABEL.name] ?? "";
  return text === "" || parseIp(text)?.bits === 0n ? "" : parseIpAddress(text);
}

/** Returns the packet's fields whose hash picks the backend, or undefined for round robin. */
function stickTo(port: PublishedPort, sticky: boolean, family: Family): CommandText | undefined {
  const client = cmd`${WORDS[family].nft} saddr`;
  if (sticky) return client;
  return port.protocol === "udp" ? cmd`${client} . udp sport` : undefined;
}

function addressesOf(members: readonly TopologyMember[], family: Family): readonly CommandText[] {
  const all = members.flatMap(({ addresses }) => addresses);
  return all.filter((address) => familyOf(address) === family).map((address) => cmd`${address}`);
}

function targetsOf(
  members: readonly TopologyMember[],
  port: PublishedPort,
  family: Family,
): readonly CommandText[] {
  const fits = (address: IpAddress): boolean => familyOf(address) === family;
  return members.flatMap(({ hostAddr, addresses, hostPorts }) => {
    if (hostAddr === "") {
      return addresses.filter(fits).map((address) => cmd`${address} . ${port.targetPort}`);
    }
    if (!fits(hostAddr)) return [];
    return hostPorts
      .filter((one) => one.protocol === port.protocol && one.targetPort === port.targetPort)
      .map((one) => cmd`${hostAddr} . ${one.publishedPort}`);
  });
}

function subnetsOf(ingress: OverlayPlan, family: Family): CommandText | undefined {
  const subnets = ingress.subnets
    .map(({ subnet }) => subnet)
    .filter((subnet) => familyOf(subnet) === family);
  if (subnets.length === 0) return undefined;
  // A comparison is faster than a set.
  const all = joined(subnets, ", ");
  return subnets.length === 1 ? all : cmd`{ ${all} }`;
}

/**
 * Returns the rules that mark connections from peers, and the replies to them. All packets pass
 * these rules, so the rare matches come last.
 */
function returning(ingress: OverlayPlan): readonly CommandText[] {
  const mine = cmd`ct mark and ${MARK_MASK} == ${MARK_RETURN}`;
  const marks = FAMILIES.flatMap((family) => {
    const own = subnetsOf(ingress, family);
    if (own === undefined) return [];
    const { nft } = WORDS[family];
    return cmd`ct state new ${nft} saddr != ${own} ct mark set ether saddr map @peers`;
  });
  return [
    cmd`iifname != "${ingress.bridge}" accept`,
    cmd`ct direction reply ${mine} meta mark set ct mark accept`,
    ...marks,
  ];
}

function leaving(ingress: OverlayPlan): readonly CommandText[] {
  const { bridge } = ingress;
  const forwarded = cmd`ct mark ${MARK_FORWARDED}`;
  const rules = [
    cmd`ct mark ${MARK_MASQUERADED} masquerade`,
    // Processes on other hosts can't reply through this node.
    cmd`${forwarded} oifname != { "${bridge}", "lo" } masquerade`,
    cmd`${forwarded} ip saddr 127.0.0.0/8 masquerade`,
  ];
  for (const family of FAMILIES) {
    const own = subnetsOf(ingress, family);
    if (own === undefined) continue;
    // Without masquerading, the backend would answer a client on the ingress network directly.
    rules.push(cmd`${forwarded} ${WORDS[family].nft} saddr ${own} masquerade`);
  }
  return rules;
}

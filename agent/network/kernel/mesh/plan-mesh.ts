/**
 * Plans the host's nftables table, which leads published ports to ready tasks on any node.
 *
 * The entry node rewrites only the destination, so that the task sees the client's address. Replies
 * return through the entry node (plan-return-routes.ts); where they wouldn't, it masquerades.
 */

import { CLIENT_IP_LABEL } from "../../../../shared/domain/network/labels.ts";
import { cachedByObject } from "../../../../shared/util/cached.ts";
import type { IpAddress } from "../../../../shared/util/ip.ts";
import { type CommandText, cmd } from "../commands/command-text.ts";
import { renewalSets } from "../connections/plan-renewal.ts";
import { isSticky } from "../container/plan-virtual.ts";
import { limitsTable } from "../limits/limits.ts";
import { planConfined } from "../limits/plan-confined.ts";
import { planPrivatePorts } from "../limits/plan-private-ports.ts";
import { planLost } from "../lost/plan-lost.ts";
import { MARK_FORWARDED, MARK_MASQUERADED, TABLE } from "../names.ts";
import { Balancer, type BalancerSlots, slotMap, zoneOf } from "../nft/balancer.ts";
import { FAMILIES, type Family, familyOf, WORDS } from "../nft/families.ts";
import {
  type Elements,
  emptyTable,
  type NftChain,
  type NftSet,
  type NftTable,
  named,
  nftMap,
  nftMapInParts,
  nftSet,
} from "../nft/nft-table.ts";
import { planNarrowLink } from "../overlay/plan-narrow-link.ts";
import type { OverlayPlan } from "../overlay/plan-overlay.ts";
import type { PublishedPort, Topology, TopologyMember, TopologyService } from "../topology.ts";
import {
  addressOf,
  asGroups,
  type ListedPorts,
  layoutOf,
  listPorts,
  type MeshPort,
  type PortGroup,
  publishedBy,
} from "./mesh-ports.ts";
import { planAdmission } from "./plan-admission.ts";
import { planNeighbours, sentTo, suffixOf } from "./plan-bound.ts";
import { entryZoneSets } from "./plan-entry-zones.ts";
import { planHooks } from "./plan-hooks.ts";
import { planIngressVirtual, type ServedPorts } from "./plan-ingress-virtual.ts";
import { planLocalUsers } from "./plan-local-users.ts";
import { NO_RETURNS, planReturnRoutes, type ReturnRoutes } from "./plan-return-routes.ts";
import type { LoopbackListener } from "./port-holders.ts";

/** Lists all published ports, also those that other programs listen on. */
export interface MeshPlan extends ListedPorts {
  readonly table: NftTable;
  readonly returns: NftTable;
  /** A port opens in the same transaction that limits it. */
  readonly limits: NftTable;
  readonly slots: BalancerSlots;
}

export interface DesiredMesh {
  readonly topology: Topology;
  readonly overlays: readonly OverlayPlan[];
  /** Names the ports that other programs listen on. */
  readonly taken: ReadonlySet<string>;
  readonly onLoopback?: readonly LoopbackListener[];
  readonly networkHost: string;
  readonly salt: string;
  /** The user of an edge's proxy on this host. */
  readonly edgeUid?: number | undefined;
}

export const NO_MESH: MeshPlan = {
  table: emptyTable(TABLE),
  returns: NO_RETURNS.table,
  limits: limitsTable([]),
  services: [],
  ports: new Map(),
  slots: new Map(),
};

export function planMesh(desired: DesiredMesh, before: MeshPlan): MeshPlan {
  const { topology, overlays, networkHost } = desired;
  const listed = listPorts(topology, before);
  const limits = limitsTable([
    planConfined(overlays, topology, networkHost),
    planPrivatePorts(topology.privatePorts, desired.taken),
  ]);
  if (overlays.length === 0) return { ...NO_MESH, ...listed, limits };
  const ingress = overlays.find((overlay) => overlay.ingress);
  const balancer = new Balancer(before.slots, desired.salt);
  const ready = topology.members.filter((one) => one.ready && one.networkId === ingress?.id);
  const open = openPorts(desired, listed, ready, balancer);
  const returns = planReturnRoutes(ingress, topology, networkHost);
  const neighbours = planNeighbours(ingress, topology);
  const admission = planAdmission(ingress, topology, networkHost);
  const virtual = planIngressVirtual(ingress, open);
  const lost = planLost(topology);
  const narrow = planNarrowLink(overlays);
  const used = {
    hasZones: open.some(({ zones }) => zones.length > 0),
    hasAddresses: open.some(({ at }) => at !== ""),
    hasLost: (topology.lost ?? []).length > 0,
    onLoopback: desired.onLoopback ?? [],
  };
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
        ...renewalSets(ready),
        ...entryZoneSets(returns.numbers),
        ...neighbours.sets,
        ...admission.sets,
        ...virtual.sets,
        ...lost.sets,
      ]),
      chains: new Map([
        ...chains,
        ...rangeChains(open),
        ...planHooks(overlays, used, planLocalUsers(overlays, topology, desired.edgeUid)),
        ...neighbours.chains,
        ...admission.chains,
        ...virtual.chains,
        ...lost.chains,
        ...narrow.inet,
      ]),
    },
    returns: {
      ...returns.table,
      chains: new Map([...returns.table.chains, ...narrow.bridge]),
    },
    limits,
    ...listed,
    slots: balancer.slots,
  };
}

/** Published ports that have a ready task and share a chain. */
interface OpenPorts extends ServedPorts {
  /** The label `skep.publish.address` says this. Bound ports have an address of their own. */
  readonly at: IpAddress | "";
  /** Such as `tcp_80`, or `tcp_80_etc` for several. */
  readonly name: CommandText;
  readonly rules: readonly CommandText[];
}

function openPorts(
  { topology, taken }: DesiredMesh,
  listed: ListedPorts,
  ready: readonly TopologyMember[],
  balancer: Balancer,
): readonly OpenPorts[] {
  const backends = Map.groupBy(ready, ({ serviceId }) => serviceId);
  // INVARIANT: a port is in one group, even if two services claim it. The maps' parts need that.
  const isFree = (port: MeshPort): boolean =>
    !taken.has(port.name) && listed.ports.get(port.name) === port;
  const claims = topology.services.flatMap(publishedBy).reduce((sum, one) => sum + one.length, 0);
  const areAllFree = taken.size === 0 && claims === listed.ports.size;
  return topology.services.flatMap((service) => {
    const at = addressOf(service);
    const members = backends.get(service.id) ?? [];
    const free = publishedBy(service).flatMap((group) =>
      areAllFree || group.every(isFree) ? [group] : asGroups(group.filter(isFree)),
    );
    return groupsOf(free, members).flatMap((ports) => {
      // A label that is no address publishes nowhere rather than everywhere.
      if (at === undefined && ports[0].address === undefined) return [];
      const open = planGroup(service, ports, members, balancer);
      // Without a ready task the ports get no rule, so the host itself refuses connections at once.
      return open.rules.length === 0 ? [] : [{ service, ports, at: at ?? "", ...open }];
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
): Pick<OpenPorts, "name" | "rules" | "toTargets" | "zones"> {
  const [port] = ports;
  const isShared = ports.length > 1;
  const name = nameOf(ports);
  const { unshifted, targets: elements } = layoutOf(ports);
  const portMap = cmd`type inet_service : inet_service`;
  if (isShared) balancer.sets.set(cmd`t_${name}`, { kind: "map", type: portMap, elements });
  const masked = ["off", "false", "0", "no"].includes(service.labels[CLIENT_IP_LABEL.name] ?? "");
  const mark = masked ? MARK_MASQUERADED : MARK_FORWARDED;
  const rules: CommandText[] = [];
  const toTargets: CommandText[] = [];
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
      toTargets.push(cmd`meta nfproto ${protocol} ${dnat} ${pick}`);
    }
    if (port.protocol !== "udp") continue;
    // Conntrack keeps sending datagrams to their first backend, even after that has gone. With a
    // zone for each backend, a flow that picks another backend gets a new conntrack entry.
    const backends = balancer.slots.get(map) ?? [];
    const numbers = backends.map((target) => cmd`${zoneOf(target)}`);
    balancer.sets.set(cmd`z_${map}`, slotMap(cmd`ct zone`, numbers));
    zones.push(cmd`meta nfproto ${protocol} ct original zone set ${by} map @z_${map}`);
  }
  return { name, rules, toTargets, zones };
}

function nameOf({ 0: port, length }: PortGroup): CommandText {
  const suffixes = cmd`${length > 1 ? cmd`_etc` : cmd``}${suffixOf(port.address)}`;
  return cmd`${port.protocol}_${port.publishedPort}${suffixes}`;
}

/** Maps the key of each listed port to the jump to its group's chain. */
function jumps(
  chain: CommandText,
  keyOf: (port: MeshPort) => CommandText,
): (group: OpenPorts) => Elements {
  const ofPorts = cachedByObject((ports: PortGroup) => {
    const jump = cmd`goto ${chain}_${nameOf(ports)}`;
    return new Map(layoutOf(ports).listed.map((port) => [keyOf(port), jump]));
  });
  return ({ ports }) => ofPorts(ports);
}

const jumpsToPorts = jumps(cmd`p`, ({ key }) => key);
const jumpsToZones = jumps(cmd`z`, ({ publishedPort }) => cmd`${publishedPort}`);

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
    ports: nftMapInParts(cmd`type inet_proto . inet_service : verdict`, anywhere.map(jumpsToPorts)),
    ports_v4: portsAt("v4"),
    ports_v6: portsAt("v6"),
    own_v4: gatewaysOf("v4"),
    own_v6: gatewaysOf("v6"),
    zones: nftMapInParts(cmd`type inet_service : verdict`, zoned.map(jumpsToZones)),
    peers: nftMap(cmd`type ether_addr : mark`, marks),
  });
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

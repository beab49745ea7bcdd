/**
 * Plans the rules that close the ingress network: there, a task of this host accepts only its
 * published ports, and its routed ports only from edges.
 *
 * The rules are in the host's table and drop whatever they don't know. So a task is closed before
 * its container exists, and no container needs a change. The host's own packets pass no forward
 * hook, so root reaches every port of its tasks. plan-local-users.ts limits the other users.
 */

import { cachedByObject } from "../../../../shared/util/cached.ts";
import type { IpAddress } from "../../../../shared/util/ip.ts";
import { type CommandText, cmd, identifier } from "../commands/command-text.ts";
import { eachFamily, FAMILIES, familyOf, WORDS } from "../nft/families.ts";
import { type NftChain, type NftTable, named, nftMap, nftSet } from "../nft/nft-table.ts";
import { macOf, type OverlayPlan } from "../overlay/plan-overlay.ts";
import type { Topology, TopologyMember, TopologyService } from "../topology.ts";
import { setOf } from "./mesh-ports.ts";

/** Rules for the forward hook. They belong before any rule that accepts. */
export function checkAdmission({ closed, bridge }: OverlayPlan): readonly CommandText[] {
  if (!closed) return [];
  return [
    cmd`oifname "${bridge}" ct state invalid,new,untracked jump admitting`,
    // After a packet forged in a task's name, conntrack would take a SYN to that task for a reply.
    cmd`oifname "${bridge}" tcp flags & (syn | ack) == syn jump admitting`,
  ];
}

/** Rules for frames that enter a bridge, against the ways around `checkAdmission`. */
export function checkFrames({ closed, mac }: OverlayPlan): readonly CommandText[] {
  if (!closed) return [];
  return [
    // Other nodes know an edge by this address.
    cmd`ether saddr ${mac} drop`,
    // The IP filters don't see a frame with a VLAN tag, and a task accepts the tag of VLAN 0.
    ...[cmd`0x8100`, cmd`0x88a8`].map(
      (tag) => cmd`@ll,96,16 ${tag} @ll,112,16 & 0xfff == 0 meta iifkind { "veth", "vxlan" } drop`,
    ),
  ];
}

export function planAdmission(
  ingress: OverlayPlan | undefined,
  { services, members, peers }: Topology,
  networkHost: string,
): Pick<NftTable, "sets" | "chains"> {
  if (ingress?.closed !== true) return { sets: new Map(), chains: new Map() };
  const own = Map.groupBy(
    members.filter((one) => one.overlayId === ingress.id && one.networkHost === networkHost),
    ({ serviceId }) => serviceId,
  );
  const served = services.flatMap((service) => {
    const tasks = own.get(service.id);
    return tasks === undefined ? [] : [planService(service, tasks)];
  });
  const edges = peers
    .filter(({ edge }) => edge === true)
    .flatMap(({ gateways }) => gateways.filter(({ overlayId }) => overlayId === ingress.id));
  const sets = FAMILIES.flatMap((family) => {
    const { type, suffix } = WORDS[family];
    const fitting = (all: readonly IpAddress[]): readonly IpAddress[] =>
      all.filter((address) => familyOf(address) === family);
    const tasks = served.flatMap(({ name, addresses }) =>
      fitting(addresses).map((address) => [cmd`${address}`, cmd`jump ${name}`] as const),
    );
    const selves = served.flatMap(({ addresses }) =>
      fitting(addresses).map((address) => cmd`${address} . ${address}`),
    );
    const senders = edges.flatMap(({ addresses }) =>
      fitting(addresses).map((address) => cmd`${macOf(addresses)} . ${address}`),
    );
    const { neighbours, virtual } = ingress.entries;
    const remote = fitting([...neighbours.keys()]).filter((address) => !virtual.has(address));
    const refused = fitting([...virtual]).map((one) => [cmd`${one}`, cmd`goto unserved`] as const);
    return [
      [cmd`tasks_${suffix}`, nftMap(cmd`type ${type} : verdict`, [...tasks, ...refused])],
      [cmd`edges_${suffix}`, nftSet(cmd`type ether_addr . ${type}`, senders)],
      // nft can't compare a packet's source with its destination: see plan-ingress-virtual.ts.
      [cmd`selves_${suffix}`, nftSet(cmd`type ${type} . ${type}`, selves)],
      [cmd`remote_${suffix}`, nftSet(cmd`type ${type}`, remote)],
    ] as const;
  });
  const ofServices = served.map(({ name, rules }) => [name, { rules }] as const);
  return { sets: new Map(sets), chains: new Map([...ofServices, ...commonChains(ingress)]) };
}

function commonChains({ bridge, mac }: OverlayPlan): ReadonlyMap<CommandText, NftChain> {
  return named({
    admitting: {
      rules: [
        // This host has chosen the destination, for an ingress port or a host-mode port.
        cmd`ct direction original ct status dnat return`,
        // Any other packet that this host routes would go on with the hardware address of an edge.
        cmd`iifname != "${bridge}" drop`,
        cmd`ether daddr ${mac} drop`,
        // The node that has the address decides.
        ...eachFamily(({ nft, suffix }) => cmd`${nft} daddr @remote_${suffix} accept`),
        ...eachFamily(({ nft, suffix }) => cmd`${nft} daddr vmap @tasks_${suffix}`),
        cmd`meta l4proto { icmp, ipv6-icmp } accept`,
        cmd`drop`,
      ],
    },
    // NAT has found no task for a virtual address. It also skips invalid packets, and a reset
    // would end their connection.
    unserved: {
      rules: [cmd`ct state invalid drop`, cmd`meta l4proto tcp reject with tcp reset`, cmd`reject`],
    },
    // Only its own node can send a hardware address: see plan-guard.ts and plan-return-routes.ts.
    from_edge: {
      rules: [
        ...eachFamily(({ nft, suffix }) => cmd`ether saddr . ${nft} saddr @edges_${suffix} accept`),
        // Only this host's own packets have a user, such as those of its edge.
        cmd`meta skuid != 0 accept`,
      ],
    },
  });
}

/** The chain that all of this host's tasks of one service share. */
interface ServiceChain extends NftChain {
  readonly name: CommandText;
  readonly addresses: readonly IpAddress[];
}

function planService(service: TopologyService, tasks: readonly TopologyMember[]): ServiceChain {
  const routed = [service, ...tasks].flatMap(({ routedPorts = [] }) => routedPorts);
  const fromEdges = routed.length === 0 ? [] : [cmd`tcp dport ${setOf(routed)} goto from_edge`];
  return {
    name: identifier(`admit_${service.id}`),
    addresses: tasks.flatMap(({ addresses }) => addresses),
    rules: [...acceptPublished(service), ...fromEdges],
  };
}

const acceptPublished = cachedByObject(({ ports, boundPorts = [] }: TopologyService) => {
  const all = [...ports, ...boundPorts.flatMap((bound) => bound.ports)];
  const ofMesh = all.filter(({ publishMode }) => publishMode === "ingress");
  return [...Map.groupBy(ofMesh, ({ protocol }) => protocol)].map(
    ([protocol, alike]) =>
      cmd`${protocol} dport ${setOf(alike.map(({ targetPort }) => targetPort))} accept`,
  );
});

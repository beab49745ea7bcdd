/**
 * Plans what an overlay needs on this node: the engine's network, the VXLAN device in its bridge,
 * and an entry for each remote address. Nothing is learned or flooded, so other addresses are
 * unreachable.
 */

import { engineNetworkName } from "../../../../shared/domain/network/engine-names.ts";
import { type MacAddress, macOfIpv4, macOfIpv6 } from "../../../../shared/domain/network/mac.ts";
import { cachedByObject } from "../../../../shared/util/cached.ts";
import type { IpAddress } from "../../../../shared/util/ip.ts";
import type { NetworkSubnet } from "../../model.ts";
import { overlayMtu, packetSizes, widestEncrypted } from "../../packet-sizes.ts";
import type { Overlay } from "../../segments.ts";
import { tunnelAddress } from "../../tunnel/tunnel-address.ts";
import { type CommandText, cmd, identifier } from "../commands/command-text.ts";
import { bridgeName, vxlanName } from "../names.ts";
import { isIpv6, type Peer, type Topology, virtualIpsOn } from "../topology.ts";

interface Way {
  readonly bridge: CommandText;
  readonly subnets: Overlay["subnets"];
}

interface OverlaySubnet extends NetworkSubnet {
  readonly gateway: IpAddress;
}

export interface OverlayPlan extends Omit<Overlay, "subnets" | "options" | "dataPathPort"> {
  readonly engineName: string;
  readonly bridge: CommandText;
  readonly vxlan: CommandText;
  readonly port: number;
  readonly mtu: number;
  /** The largest packet that reaches another node in one piece. */
  readonly wholeBytes: number;
  /** The bridge has this hardware address. Peers derive it from the gateway address. */
  readonly mac: MacAddress;
  readonly subnets: readonly OverlaySubnet[];
  /** If this is empty, the kernel chooses the source address. */
  readonly local: IpAddress | "";
  readonly entries: OverlayEntries;
  /** Lists the network's other segments, to which this host routes. */
  readonly ways: readonly Way[];
}

export interface OverlayEntries {
  /** Maps each remote IP address, and each of `virtual`, to its hardware address. */
  readonly neighbours: ReadonlyMap<IpAddress, MacAddress>;
  /** Maps each hardware address to the underlay or tunnel address of its node. */
  readonly forwards: ReadonlyMap<MacAddress, IpAddress | "">;
  /**
   * The virtual addresses that this host balances: see plan-ingress-virtual.ts. The bridge answers
   * ARP only for hardware addresses behind the VXLAN device, so theirs are there, without a node.
   */
  readonly virtual: ReadonlySet<IpAddress>;
  /** Maps each hardware address to the addresses that its VXLAN packets may come from. */
  readonly origins: ReadonlyMap<MacAddress, readonly IpAddress[]>;
}

export interface Underlay {
  readonly networkHost: string;
  readonly address: IpAddress | "";
  readonly mtu: number;
  readonly ipv6: boolean;
}

const DEFAULT_PORT = 4789;

/** Returns null while this node has no address on the overlay. */
export function planOverlay(
  overlay: Overlay,
  topology: Topology,
  underlay: Underlay,
): OverlayPlan | null {
  const subnets = overlay.subnets.flatMap(({ subnet, gateway }) =>
    gateway === "" ? [] : [{ subnet, gateway }],
  );
  if (subnets.length === 0 || overlay.vni === 0) return null;
  const { id, networkId, name, vni, internal, ingress, encrypted } = overlay;
  const widest = encrypted ? widestEncrypted(underlay, topology.networks) : 0;
  return {
    ...{ id, networkId, name, vni, internal, ingress, encrypted, subnets },
    ...(overlay.closed === true && { closed: true }),
    engineName: engineNetworkName(id),
    bridge: bridgeName(id),
    vxlan: vxlanName(id),
    port: overlay.dataPathPort || DEFAULT_PORT,
    mtu: overlayMtu(underlay, overlay),
    wholeBytes: packetSizes(underlay, encrypted, widest).whole,
    mac: macOf(subnets.map(({ gateway }) => gateway)),
    local: encrypted ? "" : underlay.address,
    entries: entriesOf(overlay, topology, underlay.networkHost),
    ways: topology.networks
      .filter((other) => other.networkId === networkId && other.id !== id)
      .map((other) => ({ bridge: bridgeName(other.id), subnets: other.subnets })),
  };
}

/** Derives an interface's hardware address from its IPv4 address, or else from its IPv6 address. */
export function macOf(addresses: readonly IpAddress[]): MacAddress {
  const ipv4 = addresses.filter((address) => !isIpv6(address)).toSorted()[0];
  if (ipv4 !== undefined) return macOfIpv4(ipv4);
  return macOfIpv6(addresses.toSorted()[0] ?? "");
}

/**
 * Returns the addresses that a peer's VXLAN packets may come from. This node sends to the first. An
 * encrypted network has two of them during a key rotation.
 */
function placesOf({ encrypted }: Overlay, { addr, keys }: Peer): readonly IpAddress[] {
  return encrypted ? keys.map(({ key }) => tunnelAddress(key)) : [addr];
}

/** Nodes without an address in this segment send into it from a shared hardware address. */
function sharedHardware({ subnets }: Overlay): readonly MacAddress[] {
  const shared = subnets.flatMap(({ sharedGateway }) => sharedGateway ?? []);
  return shared.length === 0 ? [] : [macOf(shared)];
}

function isOn({ gateways }: Peer, { networkId }: Overlay, { networks }: Topology): boolean {
  const segments = new Set(
    networks.filter((one) => one.networkId === networkId).map(({ id }) => id),
  );
  return gateways.some(({ overlayId }) => segments.has(overlayId));
}

const membersByOverlay = cachedByObject(({ members }: Topology) =>
  Map.groupBy(members, ({ overlayId }) => overlayId),
);

function entriesOf(overlay: Overlay, topology: Topology, networkHost: string): OverlayEntries {
  const neighbours = new Map<IpAddress, MacAddress>();
  const forwards = new Map<MacAddress, IpAddress | "">();
  const origins = new Map<MacAddress, readonly IpAddress[]>();
  const add = (addresses: readonly IpAddress[], places: readonly IpAddress[] = []): void => {
    const [first] = places;
    if (addresses.length === 0 || first === undefined) return;
    const mac = macOf(addresses);
    for (const address of addresses) neighbours.set(address, mac);
    forwards.set(mac, first);
    origins.set(mac, places);
  };
  const byNode = new Map(topology.peers.map((peer) => [peer.nodeId, placesOf(overlay, peer)]));
  for (const peer of topology.peers) {
    if (peer.networkHost === networkHost) continue;
    for (const gateway of peer.gateways) {
      if (gateway.overlayId === overlay.id) add(gateway.addresses, byNode.get(peer.nodeId));
    }
  }
  for (const member of membersByOverlay(topology).get(overlay.id) ?? []) {
    if (member.networkHost !== networkHost) add(member.addresses, byNode.get(member.nodeId));
  }
  for (const mac of sharedHardware(overlay)) {
    const others = topology.peers.filter(
      (peer) => peer.networkHost !== networkHost && isOn(peer, overlay, topology),
    );
    const places = others.flatMap((peer) => placesOf(overlay, peer));
    if (places.length > 0) origins.set(mac, [...new Set(places)]);
  }
  const virtual = new Set<IpAddress>();
  for (const service of overlay.closed === true ? topology.services : []) {
    const addresses = virtualIpsOn(overlay.networkId, service);
    if (addresses.length > 0) forwards.set(macOf(addresses), "");
    for (const address of addresses) {
      virtual.add(address);
      neighbours.set(address, macOf(addresses));
    }
  }
  return { neighbours, forwards, virtual, origins };
}

export interface LinkCommands {
  readonly ip: readonly CommandText[];
  readonly bridge: readonly CommandText[];
}

/** A forwarding entry has an empty destination if only the device or only its bridge has it. */
export interface SeenOverlayEntries {
  readonly neighbours: ReadonlyMap<IpAddress, string>;
  readonly forwards: ReadonlyMap<MacAddress, IpAddress | "">;
}

export function diffEntries(plan: OverlayPlan, old: SeenOverlayEntries): LinkCommands {
  const { bridge: device, vxlan, entries } = plan;
  const ip: CommandText[] = [];
  const bridge: CommandText[] = [];
  for (const [address, mac] of entries.neighbours) {
    if (old.neighbours.get(address) === mac) continue;
    ip.push(cmd`neigh replace ${address} lladdr ${mac} dev ${device} nud permanent`);
  }
  for (const [address] of old.neighbours) {
    if (!entries.neighbours.has(address)) ip.push(cmd`neigh del ${address} dev ${device}`);
  }
  for (const [mac, peer] of entries.forwards) {
    const before = old.forwards.get(mac);
    if (before === peer) continue;
    if (peer !== "") bridge.push(cmd`fdb replace ${mac} dev ${vxlan} dst ${peer} self permanent`);
    else if (before) bridge.push(cmd`fdb del ${mac} dev ${vxlan} dst ${before} self`);
    if (!before) {
      // The entry is sticky, so a container that forges the address doesn't attract its frames.
      bridge.push(cmd`fdb replace ${mac} dev ${vxlan} master static sticky`);
    }
  }
  for (const [mac, peer] of old.forwards) {
    if (entries.forwards.has(mac)) continue;
    if (peer !== "") bridge.push(cmd`fdb del ${mac} dev ${vxlan} dst ${peer} self`);
    bridge.push(cmd`fdb del ${mac} dev ${vxlan} master`);
  }
  return { ip, bridge };
}

export function createBridge(plan: OverlayPlan, ports: readonly string[]): readonly CommandText[] {
  return [
    cmd`link add ${plan.bridge} type bridge`,
    ...rightBridge(plan),
    ...ports.map((port) => cmd`link set ${identifier(port)} master ${plan.bridge}`),
  ];
}

export function rightBridge({ bridge, mac, subnets }: OverlayPlan): readonly CommandText[] {
  return [
    cmd`link set ${bridge} address ${mac}`,
    ...subnets.map(({ subnet, gateway }) => {
      const prefix = Number(subnet.split("/")[1]);
      const add = cmd`addr replace ${gateway}/${prefix} dev ${bridge}`;
      return isIpv6(gateway) ? cmd`-6 ${add} nodad` : add;
    }),
    cmd`link set ${bridge} up`,
  ];
}

/**
 * Only root may send from these ports, so that programs can't forge VXLAN packets: see
 * plan-guard.ts. Newer kernels use `high` itself, older ones stay below it.
 */
export const SOURCE_PORTS = { low: 860, high: 1023 } as const;

/** This placeholder tells the VXLAN device that its peers have IPv6 addresses. */
const PLACEHOLDER_REMOTE = cmd` remote fd00::`;

export function addVxlan(plan: OverlayPlan, host: CommandText): CommandText {
  const { vxlan, vni, port, local, mtu, encrypted } = plan;
  const from = local === "" ? cmd`` : cmd` local ${local}`;
  const to = encrypted ? PLACEHOLDER_REMOTE : from;
  const where = encrypted ? cmd` netns ${host}` : cmd``;
  const { low, high } = SOURCE_PORTS;
  const ports = cmd`dstport ${port} srcport ${low} ${high}`;
  return cmd`link add ${vxlan}${where} mtu ${mtu} type vxlan id ${vni} ${ports}${to} nolearning`;
}

export function placeVxlan({ vxlan, bridge }: OverlayPlan): LinkCommands {
  const set = cmd`flood off mcast_flood off bcast_flood off learning off neigh_suppress on`;
  return {
    ip: [cmd`link set ${vxlan} master ${bridge}`, cmd`link set ${vxlan} up`],
    bridge: [cmd`link set dev ${vxlan} ${set}`],
  };
}

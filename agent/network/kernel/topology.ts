/** The part of the model that plans need, sorted by id so that equal models give equal plans. */

import type { WireguardKey } from "../../../shared/domain/network/values.ts";
import type { Port } from "../../../shared/domain/objects.ts";
import type { IpAddress } from "../../../shared/util/ip.ts";
import type {
  NetworkMember,
  NetworkModel,
  NetworkPeer,
  NetworkService,
  PrivatePorts,
} from "../model.ts";
import { type Overlay, overlaysOf, SegmentIndex } from "../segments.ts";

export interface Topology {
  readonly networks: readonly Overlay[];
  readonly peers: readonly Peer[];
  readonly members: readonly TopologyMember[];
  readonly services: readonly TopologyService[];
  /** The host refuses packets to these addresses: see lost/lost-tasks.ts. */
  readonly lost?: readonly IpAddress[];
  readonly privatePorts?: PrivatePorts | undefined;
}

export interface Peer extends Pick<NetworkPeer, "edge"> {
  readonly nodeId: string;
  readonly networkHost: string;
  readonly addr: IpAddress;
  /** The WireGuard key in use, then an announced one. */
  readonly keys: readonly { readonly key: WireguardKey; readonly port: number }[];
  readonly gateways: readonly {
    readonly overlayId: string;
    readonly addresses: readonly IpAddress[];
  }[];
}

type Ids = "taskId" | "networkId" | "overlayId" | "serviceId" | "nodeId";

export interface TopologyMember
  extends Pick<NetworkMember, "id" | "networkHost" | "addresses" | "ready" | "hostAddr">,
    Partial<Pick<NetworkMember, "leaving" | "standby" | "standsIn" | "nodeDown" | "routedPorts">>,
    Pick<NetworkMember, "confinement">,
    Readonly<Record<Ids, string>> {
  readonly hostPorts: readonly PublishedPort[];
}

export type PublishedPort = Omit<Port, "name">;

export interface TopologyService
  extends Partial<Pick<NetworkService, "boundPorts" | "routedPorts">> {
  readonly id: string;
  readonly name: string;
  readonly virtualIps: readonly { readonly networkId: string; readonly addr: IpAddress }[];
  readonly ports: readonly PublishedPort[];
  readonly labels: Readonly<Record<string, string>>;
}

export const isIpv6 = (address: string): boolean => address.includes(":");
export const bare = (address: string): string => address.split("/")[0] ?? address;

export const byId = (a: { readonly id: string }, b: { readonly id: string }): number =>
  a.id < b.id ? -1 : 1;

export function virtualIpsOn(networkId: string, service: TopologyService): readonly IpAddress[] {
  return service.virtualIps.filter((one) => one.networkId === networkId).map(({ addr }) => addr);
}

export function topologyOf(model: NetworkModel): Topology {
  const places = new SegmentIndex(model.networks());
  return {
    networks: [...model.networks()].flatMap(overlaysOf).sort(byId),
    peers: [...model.peers()]
      .map((peer) => ({
        ...{ nodeId: peer.nodeId, networkHost: peer.networkHost, addr: peer.addr },
        ...(peer.edge === true && { edge: true }),
        keys: keysOf(peer),
        gateways: peer.gateways.flatMap((one) => places.split(one.networkId, one.addresses)),
      }))
      .sort((a, b) => (a.nodeId < b.nodeId ? -1 : 1)),
    members: [...model.members()]
      .map((member) => ({
        ...member,
        overlayId: places.overlayId(member.networkId, member.addresses),
      }))
      .sort(byId),
    services: [...model.services()].sort(byId),
    privatePorts: model.privatePorts(),
  };
}

function keysOf(peer: NetworkPeer): Peer["keys"] {
  if (peer.wireguardKey === "") return [];
  return [
    { key: peer.wireguardKey, port: peer.wireguardPort },
    { key: peer.wireguardNextKey, port: peer.wireguardNextPort },
  ].flatMap(({ key, port }) => (key !== "" && port > 0 ? [{ key, port }] : []));
}

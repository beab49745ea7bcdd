/**
 * Drops nodes that report an address of an overlay, of this host or of loopback: packets to them
 * would go in circles or to another service.
 */
import {
  contains,
  type IpAddress,
  isLoopback,
  parseCidr,
  parseIp,
} from "../../../../shared/util/ip.ts";
import type { LeftOut } from "../../parse-rows.ts";
import type { Overlay } from "../../segments.ts";
import type { Peer, Topology, TopologyMember } from "../topology.ts";
import type { HostFacts } from "./host-facts-driver.ts";

type Host = Pick<HostFacts, "addresses" | "onLoopback"> & {
  readonly networkHost: string;
  /**
   * True if this node's address is gone. Other hosts would drop its packets, so they are left out,
   * and connections to their tasks are refused at once.
   */
  readonly isCutOff?: boolean;
};

export function leaveOut(
  topology: Topology,
  host: Host,
): { readonly topology: Topology; readonly leftOut: readonly LeftOut[] } {
  const leftOut: LeftOut[] = [];
  const problemWith = elsewhere(topology.networks, host);
  const peers = topology.peers.filter(({ nodeId, networkHost, addr }) => {
    if (host.isCutOff === true) return networkHost === host.networkHost;
    const why = networkHost === host.networkHost ? undefined : problemWith(addr);
    if (why !== undefined) leftOut.push({ row: `node ${nodeId}`, why });
    return why === undefined;
  });
  const reached = new Set(peers.map(({ nodeId }) => nodeId));
  const own = new Set<string>(
    topology.networks.flatMap(({ subnets }) => subnets.map(({ gateway }) => gateway)),
  );
  // A peer may list one of this node's gateway addresses while that address moves between nodes.
  const withoutOurs = (peer: Peer): Peer => ({
    ...peer,
    gateways: peer.gateways.filter(({ addresses }) => !addresses.some((one) => own.has(one))),
  });
  const problemOf = ({
    addresses,
    hostAddr,
    nodeId,
    networkHost,
  }: TopologyMember): string | undefined => {
    if (hostAddr !== "") {
      // A process on this host may have one of this host's addresses.
      if (networkHost === host.networkHost && host.addresses.has(hostAddr)) return undefined;
      return problemWith(hostAddr);
    }
    const ours = addresses.find((address) => own.has(address));
    if (ours !== undefined) return `its address ${ours} is this node's own`;
    // An empty reason drops the member without a report, since the problem is its node's.
    return networkHost === host.networkHost || reached.has(nodeId) ? undefined : "";
  };
  const members = topology.members.filter((member) => {
    const why = problemOf(member);
    if (why) leftOut.push({ row: `task ${member.taskId} of node ${member.nodeId}`, why });
    return why === undefined;
  });
  return { topology: { ...topology, peers: peers.map(withoutOurs), members }, leftOut };
}

function elsewhere(
  networks: readonly Overlay[],
  { addresses, onLoopback }: Host,
): (address: IpAddress) => string | undefined {
  const taken = networks.flatMap(({ name, subnets }) =>
    subnets.flatMap(({ subnet }) => {
      const cidr = parseCidr(subnet);
      return cidr === undefined ? [] : [{ name, subnet, cidr }];
    }),
  );
  return (address) => {
    if (addresses.has(address)) return `its address ${address} is this host's own`;
    if (isLoopback(address) && !onLoopback) return `its address ${address} is a loopback address`;
    const ip = parseIp(address);
    const inside = ip && taken.find(({ cidr }) => contains(cidr, ip));
    return (
      inside && `its address ${address} is in subnet ${inside.subnet} of network ${inside.name}`
    );
  };
}

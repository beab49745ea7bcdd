/**
 * Derives an IPv6 address from each ingress address, so that published ports answer on IPv6.
 * Managers assign only IPv4, as Swarm does: API clients such as Prometheus would take a second
 * address for a second target.
 */

import { parseSubnet } from "../../../../shared/domain/network/subnet.ts";
import { formatIp, type IpAddress, parseIp, parseIpAddress } from "../../../../shared/util/ip.ts";
import type { NetworkSubnet } from "../../model.ts";
import { IPV6_MIN_MTU } from "../../packet-sizes.ts";
import type { Overlay } from "../../segments.ts";
import { isIpv6, type Topology } from "../topology.ts";

/** All clusters can share this private prefix (RFC 4193), since only nodes' bridges use it. */
const PREFIX = 0xfd53_6b65_7000n << 80n;
const PREFIX_BITS = 96;
const MTU_OPTION = "com.docker.network.driver.mtu";

/** Each pass needs the addresses of all tasks with a published port. */
const derivedAddresses = new Map<IpAddress, IpAddress | undefined>();
const MOST_REMEMBERED = 65_536;

export function ingressIpv6(ipv4: IpAddress): IpAddress | undefined {
  if (derivedAddresses.size >= MOST_REMEMBERED) derivedAddresses.clear();
  return derivedAddresses.getOrInsertComputed(ipv4, () => parseIpAddress(within(ipv4)));
}

function within(ipv4: string): string {
  return formatIp({ bits: PREFIX | (parseIp(ipv4)?.bits ?? 0n), width: 128 });
}

/** Adds the derived addresses, unless the ingress network has IPv6 or too small an MTU for it. */
export function withIngressIpv6(topology: Topology): Topology {
  const ingress = topology.networks.find((network) => network.ingress);
  if (ingress === undefined || ingress.subnets.some(({ subnet }) => isIpv6(subnet)))
    return topology;
  if (Number(ingress.options[MTU_OPTION] ?? IPV6_MIN_MTU) < IPV6_MIN_MTU) return topology;
  const both = (addresses: readonly IpAddress[]): readonly IpAddress[] => [
    ...addresses,
    ...addresses.flatMap((address) => ingressIpv6(address) ?? []),
  ];
  return {
    ...topology,
    networks: topology.networks.map((one) => (one === ingress ? withSubnets(one) : one)),
    peers: topology.peers.map((peer) => ({
      ...peer,
      gateways: peer.gateways.map((one) =>
        one.overlayId === ingress.id ? { ...one, addresses: both(one.addresses) } : one,
      ),
    })),
    members: topology.members.map((one) =>
      one.networkId === ingress.id ? { ...one, addresses: both(one.addresses) } : one,
    ),
  };
}

function withSubnets(ingress: Overlay): Overlay {
  const derived = ingress.subnets.flatMap(({ subnet: ipv4, gateway }): readonly NetworkSubnet[] => {
    const [start = "", prefix = ""] = ipv4.split("/");
    const subnet = parseSubnet(`${within(start)}/${PREFIX_BITS + Number(prefix)}`);
    const own = gateway === "" ? "" : ingressIpv6(gateway);
    return subnet === undefined || own === undefined ? [] : [{ subnet, gateway: own }];
  });
  return { ...ingress, subnets: [...ingress.subnets, ...derived] };
}

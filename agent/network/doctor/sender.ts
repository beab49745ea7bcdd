import { isWithin } from "../../../shared/domain/network/segments.ts";
import type { IpAddress } from "../../../shared/util/ip.ts";
import { isIpv6 } from "../kernel/topology.ts";
import type { NetworkSubnet, OverlayNetwork } from "../model.ts";

/**
 * The source address of a probe; empty: the kernel chooses. If several nodes share the bridge's
 * address, the answer could reach another node, so the probe uses this node's address in another
 * segment.
 */
export function senderTo(
  { subnets }: Pick<OverlayNetwork, "subnets">,
  to: IpAddress,
): IpAddress | "" {
  const isOwn = ({ gateway, sharedGateway }: NetworkSubnet): boolean =>
    gateway !== "" && gateway !== sharedGateway;
  const there = subnets.find(({ subnet }) => isWithin({ subnet }, to));
  if (there === undefined || isOwn(there)) return "";
  const own = subnets.filter(isOwn).map(({ gateway }) => gateway);
  return own.find((gateway) => isIpv6(gateway) === isIpv6(to)) ?? "";
}

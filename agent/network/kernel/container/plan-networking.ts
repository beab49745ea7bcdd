/** Plans the networks, addresses and name server with which the engine creates a container. */
import type { IpAddress } from "../../../../shared/util/ip.ts";
import type { ContainerNetworking } from "../../../runtime/runtime.ts";
import { ingressIpv6 } from "../mesh/ingress-ipv6.ts";
import { macOf, type OverlayPlan } from "../overlay/plan-overlay.ts";
import { isIpv6 } from "../topology.ts";

/** A task's place on one overlay. */
export interface Endpoint {
  readonly overlay: Pick<OverlayPlan, "engineName" | "ingress" | "subnets">;
  /** The managers gave the task these addresses. */
  readonly addresses: readonly IpAddress[];
  /** True if the engine's network differs from the plan, so that it may lack the IPv6 subnet. */
  readonly isKept: boolean;
  /** See hidden-names.ts. */
  readonly hiddenNames?: readonly string[];
}

export function planNetworking(endpoints: readonly Endpoint[]): ContainerNetworking {
  const networks = endpoints.map((endpoint) => {
    const own = addressesOf(endpoint);
    const ipv4 = own.find((address) => !isIpv6(address));
    const ipv6 = own.find(isIpv6);
    const { hiddenNames = [] } = endpoint;
    return {
      engineNetwork: endpoint.overlay.engineName,
      ...(ipv4 !== undefined && { ipv4 }),
      ...(ipv6 !== undefined && { ipv6 }),
      macAddress: macOf(own),
      ...(hiddenNames.length > 0 && { hiddenNames }),
    };
  });
  // The ingress network has no name server.
  const named = endpoints.filter(({ overlay }) => !overlay.ingress);
  const nameServers = named.flatMap(({ overlay }) => overlay.subnets.map(({ gateway }) => gateway));
  const siteAddress = endpoints.find(({ overlay }) => overlay.ingress)?.addresses[0];
  return {
    networks,
    nameServers: nameServers.slice(0, 1),
    env: [],
    hostPorts: [],
    ...(siteAddress !== undefined && { siteAddress }),
  };
}

/** Adds the derived IPv6 address on the ingress network, if the engine's network can hold it. */
function addressesOf({ overlay, addresses, isKept }: Endpoint): readonly IpAddress[] {
  if (!overlay.ingress || addresses.some(isIpv6) || isKept) return addresses;
  if (!overlay.subnets.some(({ subnet }) => isIpv6(subnet))) return addresses;
  return [...addresses, ...addresses.flatMap((address) => ingressIpv6(address) ?? [])];
}

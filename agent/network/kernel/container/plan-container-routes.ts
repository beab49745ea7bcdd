/**
 * Plans the container routes that the engine doesn't add. The default route leads to the ingress
 * network, because a routing rule in its place would give UDP replies a wrong source address.
 */

import type { IpSubnet } from "../../../../shared/domain/network/subnet.ts";
import type { IpAddress } from "../../../../shared/util/ip.ts";
import { type CommandText, cmd, identifier } from "../commands/command-text.ts";
import type { OverlayPlan } from "../overlay/plan-overlay.ts";
import { isIpv6 } from "../topology.ts";

export interface ContainerRoute {
  readonly to: IpSubnet | "default";
  readonly via: IpAddress;
  /** The route uses the device that is on one of these subnets, or else one that has `mtu`. */
  readonly subnets: readonly IpSubnet[];
  readonly mtu: number;
}

export function planRoutes(
  overlays: readonly OverlayPlan[],
  overlayIds: ReadonlySet<string>,
): readonly ContainerRoute[] {
  const own = overlays.filter(({ id }) => overlayIds.has(id));
  const routes: ContainerRoute[] = [];
  for (const { ingress, subnets, ways, mtu } of own) {
    const at = { subnets: subnets.map(({ subnet }) => subnet), mtu };
    if (ingress)
      routes.push(
        ...subnets.map(({ gateway }) => ({ to: "default" as const, via: gateway, ...at })),
      );
    for (const { subnet } of ways.flatMap((way) => way.subnets)) {
      const via = subnets.find(({ gateway }) => isIpv6(gateway) === isIpv6(subnet))?.gateway;
      if (via !== undefined) routes.push({ to: subnet, via, ...at });
    }
  }
  return routes;
}

export interface ContainerDevice {
  readonly name: string;
  readonly subnets: readonly string[];
  readonly mtu: number;
}

/** Returns the arguments of `ip route replace`, or undefined if no device fits the route. */
export function routeWords(
  { to, via, subnets, mtu }: ContainerRoute,
  devices: readonly ContainerDevice[],
): CommandText | undefined {
  const device =
    devices.find((one) => subnets.some((subnet) => one.subnets.includes(subnet))) ??
    devices.find((one) => one.mtu === mtu);
  const subnet = to === "default" ? cmd`default` : to;
  return device && cmd`${subnet} via ${via} dev ${identifier(device.name)}`;
}

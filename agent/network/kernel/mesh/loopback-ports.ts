/**
 * Plans the ingress ports that are bound to `::1`. The kernel routes no reply from a bridge to that
 * address, so skepd listens there and connects to the tasks by IPv4, as Docker's proxy does.
 */
import type { Forward } from "../../../sockets/forward.ts";
import { isIpv6, type Topology } from "../topology.ts";
import { IPV6_LOOPBACK } from "./mesh-ports.ts";

export function planLoopbackPorts({ networks, services, members }: Topology): readonly Forward[] {
  const ingress = networks.find((network) => network.ingress);
  return services.flatMap(({ id, name: service, boundPorts = [] }) => {
    const ports = boundPorts.find(({ address }) => address === IPV6_LOOPBACK)?.ports;
    if (ports === undefined) return [];
    const tasks = members
      .filter((one) => one.serviceId === id && one.networkId === ingress?.id && one.ready)
      .flatMap(({ addresses }) => addresses.filter((address) => !isIpv6(address)));
    return ports.flatMap(({ protocol, publishedPort: port, targetPort }) => {
      if (protocol === "sctp" || port === 0) return [];
      const backends = tasks.map((host) => ({ host, port: targetPort }));
      return { protocol, port, address: IPV6_LOOPBACK, service, backends };
    });
  });
}

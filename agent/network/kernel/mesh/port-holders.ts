/** Decides what the mesh leaves to other programs that listen on published ports. */

import { collide, isWildcard } from "../../../../shared/domain/network/bind-address.ts";
import type { Protocol } from "../../../../shared/domain/network/values.ts";
import { TAKES_PORTS_LABEL } from "../../../../shared/domain/specs/migration-stage.ts";
import { portKey } from "../../../../shared/domain/specs/published-ports.ts";
import { type IpAddress, isLoopback } from "../../../../shared/util/ip.ts";
import type { ListeningPorts } from "../../../sockets/listening-ports.ts";
import type { TopologyService } from "../topology.ts";
import { addressOf, publishedBy } from "./mesh-ports.ts";

export interface LoopbackListener {
  readonly address: IpAddress;
  readonly protocol: Protocol;
  readonly port: number;
}

export interface PortHolders {
  /** Names the ports that the mesh leaves closed on this host, such as `80/tcp`. */
  readonly taken: ReadonlySet<string>;
  /** Each keeps its own address, and the port is open at all others. */
  readonly onLoopback: readonly LoopbackListener[];
}

export const NO_HOLDERS: PortHolders = { taken: new Set(), onLoopback: [] };

export function findHolders(
  services: readonly TopologyService[],
  listening: ListeningPorts,
): PortHolders {
  const taken = new Set<string>();
  const onLoopback: LoopbackListener[] = [];
  // The engine listens on the ports of its Swarm's mesh, and those are ours to take.
  for (const service of services.filter(({ labels }) => !(TAKES_PORTS_LABEL in labels))) {
    const only = addressOf(service) || undefined;
    for (const group of publishedBy(service)) {
      for (const { name, protocol, publishedPort: port, address: at = only } of group) {
        for (const address of listening.get(portKey(port, protocol)) ?? []) {
          if (at !== undefined && !collide(address, at)) continue;
          if (isWildcard(address) || !isLoopback(address) || address === at) taken.add(name);
          else onLoopback.push({ address, protocol, port });
        }
      }
    }
  }
  return { taken, onLoopback };
}

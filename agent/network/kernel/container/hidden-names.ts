/**
 * A container's first queries reach the engine's name server, before plan-resolver.ts redirects
 * them. That server answers a neighbour's host name with the container's own address, which a client
 * that resolves the name only once would keep after the task has ended.
 */
import type { NetworkId } from "../../../../shared/util/ids.ts";
import type { NetworkModel, NetworkService } from "../../model.ts";
import { virtualIpsOn } from "../topology.ts";

/** Returns the host names on the network that must resolve to a virtual address. */
export function hiddenNames(model: NetworkModel, networkId: NetworkId): readonly string[] {
  const hostnames = [...model.servicesOn(networkId)]
    .filter((service) => virtualIpsOn(networkId, service).length > 0)
    .flatMap((service) => service.hostname ?? ownHostnames(model, service, networkId));
  return [...new Set(hostnames)].sort();
}

/** Returns the tasks' host names that are also the service's name or one of its aliases. */
function ownHostnames(
  model: NetworkModel,
  { id, name, aliases }: NetworkService,
  networkId: NetworkId,
): readonly string[] {
  const further = aliases.filter((one) => one.networkId === networkId);
  const tasks = model.tasksOf(id, networkId);
  return [name, ...further.flatMap(({ names }) => names)]
    .map((one) => one.toLowerCase())
    .filter((one) => tasks.some(({ hostname }) => hostname === one));
}

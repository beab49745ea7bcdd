/** Splits a topology by network, so that a container's plan costs only what its own networks have. */

import { cachedByObject } from "../../../../shared/util/cached.ts";
import { type Topology, type TopologyMember, virtualIpsOn } from "../topology.ts";

/** All that a network's virtual addresses depend on. */
export interface BalancedNetwork extends Pick<Topology, "members" | "services"> {
  readonly id: string;
  /** Equal texts give equal plans. */
  readonly text: string;
}

/** Returns those of the networks whose virtual addresses are in a container's table. */
export function balancedNetworks(
  topology: Topology,
  networkIds: Iterable<string>,
): readonly BalancedNetwork[] {
  return [...networkIds].flatMap((id) => byNetwork(topology).get(id) ?? []);
}

function backendsOf(members: readonly TopologyMember[]): readonly TopologyMember[] {
  const ready = members.filter((one) => one.ready);
  const served = new Set(ready.map(({ serviceId }) => serviceId));
  const standIns = members.filter(
    (one) => one.standsIn && !one.nodeDown && !served.has(one.serviceId),
  );
  return [...ready, ...standIns.map((one) => ({ ...one, ready: true }))];
}

const byNetwork = cachedByObject((topology: Topology): ReadonlyMap<string, BalancedNetwork> => {
  const ready = Map.groupBy(backendsOf(topology.members), ({ networkId }) => networkId);
  const virtual = Map.groupBy(
    topology.services.flatMap((service) => service.virtualIps.map((ip) => ({ ...ip, service }))),
    ({ networkId }) => networkId,
  );
  // The host balances a closed network: see ../mesh/plan-ingress-virtual.ts.
  const open = topology.networks.filter(({ closed }) => closed !== true);
  return new Map(
    [...new Set(open.map(({ networkId }) => networkId))].map((id) => {
      const members = ready.get(id) ?? [];
      const services = [...new Set(virtual.get(id)?.map(({ service }) => service))];
      const text = JSON.stringify([
        members.map((one) => [one.serviceId, one.addresses, one.hostAddr, one.hostPorts]),
        services.map((one) => [one.id, one.labels, virtualIpsOn(id, one)]),
      ]);
      return [id, { id, members, services, text }];
    }),
  );
});

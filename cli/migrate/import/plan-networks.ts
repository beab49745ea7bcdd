/** Creates the Swarm's networks in Skep, under their names. */
import type { NetworkSpec } from "../../../shared/domain/spec.ts";
import { networkSpecOf } from "../swarm/network-spec.ts";
import { networkObstacle, type Remark } from "../swarm/obstacles.ts";
import { isPredefined, type SwarmNetwork } from "../swarm/snapshot.ts";
import { freeing, joined, type Plan, type Sides, type Step } from "./plan.ts";

/** Networks with fixed subnets come first, so that Skep chooses none of these for another. */
export function planNetworks(sides: Sides): Plan {
  const { swarm } = sides;
  const rank = (spec: NetworkSpec): number => (spec.IPAM === undefined ? 1 : 0);
  return joined(
    swarm.networks
      .filter((network) => network.Ingress !== true && !isPredefined(network))
      .map((network) => ({ network, spec: networkSpecOf(swarm, network) }))
      .sort((a, b) => rank(a.spec) - rank(b.spec))
      .map(({ network, spec }) => planNetwork(sides, network, spec)),
  );
}

function planNetwork({ skep }: Sides, network: SwarmNetwork, spec: NetworkSpec): Partial<Plan> {
  const about = (text: string): Remark => ({ kind: "network", name: network.Name, text });
  const obstacle = networkObstacle(network);
  if (obstacle !== undefined) return { left: [about(obstacle)] };
  const subnets = subnetsOf(spec).join(", ");
  const create: Step = {
    ...about(subnets === "" ? "created" : `created with its subnet ${subnets}`),
    path: "/networks/create",
    request: { method: "POST", body: spec },
  };
  const ours = skep.networks.find(({ Name }) => Name === network.Name);
  if (ours === undefined) return { steps: [create] };
  const differences = differencesOf(ours, spec);
  if (differences.length === 0) return {};
  const users = skep.services.filter(({ Spec }) =>
    Spec.TaskTemplate?.Networks?.some(({ Target }) => Target === ours.Id),
  );
  // Only its held services show that an earlier import made the network.
  const freed = users.length === 0 ? undefined : freeing(skep, users);
  if (freed === undefined) {
    const text = `is in Skep already, but differs in ${differences.join(", ")}. Remove it there`;
    return { left: [about(text)] };
  }
  const remove: Step = {
    ...about("removed: the Swarm has replaced it"),
    path: `/networks/${ours.Id}`,
    request: { method: "DELETE" },
  };
  return { steps: [...freed, remove, create] };
}

function differencesOf(ours: NetworkSpec, wanted: NetworkSpec): readonly string[] {
  const flags = (["Internal", "Attachable", "EnableIPv6"] as const).filter(
    (flag) => (ours[flag] ?? false) !== wanted[flag],
  );
  const maps = (["Labels", "Options"] as const).filter((map) =>
    Object.entries(wanted[map] ?? {}).some(([key, value]) => ours[map]?.[key] !== value),
  );
  const hasSubnets = subnetsOf(wanted).every((subnet) => subnetsOf(ours).includes(subnet));
  return [
    ...(ours.Driver === wanted.Driver ? [] : ["Driver"]),
    ...flags,
    ...maps,
    ...(hasSubnets ? [] : ["Subnet"]),
  ];
}

function subnetsOf({ IPAM }: NetworkSpec): readonly string[] {
  return (IPAM?.Config ?? []).flatMap(({ Subnet }) => Subnet ?? []);
}

/** Creates the Swarm's networks in Skep, under their names. */

import type { ApiNetwork } from "../../../../shared/domain/api/api-types.ts";
import type { NetworkSpec } from "../../../../shared/domain/spec.ts";
import { overlap, parseCidr } from "../../../../shared/util/ip.ts";
import { usageError } from "../../../base/units.ts";
import {
  networkSpecOf,
  poolsOf,
  subnetCaution,
  subnetsOf,
  withSwarmSubnets,
} from "../swarm/network-spec.ts";
import { networkObstacle, type Remark } from "../swarm/obstacles.ts";
import { isPredefined, type SwarmSnapshot } from "../swarm/snapshot.ts";
import { freeing, joined, type Plan, type Sides, type Step } from "./plan.ts";

/** Networks with given subnets come first, so that Skep chooses none of these for another. */
export function planNetworks(sides: Sides): Plan {
  const { swarm, subnets } = sides;
  const rank = (spec: NetworkSpec): number => (spec.IPAM === undefined ? 1 : 0);
  return joined(
    swarm.networks
      .filter(isImported)
      .map((network) => ({ network, spec: networkSpecOf(network, subnets.get(network.Name)) }))
      .sort((a, b) => rank(a.spec) - rank(b.spec))
      .map(({ network, spec }) => planNetwork(sides, network, spec)),
  );
}

function planNetwork(sides: Sides, network: ApiNetwork, spec: NetworkSpec): Partial<Plan> {
  const { swarm, skep } = sides;
  const about = (text: string): Remark => ({ kind: "network", name: network.Name, text });
  const obstacle = networkObstacle(network);
  if (obstacle !== undefined) return { left: [about(obstacle)] };
  const subnets = subnetsOf(spec).join(", ");
  const create: Step = {
    ...about(subnets === "" ? "created" : `created with the subnet ${subnets}`),
    path: "/networks/create",
    request: { method: "POST", body: withSwarmSubnets(swarm, network, spec) },
  };
  const ours = skep.networks.find(({ Name }) => Name === network.Name);
  const caution = sides.subnets.has(network.Name) ? undefined : subnetCaution(swarm, network);
  const warnings = caution === undefined ? [] : [about(caution)];
  if (ours === undefined) return { steps: [create], warnings };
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
    ...about(`removed: it differs in ${differences.join(", ")}`),
    path: `/networks/${ours.Id}`,
    request: { method: "DELETE" },
  };
  return { steps: [...freed, remove, create], warnings };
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

/** Refuses a value of `--subnet` before anything is written. */
export function checkSubnets(swarm: SwarmSnapshot, subnets: Sides["subnets"]): void {
  const names = swarm.networks.filter(isImported).map(({ Name }) => Name);
  for (const [name, text] of subnets) {
    const refusal = (expected: string) => usageError("--subnet", `${name}=${text}`, expected);
    if (!names.includes(name)) throw refusal(`a network of the Swarm: ${names.join(", ")}`);
    const subnet = parseCidr(text);
    if (subnet === undefined) throw refusal(`a subnet, as in ${name}=172.30.0.0/20`);
    const taken = [...poolsOf(swarm), ...swarm.engineSubnets].find((one) => {
      const other = parseCidr(one);
      return other !== undefined && overlap(subnet, other);
    });
    if (taken !== undefined) throw refusal(`a subnet outside ${taken}, which is in use`);
  }
}

function isImported(network: ApiNetwork): boolean {
  return network.Ingress !== true && !isPredefined(network);
}

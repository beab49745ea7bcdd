/** Finds the services that must move together, so that no container is on both clusters' networks. */
import { compareNames } from "../../../shared/compare-names.ts";
import { type Choice, chooseWay } from "./choice.ts";
import {
  isPredefined,
  networksOf,
  type SwarmNetwork,
  type SwarmService,
  type SwarmSnapshot,
  stackOf,
} from "./snapshot.ts";

export interface Group {
  /** The names of its stacks, and of its services without a stack, joined by "+". */
  readonly name: string;
  readonly stacks: readonly string[];
  /** The networks that tie the group together. No other group uses them. */
  readonly networks: readonly SwarmNetwork[];
  /** Sorted by the service's name. */
  readonly members: readonly Choice[];
}

/** Services are in one group if a chain of shared networks leads from one to the other. */
export function groupsOf(swarm: SwarmSnapshot): readonly Group[] {
  const ties = new Map(swarm.services.map((service) => [service, tiesOf(swarm, service)]));
  const left = new Set(swarm.services);
  const groups: Group[] = [];
  for (const first of left) {
    // The loops also visit what they add to the sets.
    const members = new Set([first]);
    const networks = new Set<SwarmNetwork>();
    for (const member of members) {
      left.delete(member);
      for (const network of ties.get(member) ?? []) {
        if (networks.has(network)) continue;
        networks.add(network);
        for (const other of left) if (ties.get(other)?.includes(network)) members.add(other);
      }
    }
    const services = swarm.services.filter((service) => members.has(service));
    groups.push({
      name: distinct(services.map((service) => stackOf(service) ?? service.Spec.Name)).join("+"),
      stacks: distinct(services.flatMap((service) => stackOf(service) ?? [])),
      networks: swarm.networks.filter((network) => networks.has(network)),
      members: services.map((service) => chooseWay(swarm, service)),
    });
  }
  return groups.map((group) => withOwnName(group, groups));
}

/** On `host` and `bridge`, containers reach each other whichever cluster started them. */
function tiesOf(swarm: SwarmSnapshot, service: SwarmService): readonly SwarmNetwork[] {
  return networksOf(swarm, service).filter((one) => one.Ingress !== true && !isPredefined(one));
}

/** A stack whose services share no network makes several groups. Each is named by its services. */
function withOwnName(group: Group, all: readonly Group[]): Group {
  if (!all.some((other) => other !== group && other.name === group.name)) return group;
  return { ...group, name: group.members.map(({ service }) => service.Spec.Name).join("+") };
}

function distinct(names: readonly string[]): readonly string[] {
  return [...new Set(names)].sort(compareNames);
}

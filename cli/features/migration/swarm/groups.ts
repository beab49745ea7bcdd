/** Finds the services that must move together, so that no container is on both clusters' networks. */

import type { ApiNetwork, ApiService } from "../../../../shared/domain/api/api-types.ts";
import { isAtOrIn } from "../../../../shared/domain/volumes/folders.ts";
import { isSystemPath } from "../../../../shared/domain/volumes/system-paths.ts";
import { compareNames } from "../../../../shared/util/compare-names.ts";
import { type Choice, chooseWay } from "./choice.ts";
import {
  isEngineSocket,
  isPredefined,
  mountsOf,
  networksOf,
  type SwarmService,
  type SwarmSnapshot,
  stackOf,
} from "./snapshot.ts";

export interface Group {
  /** The names of its stacks, and of its services without a stack, joined by "+". */
  readonly name: string;
  /** The networks that tie the group together. No other group uses them. */
  readonly networks: readonly ApiNetwork[];
  /** Sorted by the service's name. */
  readonly members: readonly Choice[];
}

/** Services are in one group if a chain of shared networks, data or proxies leads between them. */
export function groupsOf(swarm: SwarmSnapshot): readonly Group[] {
  const networks = new Map(swarm.services.map((one) => [one, ownNetworksOf(swarm, one)]));
  const areTied = (a: SwarmService, b: SwarmService): boolean =>
    networks.get(a)?.some((network) => networks.get(b)?.includes(network)) ||
    shareDataOrRoutes(a, b);
  const left = new Set(swarm.services);
  const groups: Group[] = [];
  for (const first of left) {
    // The loop also visits what it adds to the set.
    const members = new Set([first]);
    for (const member of members) {
      left.delete(member);
      for (const other of left) if (areTied(member, other)) members.add(other);
    }
    const services = swarm.services.filter((service) => members.has(service));
    const used = new Set(services.flatMap((service) => networks.get(service) ?? []));
    groups.push({
      name: distinct(services.map((service) => stackOf(service) ?? service.Spec.Name)).join("+"),
      networks: swarm.networks.filter((network) => used.has(network)),
      members: services.map((service) => chooseWay(swarm, service)),
    });
  }
  return groups.map((group) => withOwnName(group, groups));
}

/** On `host` and `bridge`, containers reach each other whichever cluster started them. */
function ownNetworksOf(swarm: SwarmSnapshot, service: SwarmService): readonly ApiNetwork[] {
  return networksOf(swarm, service).filter((one) => one.Ingress !== true && !isPredefined(one));
}

type Described = Pick<ApiService, "Spec">;

export function shareDataOrRoutes(a: Described, b: Described): boolean {
  return [readsDataOf, routesTo].some((tie) => tie(a, b) || tie(b, a));
}

/** True if both mount one volume, or `reader` sees a folder that `writer` may change. */
function readsDataOf(reader: Described, writer: Described): boolean {
  return mountsOf(writer).some(({ Type = "bind", Source: written = "", ReadOnly }) =>
    mountsOf(reader).some(({ Type: kind = "bind", Source: read = "" }) => {
      if (kind !== Type || written === "" || written.includes(".Service.")) return false;
      if (Type !== "bind") return read === written;
      if (ReadOnly === true || isSystemPath(written) || isSystemPath(read)) return false;
      return isAtOrIn(read, written) || isAtOrIn(written, read);
    }),
  );
}

/** These proxies find services by labels, and see only those of the cluster that runs them. */
const PROXIES = [
  { image: /traefik/, label: /^traefik\./ },
  { image: /caddy-docker-proxy/, label: /^caddy(?:[._]|$)/ },
];

function routesTo(proxy: Described, { Spec }: Described): boolean {
  const image = proxy.Spec.TaskTemplate?.ContainerSpec?.Image ?? "";
  const label = PROXIES.find((one) => one.image.test(image))?.label;
  if (!mountsOf(proxy).some(({ Source = "" }) => isEngineSocket(Source))) return false;
  return Object.keys(Spec.Labels ?? {}).some((name) => label?.test(name));
}

/** A stack whose services share no network makes several groups. Each is named by its services. */
function withOwnName(group: Group, all: readonly Group[]): Group {
  if (!all.some((other) => other !== group && other.name === group.name)) return group;
  return { ...group, name: group.members.map(({ service }) => service.Spec.Name).join("+") };
}

function distinct(names: readonly string[]): readonly string[] {
  return [...new Set(names)].sort(compareNames);
}

/**
 * The filters that decide whether a task may run on a node. Each is one entry of FILTERS: what a
 * spec demands, which nodes do not meet it, and why. The order is Swarm's; `runtime` and those
 * after it are Skep's own.
 */

import { GPU } from "../../shared/domain/devices/node-devices.ts";
import { isHostImage } from "../../shared/domain/images/host-image.ts";
import { lacksAddress } from "../../shared/domain/nodes/data-address.ts";
import type { GenericResource } from "../../shared/domain/objects.ts";
import type { Mount, TaskSpec } from "../../shared/domain/spec.ts";
import {
  type Constraint,
  matchesConstraint,
  matchesConstraints,
  parseConstraints,
} from "../../shared/domain/specs/constraint.ts";
import { type Platform, platformFits } from "../../shared/domain/specs/platform.ts";
import type { FilterName, NodeRefusal } from "../../shared/domain/task-reasons/placement.ts";
import { formatBytesRoundedDown } from "../../shared/util/size.ts";
import { CONTAINER_FILTER, DEVICE_FILTER } from "./device-filters.ts";
import { hasEnough } from "./generic-resources.ts";
import type { SchedulerNode } from "./scheduler-node.ts";

/** A filter's name, `maxReplicas` for the service's own limit, or `memory` for measured room. */
export type Rejection = FilterName;
const MAX_REPLICAS: Rejection = "maxReplicas";
const MEMORY: Rejection = "memory";

/** What a task takes of a node. */
export interface Room {
  readonly nanoCpus: number;
  readonly memoryBytes: number;
  readonly generic: readonly GenericResource[];
  /** "tcp/8080", … */
  readonly hostPorts: readonly string[];
}

/** What a filter reads beside the spec. */
export interface Context {
  readonly room: Room;
  /** Of the networks that the task attaches to. */
  readonly networkDrivers: readonly string[];
  /** At least one of its networks is. */
  readonly encrypted: boolean;
}

export interface Filter<Demand> {
  readonly name: Rejection;
  /**
   * Undefined when every node meets the spec. Specs with equal demands, as JSON, share a pool of
   * nodes.
   */
  readonly demand: (spec: TaskSpec, context: Context) => Demand | undefined;
  readonly refuses: (demand: Demand, node: SchedulerNode) => boolean;
  /** Why this node is refused, for `skep why`. */
  readonly detail: (demand: Demand, node: SchedulerNode) => string;
}

type AnyFilter = Filter<unknown>;

/** Lets one list hold filters of different demands: each gets back only what it returned. */
const filter = <Demand>(one: Filter<Demand>): AnyFilter => one as AnyFilter;

const orNothing = <Item>(list: readonly Item[] | undefined): readonly Item[] | undefined =>
  list?.length ? list : undefined;

/** In Swarm's order. Only a node's first failure is counted. */
const FILTERS: readonly AnyFilter[] = [
  filter<true>({
    name: "ready",
    demand: () => true,
    refuses: (_wanted, node) => !node.ready,
    detail: (_wanted, { node }) =>
      node.status.state === "ready"
        ? `its availability is ${node.spec.Availability}`
        : `it is ${node.status.state}`,
  }),
  filter<Room>({
    name: "resources",
    demand: (_spec, { room }) =>
      room.nanoCpus > 0 || room.memoryBytes > 0 || room.generic.length > 0 ? room : undefined,
    refuses: lacksResources,
    detail: missingResources,
  }),
  filter<readonly PluginNeed[]>({
    name: "plugins",
    demand: (spec, { networkDrivers }) => orNothing(pluginsOf(spec, networkDrivers)),
    refuses: (needs, node) => !needs.every((need) => hasPlugin(node, need)),
    detail: (needs, node) => {
      const missing = needs.filter((need) => !hasPlugin(node, need));
      return `it lacks the plugin ${missing.map(({ name }) => name).join(", ")}`;
    },
  }),
  filter<readonly Constraint[]>({
    name: "constraints",
    demand: ({ Placement }) =>
      orNothing(Placement?.Constraints && constraintsOf(Placement.Constraints)),
    refuses: (constraints, { node }) => !matchesConstraints(constraints, node),
    detail: (constraints, { node }) =>
      constraints
        .filter((constraint) => !matchesConstraint(constraint, node))
        .map(({ key, operator, value }) => `${key}${operator}${value} is not true of it`)
        .join("; "),
  }),
  filter<readonly Platform[]>({
    name: "platform",
    demand: ({ Placement }) => orNothing(Placement?.Platforms),
    refuses: (platforms, { node }) => !platformFits(platforms, node.description),
    detail: (_platforms, { node: { description } }) =>
      `the image is not for ${description?.os}/${description?.architecture}`,
  }),
  filter<readonly string[]>({
    name: "hostPort",
    demand: (_spec, { room }) => orNothing(room.hostPorts),
    refuses: hostPortTaken,
    detail: (ports, node) =>
      `host port ${ports.filter((port) => node.usesHostPort(port)).join(", ")} is in use`,
  }),
  filter<true>({
    name: "volumes",
    demand: ({ ContainerSpec }) =>
      ContainerSpec?.Mounts?.some(({ Type }) => Type === "cluster") === true ? true : undefined,
    refuses: () => true,
    detail: () => "cluster volumes are not supported",
  }),
  // The image `host` stands for a process of the machine: only process nodes run it, and they run
  // nothing else.
  filter<"process" | "engine">({
    name: "runtime",
    demand: ({ ContainerSpec }) => {
      if (ContainerSpec?.Image === undefined) return undefined;
      return isHostImage(ContainerSpec.Image) ? "process" : "engine";
    },
    refuses: (wanted, { node }) => {
      const runtime = node.description?.runtime ?? "docker";
      return runtime !== "fake" && (runtime === "process") !== (wanted === "process");
    },
    detail: (wanted) =>
      wanted === "process" ? "it runs only containers" : "it has no container engine",
  }),
  filter<true>({
    name: "networks",
    demand: (_spec, { networkDrivers }) => (networkDrivers.includes("overlay") ? true : undefined),
    refuses: (_wanted, { node: { description } }) =>
      description?.runtime === "docker" && description.networkHost === undefined,
    detail: () => "it has no cluster networks: `docker info` on that node says why",
  }),
  filter<true>({
    name: "address",
    demand: (_spec, { networkDrivers }) => (networkDrivers.includes("overlay") ? true : undefined),
    refuses: (_wanted, { node }) => lacksAddress(node),
    detail: (_wanted, { node }) => `other nodes can't reach it (${node.status.message})`,
  }),
  filter<true>({
    name: "encryption",
    demand: (_spec, { encrypted }) => (encrypted ? true : undefined),
    refuses: (_wanted, { node }) =>
      node.description?.wireguardPublicKey === undefined && node.description?.runtime !== "fake",
    detail: () => "encrypted networks need WireGuard, which it lacks",
  }),
  filter(CONTAINER_FILTER),
  filter(DEVICE_FILTER),
];

/** What a spec demands: a value for each filter, undefined where every node meets it. */
export type Demands = readonly unknown[];

export function demandsOf(spec: TaskSpec, context: Context): Demands {
  return FILTERS.map(({ demand }) => demand(spec, context));
}

export interface Check {
  readonly name: Rejection;
  readonly refuses: (node: SchedulerNode) => boolean;
  readonly detail: (node: SchedulerNode) => string;
}

/** The filters that are needed for some demands, in order. */
export function checksOf(demands: Demands): readonly Check[] {
  return FILTERS.flatMap(({ name, refuses, detail }, at) => {
    const demand = demands[at];
    if (demand === undefined) return [];
    return [
      { name, refuses: (node) => refuses(demand, node), detail: (node) => detail(demand, node) },
    ];
  });
}

export type RejectionCounts = ReadonlyMap<Rejection, number>;

/** The most frequent is first. */
export function refusalsOf(counts: RejectionCounts): readonly NodeRefusal[] {
  return [...FILTERS.map(({ name }) => name), MAX_REPLICAS, MEMORY]
    .map((filter) => ({ filter, nodes: counts.get(filter) ?? 0 }))
    .filter(({ nodes }) => nodes > 0)
    .sort((a, b) => b.nodes - a.nodes);
}

/** Only what other tasks of the node can change. */
export function lacksRoom(room: Room, node: SchedulerNode): boolean {
  return lacksResources(room, node) || hostPortTaken(room.hostPorts, node);
}

/**
 * The first filter that refuses the node.
 * @param ours tasks of the service on the node
 * @param maxReplicas the service's limit a node; 0 for none
 */
export function rejectionOf(
  { checks }: { readonly checks: readonly Check[] },
  node: SchedulerNode,
  ours = 0,
  maxReplicas = 0,
): Rejection | undefined {
  for (const { name, refuses } of checks) if (refuses(node)) return name;
  return maxReplicas > 0 && ours >= maxReplicas ? MAX_REPLICAS : undefined;
}

function lacksResources(room: Room, node: SchedulerNode): boolean {
  return (
    (room.nanoCpus > 0 && room.nanoCpus > node.freeNanoCpus) ||
    (room.memoryBytes > 0 && room.memoryBytes > node.freeMemoryBytes) ||
    (room.generic.length > 0 && !hasEnough(node.freeGeneric, room.generic))
  );
}

function missingResources({ nanoCpus, memoryBytes, generic }: Room, node: SchedulerNode): string {
  const missing: string[] = [];
  if (nanoCpus > 0 && nanoCpus > node.freeNanoCpus) {
    missing.push(`${nanoCpus / 1e9} CPUs needed, ${Math.max(0, node.freeNanoCpus) / 1e9} free`);
  }
  if (memoryBytes > 0 && memoryBytes > node.freeMemoryBytes) {
    missing.push(
      `${formatBytesRoundedDown(memoryBytes)} of memory needed, ${formatBytesRoundedDown(node.freeMemoryBytes)} free`,
    );
  }
  const isMet = (need: GenericResource): boolean => {
    const named = generic.filter(({ kind, value }) => kind === need.kind && value !== undefined);
    return hasEnough(node.freeGeneric, need.value === undefined ? [need, ...named] : [need]);
  };
  for (const need of generic.filter((one) => !isMet(one))) {
    missing.push(`${need.kind}: ${need.value ?? need.count} needed, ${shortageOf(need, node)}`);
  }
  return missing.join("; ");
}

function shortageOf({ kind }: GenericResource, { node }: SchedulerNode): string {
  if (node.description?.resources.generic.some((one) => one.kind === kind)) return "not free";
  const lacksCdi = kind === GPU && node.description?.devices?.hasCdi === false;
  return lacksCdi ? "and its engine has no CDI" : "and it has none";
}

function hostPortTaken(hostPorts: readonly string[], node: SchedulerNode): boolean {
  return hostPorts.some((port) => node.usesHostPort(port));
}

/** Swarm runs a spec whose constraints do not parse anywhere; the API refuses such a spec. */
function constraintsOf(expressions: readonly string[]): readonly Constraint[] {
  const parsed = parseConstraints(expressions);
  return parsed.kind === "ok" ? parsed.constraints : [];
}

/** A plugin by type and name, as engines list them. */
interface PluginNeed {
  readonly type: "Volume" | "Network" | "Log";
  readonly name: string;
}

/** Drivers that every agent has without a plugin. */
const OWN_NETWORK_DRIVERS: ReadonlySet<string> = new Set(["", "overlay", "host", "bridge", "null"]);

function volumeDriver({ Type, VolumeOptions }: Mount): string {
  return Type === "volume" ? (VolumeOptions?.DriverConfig?.Name ?? "") : "";
}

function pluginsOf(
  { ContainerSpec, LogDriver }: TaskSpec,
  networkDrivers: readonly string[],
): readonly PluginNeed[] {
  const volumes = (ContainerSpec?.Mounts ?? []).map(volumeDriver);
  const log = LogDriver?.Name ?? "";
  if (volumes.length === 0 && networkDrivers.length === 0 && log === "") return [];
  return [
    ...volumes
      .filter((name) => name !== "" && name !== "local")
      .map((name) => ({ type: "Volume", name }) as const),
    ...networkDrivers
      .filter((name) => !OWN_NETWORK_DRIVERS.has(name))
      .map((name) => ({ type: "Network", name }) as const),
    ...(log === "" || log === "none" ? [] : [{ type: "Log", name: log } as const]),
  ];
}

function hasPlugin({ node }: SchedulerNode, need: PluginNeed): boolean {
  const ofType = (node.description?.plugins ?? []).filter(({ type }) => type === need.type);
  // An engine too old to list its log drivers has the usual ones.
  if (need.type === "Log" && ofType.length === 0) return true;
  return ofType.some(({ name }) => name === need.name || name === `${need.name}:latest`);
}

/** Lists the addresses at which a stack's services answer. */

import type { ApiPort } from "../../shared/domain/api/api-types.ts";
import { labelOf } from "../../shared/domain/labels/label-values.ts";
import { isWildcard } from "../../shared/domain/network/bind-address.ts";
import { ADDRESS_LABEL } from "../../shared/domain/network/labels.ts";
import { boundAddresses } from "../../shared/domain/network/port-bindings.ts";
import { routesOf } from "../../shared/features/sites/labels.ts";
import { placeOf } from "../../shared/features/sites/route-text.ts";
import { isLoopback, parseIpAddress } from "../../shared/util/ip.ts";
import { plainLine } from "../../shared/util/plain-text.ts";
import type { Reach } from "./reach.ts";
import type { MarkedTask } from "./rollout.ts";
import { hostnameOf, runs, type Snapshot, type StackService } from "./snapshot.ts";

interface Place {
  readonly text: string;
  readonly remark?: string;
  /** Absent unless the place is one TCP port. Only a node itself reaches one that `isLocal`. */
  readonly endpoint?: { readonly host: string; readonly port: number; readonly isLocal: boolean };
  /** A task that gets the connections, and its own port. */
  readonly behind?: { readonly task: MarkedTask; readonly port: number; readonly isMesh: boolean };
}

export interface Address extends Place {
  readonly serviceId: string;
  readonly name: string;
}

/** Consecutive ports of one host. */
interface Opening {
  readonly host: string;
  readonly first: number;
  readonly last: number;
  readonly target: number;
  readonly protocol: string;
  readonly remark: string;
  readonly isLocal: boolean;
  readonly task: MarkedTask;
  readonly isMesh: boolean;
}

const HTTPS_PORTS: readonly number[] = [443, 8443, 9443];
const LOW_HTTP_PORTS: readonly number[] = [80, 81];
/** Databases, queues, mail and the like. Applications choose all sorts of other high ports for HTTP. */
const OTHER_PORTS: readonly number[] = [
  1025, 1080, 1194, 1433, 1521, 1883, 1935, 2049, 2181, 2222, 3306, 3389, 4222, 5222, 5432, 5433,
  5671, 5672, 5900, 6379, 6380, 6432, 6543, 6881, 7687, 8883, 9042, 9092, 9093, 9300, 9418, 11211,
  22000, 25565, 26257, 26379, 27017, 50051,
];
const MAX_LINES_A_SERVICE = 12;

/** @param clusterHost stands for all nodes, which all answer on the routing mesh's ports */
export function addressesIn(snapshot: Snapshot, clusterHost: string): readonly Address[] {
  return [...snapshot.services.values()].flatMap((service) => {
    const sites = routesOf(service.Spec).map((route): Place => {
      const endpoint = { host: route.host, port: 443, isLocal: false };
      return { text: `https://${placeOf(route)}`, ...(!route.host.includes("*") && { endpoint }) };
    });
    const places = [...sites, ...addressesOf(service, snapshot, clusterHost)];
    const more = places.length - MAX_LINES_A_SERVICE;
    const shown =
      more > 1 ? [...places.slice(0, MAX_LINES_A_SERVICE), { text: `and ${more} more` }] : places;
    const named = { serviceId: service.ID, name: service.Spec.Name ?? service.ID };
    return shown.map((place) => ({ ...place, ...named }));
  });
}

/** Only an address that has accepted a connection goes without a word about that. */
export function addressLines(reaches: ReadonlyMap<Address, Reach>): readonly string[] {
  const width = Math.max(0, ...[...reaches.keys()].map(({ name }) => name.length));
  return [...reaches]
    .toSorted(([a], [b]) => a.name.localeCompare(b.name))
    .map(([{ name, text, remark }, reach]) => {
      const seen = "why" in reach ? reach.why : reach.kind === "untried" && "not tried";
      const remarks = [remark, seen].filter(Boolean).join("; ");
      return plainLine(`  ${name.padEnd(width)}  ${text}${remarks && ` (${remarks})`}`);
    });
}

function addressesOf(service: StackService, snapshot: Snapshot, clusterHost: string): Place[] {
  const { Spec: spec } = service;
  const tasks = service.tasks.filter((task) => runs(task, snapshot));
  const newest = tasks.at(-1);
  if (newest === undefined) return [];
  const addressOf = ({ NodeID = "" }: MarkedTask): string =>
    snapshot.nodes.get(NodeID)?.Status.Addr ?? clusterHost;
  const isOnHost = (spec.TaskTemplate?.Networks ?? []).some(({ Target }) => Target === "host");
  // The endpoint lists the spec's ports in their order, with the numbers that the cluster chose.
  const openings = (service.Endpoint?.Ports ?? []).flatMap((port, at) => {
    const bound = boundHosts(service, port, at);
    if (port.PublishMode !== "host") return openingsOf(port, newest, bound, clusterHost, undefined);
    return tasks.flatMap((task) =>
      openingsOf(chosenPort(port, task), task, bound, addressOf(task), hostnameOf(task, snapshot)),
    );
  });
  if (openings.length > 0 || !isOnHost) return joinRanges(openings).map(describe);
  // The program chooses its addresses itself, and may listen on loopback alone.
  const nodes = [...new Set(tasks.map((task) => hostnameOf(task, snapshot)))].sort();
  return nodes.map((node) => ({ text: `the host's network of ${node}` }));
}

/** Returns undefined for a port that answers on all addresses. */
function boundHosts(
  { Spec: spec }: StackService,
  port: ApiPort,
  at: number,
): readonly string[] | undefined {
  const bound = boundAddresses(spec, spec.EndpointSpec?.Ports?.[at]);
  if (bound !== undefined) return bound.some(isWildcard) ? undefined : bound;
  const only = labelOf(spec, ADDRESS_LABEL) && spec.Labels?.[ADDRESS_LABEL.name];
  return typeof only === "string" && port.PublishMode !== "host" ? [only] : undefined;
}

/** The engine chooses the number of a host-mode port that has none. */
function chosenPort(port: ApiPort, task: MarkedTask): ApiPort {
  const isSame = ({ TargetPort, Protocol }: ApiPort): boolean =>
    TargetPort === port.TargetPort && Protocol === port.Protocol;
  return port.PublishedPort ? port : (task.Status.PortStatus?.Ports?.find(isSame) ?? port);
}

/** @param node the one node that has the port; undefined for a port of the routing mesh */
function openingsOf(
  { PublishedPort: first, TargetPort: target = 0, Protocol: protocol = "tcp" }: ApiPort,
  task: MarkedTask,
  bound: readonly string[] | undefined,
  usualHost: string,
  node: string | undefined,
): readonly Opening[] {
  if (first === undefined) return [];
  return (bound ?? [usualHost]).map((host) => {
    const address = bound && parseIpAddress(host);
    const isLocal = address !== undefined && isLoopback(address);
    const local = node === undefined ? "only from a node itself" : `only from ${node} itself`;
    const remark = isLocal ? local : node === undefined ? "" : `on ${node}`;
    const isMesh = node === undefined;
    return { host, first, last: first, target, protocol, remark, isLocal, task, isMesh };
  });
}

/** Joins three or more consecutive ports. Two are more often a web port and its neighbour. */
function joinRanges(openings: readonly Opening[]): readonly Opening[] {
  const groups = Map.groupBy(openings, (one) => `${one.host} ${one.protocol} ${one.remark}`);
  return [...groups.values()].flatMap((group) => {
    const sorted = group.toSorted((a, b) => a.first - b.first);
    const ranges = Map.groupBy(sorted.entries(), ([at, { first }]) => first - at);
    return [...ranges.values()].flatMap((entries) => {
      const range = entries.map(([, opening]) => opening);
      const [start] = range;
      return start && range.length > 2 ? { ...start, last: start.first + range.length - 1 } : range;
    });
  });
}

function describe(opening: Opening): Place {
  const { host, first, last, target, protocol, remark, isLocal, task, isMesh } = opening;
  const ports = first === last ? first : `${first}-${last}`;
  const place = `${host.includes(":") ? `[${host}]` : host}:${ports}`;
  const scheme = first === last ? schemeOf(target) : "";
  const text = protocol === "tcp" ? `${scheme}${place}` : `${place}/${protocol}`;
  if (protocol !== "tcp") return { text, remark };
  const endpoint = first === last && { endpoint: { host, port: first, isLocal } };
  return { text, remark, ...endpoint, behind: { task, port: target, isMesh } };
}

/** Guesses from the port inside the container. */
function schemeOf(target: number): string {
  if (HTTPS_PORTS.includes(target)) return "https://";
  const isHttp = target < 1024 ? LOW_HTTP_PORTS.includes(target) : !OTHER_PORTS.includes(target);
  return isHttp ? "http://" : "";
}

/** Lists the addresses at which a stack's services answer. */

import { labelOf } from "../../../../shared/domain/label-values.ts";
import { isWildcard } from "../../../../shared/domain/network/bind-address.ts";
import { ADDRESS_LABEL } from "../../../../shared/domain/network/labels.ts";
import { boundAddresses } from "../../../../shared/domain/network/port-bindings.ts";
import { routesOf } from "../../../../shared/features/sites/labels.ts";
import { placeOf } from "../../../../shared/features/sites/route-text.ts";
import { groupBy } from "../../../../shared/util/group-by.ts";
import { isLoopback, parseIpAddress } from "../../../../shared/util/ip.ts";
import { plainLine } from "../../../../shared/util/plain-text.ts";
import type { ApiPort } from "../../../commands/api-types.ts";
import { hostnameOf, runs, type Snapshot, type StackService, type StackTask } from "./snapshot.ts";

/** Consecutive ports of one host. */
interface Opening {
  readonly host: string;
  readonly first: number;
  readonly last: number;
  readonly target: number;
  readonly protocol: string;
  readonly remark: string;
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
export function addressLines(snapshot: Snapshot, clusterHost: string): readonly string[] {
  const rows = [...snapshot.services.values()].flatMap((service) => {
    const urls = routesOf(service.Spec).map((route) => `https://${placeOf(route)}`);
    const texts = [...urls, ...addressesOf(service, snapshot, clusterHost)];
    const more = texts.length - MAX_LINES_A_SERVICE;
    const shown = more > 1 ? [...texts.slice(0, MAX_LINES_A_SERVICE), `and ${more} more`] : texts;
    return shown.map((text) => ({ name: service.Spec.Name ?? service.ID, text }));
  });
  const width = Math.max(0, ...rows.map(({ name }) => name.length));
  return rows
    .toSorted((a, b) => a.name.localeCompare(b.name))
    .map(({ name, text }) => plainLine(`  ${name.padEnd(width)}  ${text}`));
}

function addressesOf(service: StackService, snapshot: Snapshot, clusterHost: string): string[] {
  const { Spec: spec } = service;
  const tasks = service.tasks.filter((task) => runs(task, snapshot));
  if (tasks.length === 0) return [];
  const addressOf = ({ NodeID = "" }: StackTask): string =>
    snapshot.nodes.get(NodeID)?.Status.Addr ?? clusterHost;
  const isOnHost = (spec.TaskTemplate?.Networks ?? []).some(({ Target }) => Target === "host");
  // The endpoint lists the spec's ports in their order, with the numbers that the cluster chose.
  const openings = (service.Endpoint?.Ports ?? []).flatMap((port, at) => {
    const bound = boundHosts(service, port, at);
    if (port.PublishMode !== "host") return openingsOf(port, bound, clusterHost, undefined);
    return tasks.flatMap((task) =>
      openingsOf(chosenPort(port, task), bound, addressOf(task), hostnameOf(task, snapshot)),
    );
  });
  if (openings.length > 0 || !isOnHost) return joinRanges(openings).map(describe);
  return tasks.map(
    (task) => `${addressOf(task)} (its own ports, on ${hostnameOf(task, snapshot)})`,
  );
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
function chosenPort(port: ApiPort, task: StackTask): ApiPort {
  const isSame = ({ TargetPort, Protocol }: ApiPort): boolean =>
    TargetPort === port.TargetPort && Protocol === port.Protocol;
  return port.PublishedPort ? port : (task.Status.PortStatus?.Ports?.find(isSame) ?? port);
}

/** @param node the one node that has the port; undefined for a port of the routing mesh */
function openingsOf(
  { PublishedPort: first, TargetPort: target = 0, Protocol: protocol = "tcp" }: ApiPort,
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
    return { host, first, last: first, target, protocol, remark };
  });
}

/** Joins three or more consecutive ports. Two are more often a web port and its neighbour. */
function joinRanges(openings: readonly Opening[]): readonly Opening[] {
  const groups = groupBy(openings, (one) => `${one.host} ${one.protocol} ${one.remark}`);
  return [...groups.values()].flatMap((group) => {
    const sorted = group.toSorted((a, b) => a.first - b.first);
    const ranges = groupBy(sorted.entries(), ([at, { first }]) => first - at);
    return [...ranges.values()].flatMap((entries) => {
      const range = entries.map(([, opening]) => opening);
      const [start] = range;
      return start && range.length > 2 ? { ...start, last: start.first + range.length - 1 } : range;
    });
  });
}

function describe({ host, first, last, target, protocol, remark }: Opening): string {
  const ports = first === last ? first : `${first}-${last}`;
  const place = `${host.includes(":") ? `[${host}]` : host}:${ports}`;
  const scheme = first === last ? schemeOf(target) : "";
  const address = protocol === "tcp" ? `${scheme}${place}` : `${place}/${protocol}`;
  return remark === "" ? address : `${address} (${remark})`;
}

/** Guesses from the port inside the container. */
function schemeOf(target: number): string {
  if (HTTPS_PORTS.includes(target)) return "https://";
  const isHttp = target < 1024 ? LOW_HTTP_PORTS.includes(target) : !OTHER_PORTS.includes(target);
  return isHttp ? "http://" : "";
}

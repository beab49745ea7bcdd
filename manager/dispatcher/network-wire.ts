/**
 * Encodes networks for agents. A row is built once for all sessions; gateways depend on the
 * receiver and are added per network host.
 */

import type { skep } from "../../proto/messages.ts";
import { encodeNetworkAttachment, encodePort } from "../../shared/domain/gen/objects.ts";
import { serveOf } from "../../shared/domain/labels/check-labels.ts";
import { stackOrRunsStack } from "../../shared/domain/labels/run-label.ts";
import { isEncrypted } from "../../shared/domain/network/encrypted.ts";
import { NETWORK_LABELS } from "../../shared/domain/network/labels.ts";
import { boundAddresses } from "../../shared/domain/network/port-bindings.ts";
import { isWithin } from "../../shared/domain/network/segments.ts";
import { parseDnsName } from "../../shared/domain/network/values.ts";
import type {
  Network,
  NetworkAttachment,
  Node,
  Port,
  Service,
  Task,
} from "../../shared/domain/objects.ts";
import type { ServiceSpec } from "../../shared/domain/spec.ts";
import {
  leavesPortsToSwarm,
  TAKES_PORTS_LABEL,
} from "../../shared/domain/specs/migration-stage.ts";
import { publishedSpec, servedSpec } from "../../shared/domain/specs/served-spec.ts";
import { compareTaskStates } from "../../shared/domain/task-state.ts";
import { taskName } from "../../shared/domain/tasks/task-name.ts";
import { hasRoutes, taskPortsOf } from "../../shared/features/sites/labels.ts";
import { cached } from "../../shared/util/cached.ts";
import type { NetworkId, TaskId } from "../../shared/util/ids.ts";
import { hasVirtualIp, networksOf, overlaysOf } from "../allocator/needs.ts";

export type MemberRow = skep.v1.NetworkMember.$Properties;
export type ServiceRow = skep.v1.NetworkService.$Properties;
export type NetworkRow = skep.v1.OverlayNetwork.$Properties;
export type PrivatePortsRow = skep.v1.PrivatePorts.$Properties;
export type PeerRow = skep.v1.NetworkPeer.$Properties;

const DEFAULT_DATA_PATH_PORT = 4789;
const NONE: readonly never[] = [];

export function memberIdOf(id: TaskId, networkId: NetworkId): string {
  return `${id}/${networkId}`;
}

/** On an agent and with addresses: ASSIGNED to RUNNING. */
export function isPlaced(task: Task): boolean {
  const { state } = task.status;
  return (
    task.nodeId !== "" &&
    compareTaskStates(state, "assigned") >= 0 &&
    compareTaskStates(state, "running") <= 0
  );
}

export function isUnwanted({ status, desiredState }: Task): boolean {
  return desiredState === "shutdown" || desiredState === "remove" || status.withdrawn === true;
}

export function isLeaving(task: Task): boolean {
  return task.status.state === "running" && isUnwanted(task);
}

/** @param ready whether the task may get new connections */
export function memberRow(
  task: Task,
  attachment: NetworkAttachment,
  node: Node,
  dataAddr: string,
  ready: boolean,
): MemberRow {
  const { networkId, addresses, aliases } = attachment;
  const onHost = node.description?.runtime === "process";
  return {
    id: memberIdOf(task.id, networkId),
    taskId: task.id,
    networkId,
    serviceId: task.serviceId,
    nodeId: task.nodeId,
    networkHost: node.description?.networkHost ?? "",
    addresses: onHost ? [] : [...addresses],
    // A service's aliases lead to its virtual address.
    aliases: task.serviceId === "" ? [...aliases] : [],
    taskName: taskName(task),
    ready,
    hostAddr: onHost ? dataAddr : "",
    hostPorts: onHost ? (task.status.ports ?? NONE).map(encodePort) : [],
  };
}

export function publishesPorts({ endpoint }: Service): boolean {
  return (endpoint?.ports ?? NONE).some(({ publishMode }) => publishMode === "ingress");
}

/** Includes the ingress network for published ports and for routes. */
export function networksOfService(
  service: Service,
  ingress: NetworkId | undefined,
): readonly NetworkId[] {
  const [spec, { endpoint }] = [servedSpec(service), service];
  const ids = new Set<NetworkId>();
  for (const { networkId } of endpoint?.virtualIps ?? NONE) ids.add(networkId);
  for (const id of overlaysOf(networksOf(spec))) if (id !== "") ids.add(id as NetworkId);
  if ((publishesPorts(service) || hasRoutes(spec)) && ingress !== undefined) ids.add(ingress);
  return [...ids].sort();
}

/**
 * Returns the host name that all tasks have, if other services reach them by it through the virtual
 * address. A task that fails its traffic check must stay reachable by its host name, so such a
 * service has none.
 */
export function sharedHostnameOf(spec: ServiceSpec): string | undefined {
  const text = spec.TaskTemplate?.ContainerSpec?.Hostname ?? "";
  if (text === "" || text.includes("{{") || !hasVirtualIp(spec) || serveOf(spec)) return undefined;
  const hostname = parseDnsName(text.replace(/\.$/, ""));
  const isOwnName = (name = ""): boolean => name.toLowerCase() === hostname;
  const isKnown =
    isOwnName(spec.Name) || networksOf(spec).every(({ Aliases = [] }) => Aliases.some(isOwnName));
  return isKnown || hostname === "localhost" ? undefined : hostname;
}

export function serviceRow(service: Service, networkIds: readonly NetworkId[]): ServiceRow {
  const [spec, { endpoint }] = [servedSpec(service), service];
  const labels = Object.entries(spec.Labels ?? {}).filter(([key]) =>
    NETWORK_LABELS.some(({ name }) => name === key),
  );
  const [stack, hostname] = [stackOrRunsStack(spec), sharedHostnameOf(spec)];
  if (service.migration?.stage === "serving") labels.push([TAKES_PORTS_LABEL, "on"]);
  return {
    id: service.id,
    name: spec.Name ?? "",
    ...(stack && { stack }),
    ...(hostname && { hostname }),
    virtualIps: (endpoint?.virtualIps ?? NONE).map((one) => ({ ...one })),
    ...portsOfRow(service),
    ...(hasRoutes(spec) && { routedPorts: [...taskPortsOf(spec)] }),
    aliases: networksOf(spec)
      .filter(({ Aliases }) => (Aliases ?? NONE).length > 0)
      .map(({ Target, Aliases }) => ({ networkId: Target ?? "", names: [...(Aliases ?? NONE)] })),
    labels: Object.fromEntries(labels),
    networkIds: [...networkIds],
  };
}

function portsOfRow(service: Service): Pick<ServiceRow, "ports" | "boundPorts"> {
  if (leavesPortsToSwarm(service)) return { ports: [], boundPorts: [] };
  const [spec, { endpoint }] = [publishedSpec(service), service];
  const unbound: Port[] = [];
  const byAddress = new Map<string, Port[]>();
  for (const [at, port] of (endpoint?.ports ?? NONE).entries()) {
    // The endpoint lists the spec's ports in their order, with the numbers that the allocator chose.
    const addresses = boundAddresses(spec, spec.EndpointSpec?.Ports?.[at]);
    if (addresses === undefined) unbound.push(port);
    else if (port.publishMode === "ingress") {
      for (const address of addresses) cached(byAddress, address, () => []).push(port);
    }
  }
  return {
    ports: unbound.map(encodePort),
    boundPorts: [...byAddress].map(([address, ports]) => ({
      address,
      ports: ports.map(encodePort),
    })),
  };
}

/** The cluster's settings that networks depend on. */
export interface NetworkSettings {
  readonly dataPathPort: number;
  readonly isIngressClosed: boolean;
}

export function networkRow(
  network: Network,
  own: NetworkAttachment | undefined,
  { dataPathPort, isIngressClosed }: NetworkSettings,
): NetworkRow {
  const { spec } = network;
  const { vni = 0, furtherVnis = NONE } = network.driverState ?? {};
  const addresses = own?.addresses ?? NONE;
  // See AddressBook.nextEach.
  const standIn = furtherVnis.length > 0 && addresses.length > 0;
  return {
    id: network.id,
    name: spec.Name ?? "",
    vni,
    furtherVnis: [...furtherVnis],
    subnets: (network.ipam?.pools ?? NONE).map((pool) => ({
      subnet: pool.subnet,
      gateway: addressWithin(pool, addresses) || (standIn ? pool.gateway : ""),
      ...(furtherVnis.length > 0 && { sharedGateway: pool.gateway }),
    })),
    internal: spec.Internal ?? false,
    attachable: spec.Attachable ?? false,
    ingress: spec.Ingress ?? false,
    ...(spec.Ingress === true && isIngressClosed && { closed: true }),
    encrypted: isEncrypted(spec),
    ...(network.keepsPlainMtu === true && { keepsPlainMtu: true }),
    options: { ...spec.Options },
    labels: { ...spec.Labels },
    dataPathPort: dataPathPort || DEFAULT_DATA_PATH_PORT,
  };
}

function addressWithin(pool: { readonly subnet: string }, addresses: readonly string[]): string {
  const found = addresses.find((cidr) => isWithin(pool, cidr)) ?? "";
  return found.split("/")[0] ?? found;
}

export function peerRow(
  node: Node,
  dataAddr: string,
  shared: readonly NetworkAttachment[],
): PeerRow {
  const { wireguardPublicKey, wireguardPort, wireguardNextPublicKey, wireguardNextPort } =
    node.description ?? {};
  return {
    nodeId: node.id,
    networkHost: node.description?.networkHost ?? "",
    addr: dataAddr,
    ...(wireguardPublicKey !== undefined && { wireguardPublicKey }),
    ...(wireguardNextPublicKey !== undefined && { wireguardNextPublicKey }),
    ...(wireguardPort !== undefined && { wireguardPort }),
    ...(wireguardNextPort !== undefined && { wireguardNextPort }),
    gateways: shared.map(encodeNetworkAttachment),
  };
}

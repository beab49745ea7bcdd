/** Renders a network for `ls`, `inspect` and `inspect --verbose`. */

import { macOfIpv4, macOfIpv6 } from "../../shared/domain/network/mac.ts";
import { type IpamConfig, networkStatus } from "../../shared/domain/network/network-status.ts";
import { vnisOf } from "../../shared/domain/network/segments.ts";
import { dataAddressOf } from "../../shared/domain/nodes/data-address.ts";
import type {
  Network,
  NetworkDriverState,
  Node,
  Service,
  Task,
} from "../../shared/domain/objects.ts";
import type { NetworkSpec } from "../../shared/domain/spec.ts";
import { taskName } from "../../shared/domain/tasks/task-name.ts";
import { holdsAddresses } from "../../shared/domain/tasks/task-networks.ts";
import type { NodeId } from "../../shared/util/ids.ts";
import { joinsIngress, networksOf } from "../allocator/needs.ts";
import { bareAddress, timestamp } from "../api/json.ts";
import type { ReadTx } from "../store/types.ts";

const VNI_OPTION = "com.docker.network.driver.overlay.vxlanid_list";

/** As libnetwork lists them. */
export function vniOptions(state: NetworkDriverState | undefined): object {
  return state === undefined ? {} : { [VNI_OPTION]: vnisOf(state).join(",") };
}

export function renderNetwork(network: Network): Record<string, unknown> {
  const { spec, driverState } = network;
  return {
    Name: spec.Name ?? "",
    Id: network.id,
    Created: timestamp(network.meta.createdMs),
    Scope: "swarm",
    Driver: spec.Driver ?? "overlay",
    EnableIPv4: true,
    EnableIPv6: spec.EnableIPv6 === true,
    IPAM: {
      Driver: "default",
      Options: ipamOptionsOf(spec),
      Config: ipamConfigsOf(network),
    },
    Internal: spec.Internal === true,
    Attachable: spec.Attachable === true,
    Ingress: spec.Ingress === true,
    ConfigFrom: { Network: spec.ConfigFrom?.Network ?? "" },
    ConfigOnly: false,
    Containers: null,
    Options: {
      ...vniOptions(driverState),
      ...spec.Options,
    },
    Labels: spec.Labels ?? {},
  };
}

function ipamConfigsOf(network: Network): readonly IpamConfig[] {
  return (network.ipam?.pools ?? []).map(({ subnet, gateway, ipRange }) => ({
    Subnet: subnet,
    ...(ipRange !== undefined && { IPRange: ipRange }),
    Gateway: gateway,
    ...auxOf(network, subnet),
  }));
}

/** Counts the addresses of the whole cluster: those of nodes, services and tasks. */
export function renderStatus(tx: ReadTx, network: Network): object {
  const isHere = ({ networkId }: { readonly networkId: string }): boolean =>
    networkId === network.id;
  const held: string[] = [];
  tx.each("node", ({ attachments = [] }) => {
    held.push(...attachments.filter(isHere).flatMap(({ addresses }) => addresses));
  });
  tx.each("service", ({ endpoint }) => {
    held.push(...(endpoint?.virtualIps ?? []).filter(isHere).map(({ addr }) => addr));
  });
  tx.each("task", (task) => {
    if (holdsAddresses(task)) held.push(...addressesOn(task, network));
  });
  return networkStatus(ipamConfigsOf(network), held);
}

/** Swarm adds this to other options. */
function ipamOptionsOf({ IPAM }: NetworkSpec): Readonly<Record<string, string>> | null {
  const given = IPAM?.Options ?? {};
  if (Object.keys(given).length === 0) return null;
  return { "com.docker.network.ipam.serial": "true", ...given };
}

function auxOf({ spec }: Network, subnet: string): object {
  const config = spec.IPAM?.Config?.find(({ Subnet }) => Subnet === subnet);
  const aux = config?.AuxiliaryAddresses ?? {};
  return Object.keys(aux).length > 0 ? { AuxiliaryAddresses: aux } : {};
}

/** Adds one node's containers, as its engine would. */
export function renderInspected(
  tx: ReadTx,
  network: Network,
  self: NodeId | undefined,
  verbose: boolean,
): object {
  const rendered = renderNetwork(network);
  const node = self === undefined ? undefined : tx.get("node", self);
  if (node?.attachments?.some(({ networkId }) => networkId === network.id)) {
    rendered["Containers"] = containersOf(tx, network, node);
  }
  const peers = [...tx.all("node")].filter((other) =>
    other.attachments?.some(({ networkId }) => networkId === network.id),
  );
  if (peers.length > 0) rendered["Peers"] = peers.map(renderPeer);
  if (verbose) rendered["Services"] = servicesOn(tx, network);
  return rendered;
}

function renderPeer(node: Node): object {
  const name = node.description?.hostname ?? node.id;
  return { Name: `${name}-${node.id.slice(0, 12)}`, IP: bareAddress(dataAddressOf(node)) };
}

function addressesOn(task: Task, network: Network): readonly string[] {
  return task.networks.find(({ networkId }) => networkId === network.id)?.addresses ?? [];
}

/** Under the names of Swarm's load balancer. */
function balancerOf({ id, spec }: Network, node: Node): Record<string, object> {
  const name = spec.Name ?? id;
  const own = node.attachments?.find(({ networkId }) => networkId === id);
  if (own === undefined) return {};
  const endpoint = renderEndpoint(`${name}-endpoint`, node.id, own.addresses);
  return { [spec.Ingress === true ? `${name}-sbox` : `lb-${name}`]: endpoint };
}

function containersOf(tx: ReadTx, network: Network, node: Node): object {
  const containers: Record<string, object> = {};
  for (const task of tx.by("task", "node", node.id)) {
    const addresses = addressesOn(task, network);
    const id =
      task.status.container?.containerId ?? task.ownSpec?.NetworkAttachmentSpec?.ContainerID;
    if (task.status.state !== "running" || addresses.length === 0 || id === undefined) continue;
    containers[id] = renderEndpoint(nameOf(task), task.id, addresses);
  }
  const isBalanced = network.spec.Ingress === true || Object.keys(containers).length > 0;
  return isBalanced ? { ...balancerOf(network, node), ...containers } : {};
}

function renderEndpoint(Name: string, EndpointID: string, addresses: readonly string[]): object {
  const ipv4 = addresses.find((address) => !address.includes(":")) ?? "";
  const ipv6 = addresses.find((address) => address.includes(":")) ?? "";
  const MacAddress = ipv4 === "" ? macOfIpv6(bare(ipv6)) : macOfIpv4(bare(ipv4));
  return { Name, EndpointID, MacAddress, IPv4Address: ipv4, IPv6Address: ipv6 };
}

function nameOf(task: Task): string {
  return task.serviceId === "" ? task.serviceName : taskName(task);
}

function bare(cidr: string): string {
  return cidr.split("/")[0] ?? cidr;
}

/** Attached containers are under "". */
function servicesOn(tx: ReadTx, network: Network): object {
  const services: Record<string, object> = {};
  const on = [...tx.all("service")].filter((service) => isOn(service, network));
  for (const [at, service] of on.entries()) {
    const tasks = tx.by("task", "service", service.id);
    services[service.spec.Name ?? service.id] = renderMembers(tx, network, service, tasks, at);
  }
  return services;
}

export function isOn(service: Service, network: Network): boolean {
  if (network.spec.Ingress === true) return joinsIngress(service.spec);
  return networksOf(service.spec).some(({ Target }) => Target === network.id);
}

function renderMembers(
  tx: ReadTx,
  network: Network,
  service: Service,
  tasks: readonly Task[],
  at: number,
): object {
  const vip = service.endpoint?.virtualIps.find(({ networkId }) => networkId === network.id);
  return {
    VIP: vip === undefined ? "" : bare(vip.addr),
    Ports: (service.endpoint?.ports ?? [])
      .filter(({ publishMode }) => publishMode === "ingress")
      .map((port) => `Target: ${port.targetPort}, Publish: ${port.publishedPort}`),
    LocalLBIndex: at + 1,
    Tasks: tasks
      .filter((task) => task.status.state === "running" && holdsAddresses(task))
      .flatMap((task) => {
        const [address] = addressesOn(task, network);
        return address === undefined ? [] : [renderMember(tx, task, address)];
      }),
  };
}

function renderMember(tx: ReadTx, task: Task, address: string): object {
  return {
    Name: taskName(task),
    EndpointID: task.id,
    EndpointIP: bare(address),
    Info: { "Host IP": bareAddress(tx.get("node", task.nodeId)?.status.addr ?? "") },
  };
}

/** A small network topology for tests of what managers send to agents. */
import type { NetworkUpdate } from "../../agent/network/model.ts";
import type { Change, ReadTx } from "../../manager/store/types.ts";
import type { skep } from "../../proto/messages.ts";
import { isWithin } from "../../shared/domain/network/segments.ts";
import { isEdge } from "../../shared/domain/nodes/edge-nodes.ts";
import type {
  Cluster,
  Network,
  NetworkAttachment,
  Node,
  Service,
  SpecRevision,
  Task,
} from "../../shared/domain/objects.ts";
import {
  type NetworkId,
  type NodeId,
  type ServiceId,
  specRevisionId,
  type TaskId,
} from "../../shared/util/ids.ts";
import { networkUpdate } from "./network-values.ts";

const meta = { versionIndex: 1, createdMs: 0, updatedMs: 0 };
export const NETWORKS = ["ingress", "front", "back"] as const;
export const NODES = ["a1", "a2", "b1", "c1", "x1"] as const;
export const STATES = ["assigned", "running", "running", "running", "complete"] as const;
export const DESIRED = ["running", "running", "shutdown", "remove"] as const;

const ROUTED_PORT = 3000;
export const ROUTES = { "skep.http": `example.test:${ROUTED_PORT}` };

type Row = Cluster | Network | Node | Service | SpecRevision | Task;
type TableName = "cluster" | "network" | "node" | "service" | "specRevision" | "task";

/** A store without Raft. Reads return copies, as after decoding. */
export class Tables {
  readonly rows: Record<TableName, Map<string, Row>> = {
    cluster: new Map(),
    specRevision: new Map(),
    network: new Map(),
    node: new Map(),
    service: new Map(),
    task: new Map(),
  };

  put(table: TableName, after: Row): Change {
    const copy = structuredClone(after);
    const before = this.rows[table].get(after.id);
    this.rows[table].set(after.id, copy);
    const kind = before === undefined ? "create" : "update";
    return { table, kind, before, after: copy } as Change;
  }

  remove(table: TableName, id: string): Change | undefined {
    const before = this.rows[table].get(id);
    this.rows[table].delete(id);
    return before && ({ table, kind: "remove", before } as Change);
  }

  get tx(): ReadTx {
    const read = {
      all: (table: string) => this.rows[table as TableName]?.values() ?? [],
      each: (table: TableName, visit: (row: Row) => void) => this.rows[table]?.forEach(visit),
    };
    return read as unknown as ReadTx;
  }
}

export function network(id: (typeof NETWORKS)[number], allocated: boolean, label: string): Network {
  const third = NETWORKS.indexOf(id);
  return {
    id: id as unknown as NetworkId,
    meta,
    spec: { Name: id, Labels: { l: label }, Ingress: id === "ingress" },
    ...(allocated && {
      driverState: { vni: 4096 + third },
      ipam: { pools: [{ subnet: `10.0.${third}.0/24`, gateway: `10.0.${third}.1` }] },
    }),
    pendingDelete: false,
  };
}

export function cluster(isOpen: boolean): Cluster {
  const spec = { Labels: isOpen ? { "skep.ingress": "open" } : {} };
  return { id: "cluster", meta, spec, dataPathPort: 0 } as Cluster;
}

/** The spec of all tasks of the service. It has routes, whatever the service has by now. */
export function routedRevision(id: number, publishes: boolean): SpecRevision {
  const spec = { Labels: ROUTES, EndpointSpec: { Ports: publishes ? [{ TargetPort: 80 }] : [] } };
  const serviceId = `s${id}` as ServiceId;
  return { id: specRevisionId(serviceId, 1), meta, serviceId, specVersion: 1, spec };
}

export interface NodePick {
  readonly id: (typeof NODES)[number];
  readonly moved: boolean;
  readonly down: boolean;
  readonly process: boolean;
  /** Its address lies in network `back`. */
  readonly lost?: boolean;
  readonly edge?: boolean;
  readonly on: readonly (typeof NETWORKS)[number][];
}

/** a1 and a2 share a network host; x1 has none. */
export function node({ id, moved, down, process, lost, edge, on }: NodePick): Node {
  const networkHost = id === "x1" ? undefined : `${id.slice(0, 1)}${moved ? "'" : ""}`;
  return {
    id: id as unknown as NodeId,
    meta,
    spec: edge ? { Labels: { "skep.edge": "on" } } : {},
    role: "worker",
    membership: "accepted",
    status: {
      state: down ? "down" : "ready",
      message: "",
      addr: `192.0.2.${NODES.indexOf(id)}`,
      ...(lost && { dataAddr: `10.0.${NETWORKS.indexOf("back")}.99` }),
    },
    description: {
      runtime: process ? "process" : "docker",
      ...(networkHost !== undefined && { networkHost: networkHost }),
    } as NonNullable<Node["description"]>,
    attachments: [...new Set(on)].sort().map((networkId) => ({
      networkId: networkId as unknown as NetworkId,
      addresses: [`10.0.${NETWORKS.indexOf(networkId)}.${200 + "abcx".indexOf(id.slice(0, 1))}/24`],
      aliases: [],
    })),
  };
}

export interface ServicePick {
  readonly id: number;
  readonly on: readonly (typeof NETWORKS)[number][];
  readonly publishes: boolean;
  readonly routes?: boolean;
  readonly alias: string;
}

export function service({ id, on, publishes, routes, alias }: ServicePick): Service {
  const port = { name: "", protocol: "tcp", targetPort: 80, publishedPort: 8080 + id } as const;
  const targets = [...new Set(on)].filter((one) => one !== "ingress");
  return {
    id: `s${id}` as ServiceId,
    meta,
    specVersion: 1,
    spec: {
      Name: `web${id}`,
      Labels: { "skep.lb.sticky": "true", other: "x", ...(routes && ROUTES) },
      TaskTemplate: { Networks: targets.map((Target) => ({ Target, Aliases: [alias] })) },
    },
    endpoint: {
      spec: {},
      ports: publishes ? [{ ...port, publishMode: "ingress" }] : [],
      virtualIps: targets.map((one) => ({
        networkId: one as unknown as NetworkId,
        addr: `10.0.${NETWORKS.indexOf(one)}.${100 + id}/24`,
      })),
    },
  };
}

export interface TaskPick {
  readonly id: number;
  readonly node: (typeof NODES)[number];
  readonly state: (typeof STATES)[number];
  readonly desired: (typeof DESIRED)[number];
  readonly withdrawn: boolean;
  readonly on: readonly (typeof NETWORKS)[number][];
}

export function task({ id, node: nodeId, state, desired, withdrawn, on }: TaskPick): Task {
  return {
    id: `t${id}` as TaskId,
    meta,
    serviceId: (id % 4 === 0 ? "" : `s${id % 3}`) as ServiceId,
    serviceName: `web${id % 3}`,
    slot: id + 1,
    nodeId: nodeId as unknown as NodeId,
    specVersion: 1,
    desiredState: desired,
    status: { state, timestampMs: 0, message: "", ...(withdrawn && { withdrawn }) },
    networks: [...new Set(on)].map((one) => ({
      networkId: one as unknown as NetworkId,
      // Nodes hear of only one holder of an address, so tasks beyond the subnet have none.
      addresses: id < 190 ? [`10.0.${NETWORKS.indexOf(one)}.${id + 2}/24`] : [],
      aliases: ["mine"],
    })),
    endpointPorts: [],
    assignedGeneric: [],
  };
}

export interface Objects {
  readonly nodes: readonly Node[];
  readonly networks: readonly Network[];
  readonly services: readonly Service[];
  readonly tasks: readonly Task[];
  readonly revisions: readonly SpecRevision[];
  readonly isClosed: boolean;
}

export function objectsIn(tx: Pick<ReadTx, "all">): Objects {
  return {
    nodes: [...tx.all("node")].sort((a, b) => (a.id < b.id ? -1 : 1)),
    networks: [...tx.all("network")],
    services: [...tx.all("service")],
    tasks: [...tx.all("task")],
    revisions: [...tx.all("specRevision")],
    isClosed: [...tx.all("cluster")][0]?.spec.Labels?.["skep.ingress"] !== "open",
  };
}

/** Computed from scratch, to check incremental updates. */
export function expected(objects: Objects, nodeId: string): NetworkUpdate {
  const { nodes, services, tasks } = objects;
  const networkHost = nodes.find(({ id }) => id === nodeId)?.description?.networkHost;
  const allocated = objects.networks.filter((one) => one.driverState !== undefined);
  const own = nodes
    .filter(({ description }) => description?.networkHost === networkHost)
    .flatMap(({ attachments = [] }) => attachments);
  const ours = allocated.filter(({ id }) => own.some(({ networkId }) => networkId === id));
  const ourIds = new Set<string>(ours.map(({ id }) => id));
  const ingress = allocated.find(({ spec }) => spec.Ingress === true)?.id;
  const sees = ingressSeenBy(networkHost, objects, ingress);
  const others = new Set([...ourIds].filter((id) => id !== ingress));
  const through = (isSeen: boolean): ReadonlySet<string> => (isSeen ? ourIds : others);
  return networkUpdate({
    complete: true,
    networks: ours.map((one) => networkRow(one, own, objects.isClosed)),
    peers: nodes.flatMap((node) =>
      peerRow(node, networkHost, through(sees.node(node)), reachedAt(node, allocated)),
    ),
    members: tasks.flatMap((task) => memberRows(task, objects, through(sees.task(task)))),
    services: services.flatMap((one) => serviceRow(one, ingress, through(sees.service(one)))),
  });
}

const hasRoutes = (spec: Service["spec"] | undefined): boolean => !!spec?.Labels?.["skep.http"];

function specOf({ serviceId, specVersion }: Task, { revisions }: Objects) {
  return revisions.find(({ id }) => id === specRevisionId(serviceId, specVersion))?.spec;
}

/** Says what a network host knows through the ingress network. */
function ingressSeenBy(ours: string | undefined, objects: Objects, ingress: string | undefined) {
  const { nodes, services, tasks, isClosed } = objects;
  const hostOf = (id: string) => nodes.find((one) => one.id === id)?.description?.networkHost;
  const publishes = ({ endpoint }: Service): boolean => (endpoint?.ports.length ?? 0) > 0;
  const isPublished = (task: Task): boolean => {
    const spec = specOf(task, objects);
    if (!hasRoutes(spec) || (spec?.EndpointSpec?.Ports?.length ?? 0) > 0) return true;
    return services.some((one) => one.id === task.serviceId && publishes(one));
  };
  const members = tasks.filter(
    ({ status, networks, nodeId }) =>
      PLACED.includes(status.state) &&
      networks.some(({ networkId }) => networkId === ingress) &&
      hostOf(nodeId) !== undefined,
  );
  const published = members.filter(isPublished);
  const hubs = [...nodes.filter(isEdge).map(({ id }) => id), ...published.map((t) => t.nodeId)];
  const isHub = (host: string | undefined): boolean => hubs.map(hostOf).includes(host);
  const all = !isClosed || isHub(ours);
  const hasMesh = published.length > 0 || services.some(publishes);
  const own = members.filter(({ nodeId }) => hostOf(nodeId) === ours);
  return {
    node: ({ id }: Node) => all || hasMesh || isHub(hostOf(id)),
    task: (task: Task) => all || isPublished(task) || own.includes(task),
    service: (one: Service) =>
      all || publishes(one) || own.some(({ serviceId }) => serviceId === one.id),
  };
}

function networkRow(
  { id, spec, driverState, ipam }: Network,
  own: readonly NetworkAttachment[],
  isClosed: boolean,
): skep.v1.OverlayNetwork.$Properties {
  const attachment = own.find(({ networkId }) => networkId === id);
  return {
    id,
    name: spec.Name ?? "",
    vni: driverState?.vni ?? 0,
    subnets: (ipam?.pools ?? []).map(({ subnet }) => {
      const [start = ""] = subnet.split("0/24");
      const gateway = attachment?.addresses.find((address) => address.startsWith(start));
      return { subnet, gateway: gateway?.split("/")[0] ?? "" };
    }),
    ingress: spec.Ingress ?? false,
    closed: spec.Ingress === true && isClosed,
    labels: { ...spec.Labels },
    dataPathPort: 4789,
  };
}

/** Empty if a network contains the address. */
function reachedAt({ status }: Node, networks: readonly Network[]): string {
  const addr = status.dataAddr ?? status.addr;
  const pools = networks.flatMap(({ ipam }) => ipam?.pools ?? []);
  return pools.some((pool) => isWithin(pool, addr)) ? "" : addr;
}

function peerRow(
  node: Node,
  ours: string | undefined,
  ourIds: ReadonlySet<string>,
  addr: string,
): skep.v1.NetworkPeer.$Properties[] {
  const { id, description, attachments = [] } = node;
  const shared = attachments.filter(({ networkId }) => ourIds.has(networkId));
  const networkHost = description?.networkHost;
  if (networkHost === undefined || networkHost === ours || shared.length === 0) return [];
  const gateways = shared.map((one) => ({ ...one, addresses: [...one.addresses], aliases: [] }));
  return [{ nodeId: id, networkHost, addr, gateways, edge: isEdge(node) }];
}

function memberRows(
  task: Task,
  objects: Objects,
  ourIds: ReadonlySet<string>,
): skep.v1.NetworkMember.$Properties[] {
  const { nodes, networks, tasks } = objects;
  const { status, serviceId } = task;
  const node = nodes.find(({ id }) => id === task.nodeId);
  const networkHost = node?.description?.networkHost;
  if (node === undefined || networkHost === undefined) return [];
  if (!PLACED.includes(status.state)) return [];
  const onHost = node.description?.runtime === "process";
  const serves = (one: Task): boolean =>
    one.status.state === "running" &&
    one.status.withdrawn !== true &&
    ["running", "complete"].includes(one.desiredState);
  const isHeard = (one: Task): boolean =>
    nodes.some(({ id, status }) => id === one.nodeId && status.state !== "down");
  const siblings = tasks.filter((one) => serviceId !== "" && one.serviceId === serviceId);
  const isLast = !siblings.some((one) => one.networks.length > 0 && serves(one) && isHeard(one));
  return task.networks
    .filter(({ networkId }) => ourIds.has(networkId))
    .map(({ networkId, addresses, aliases }) => ({
      id: `${task.id}/${networkId}`,
      taskId: task.id,
      networkId,
      serviceId,
      nodeId: node.id,
      networkHost,
      addresses: onHost ? [] : [...addresses],
      aliases: serviceId === "" ? [...aliases] : [],
      taskName: `${task.serviceName}.${task.slot}.${task.id}`,
      ready: serves(task) && (isHeard(task) || isLast),
      leaving: ["shutdown", "remove"].includes(task.desiredState) || task.status.withdrawn === true,
      hostAddr: onHost ? reachedAt(node, networks) : "",
      routedPorts: hasRoutes(specOf(task, objects)) ? [ROUTED_PORT] : [],
    }));
}

function serviceRow(
  { id, spec, endpoint }: Service,
  ingress: NetworkId | undefined,
  ourIds: ReadonlySet<string>,
): skep.v1.NetworkService.$Properties[] {
  const attached = spec.TaskTemplate?.Networks ?? [];
  const on = attached.map(({ Target }) => Target ?? "");
  const ports = endpoint?.ports ?? [];
  const virtualIps = (endpoint?.virtualIps ?? []).map((one) => ({ ...one }));
  on.push(...virtualIps.map(({ networkId }) => networkId));
  if ((ports.length > 0 || hasRoutes(spec)) && ingress !== undefined) on.push(ingress);
  if (!on.some((one) => ourIds.has(one))) return [];
  const sticky = spec.Labels?.["skep.lb.sticky"];
  return [
    {
      id,
      name: spec.Name ?? "",
      virtualIps,
      ports: ports.map((port) => ({ ...port })),
      boundPorts: [],
      routedPorts: hasRoutes(spec) ? [ROUTED_PORT] : [],
      aliases: attached
        .filter(({ Aliases = [] }) => Aliases.length > 0)
        .map(({ Target = "", Aliases = [] }) => ({ networkId: Target, names: [...Aliases] })),
      labels: sticky === undefined ? {} : { "skep.lb.sticky": sticky },
      networkIds: [...new Set(on)].sort(),
    },
  ];
}

const PLACED: readonly string[] = [
  "assigned",
  "accepted",
  "preparing",
  "ready",
  "starting",
  "running",
];

export function ordered(update: NetworkUpdate): object {
  const byText = (rows: readonly object[]): readonly string[] =>
    rows.map((row) => JSON.stringify(row)).sort();
  const { networks, peers, members, services } = update;
  return {
    networks: byText(networks),
    peers: byText(peers),
    // These two depend on the leader's clock and the node's version: see overdue-tasks.test.ts.
    members: byText(members.map(({ nodeDown: _, overdue: __, ...member }) => member)),
    services: byText(services),
  };
}

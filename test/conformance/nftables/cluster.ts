/** The nodes' network state, as managers send it. */
import type { skep } from "../../../proto/messages.ts";

export interface ClusterNode {
  readonly id: string;
  readonly networkHost: string;
  readonly addr: string;
  readonly last: number;
}

export const NETWORKS = [
  { id: "ingress", vni: 4096, base: "10.0.0", ingress: true },
  { id: "front", vni: 4097, base: "10.0.1", ingress: false },
] as const;

/** Last byte of a task's addresses → its node's id. */
export type Tasks = ReadonlyMap<number, string>;
/** A container without a service, on the first node. */
export const ASKER = 21;

/** Published port → target port. */
export type Ports = ReadonlyMap<number, number>;

const service = (id: string, virtual: number, ports: Ports, labels = {}) => ({
  ...{ id, name: id, labels, networkIds: ["front", "ingress"] },
  virtualIps: NETWORKS.map(({ id, base }) => ({ networkId: id, addr: `${base}.${virtual}/24` })),
  ports: [...ports].flatMap(([publishedPort, targetPort]) =>
    ["tcp", "udp"].map((protocol) => ({
      protocol,
      publishedPort,
      targetPort,
      publishMode: "ingress",
    })),
  ),
});

export const WEB = { virtual: "10.0.1.100", port: 8080 };
/** The first node is an edge, and routes to this port of web. */
export const ROUTED = 8000;
export const WEB_ON_INGRESS = "10.0.0.100";
export const STICKY = { virtual: "10.0.1.101", port: 8081 };

export function stateFor(
  node: ClusterNode,
  nodes: readonly ClusterNode[],
  tasks: Tasks,
  shared: readonly string[],
  moreWebPorts: Ports,
  closed: boolean,
): skep.v1.NetworkState.$Properties {
  const asker: Tasks = new Map([[ASKER, "n1"]]);
  const members = ["web", "sticky", ""].flatMap((serviceId) =>
    [...(serviceId === "" ? asker : tasks)].flatMap(([last, nodeId]) =>
      NETWORKS.map(({ id: networkId, base }) => {
        const taskId = `${serviceId || "attached"}${last}`;
        const networkHost = nodes.find(({ id }) => id === nodeId)?.networkHost ?? "";
        return {
          ...{ id: `${taskId}/${networkId}`, taskId, networkId, serviceId, nodeId, networkHost },
          ...{ addresses: [`${base}.${last}/24`], ready: true },
        };
      }),
    ),
  );
  return {
    complete: true,
    networks: NETWORKS.map(({ id, vni, base, ingress }) => ({
      ...{ id, name: id, vni, ingress, closed: ingress && closed },
      subnets: [{ subnet: `${base}.0/24`, gateway: `${base}.${node.last}` }],
    })),
    peers: nodes
      .filter(({ id }) => id !== node.id)
      .map(({ id, networkHost, addr, last }) => ({
        ...{ nodeId: id, networkHost: networkHost, addr, edge: id === "n1" },
        gateways: NETWORKS.filter((one) => shared.includes(one.id)).map(
          ({ id: networkId, base }) => ({
            ...{ networkId, addresses: [`${base}.${last}/24`] },
          }),
        ),
      })),
    members: members.filter(
      ({ networkId, nodeId }) => nodeId === node.id || shared.includes(networkId),
    ),
    services: [
      { ...service("web", 100, new Map([[WEB.port, 80], ...moreWebPorts])), routedPorts: [ROUTED] },
      service("sticky", 101, new Map([[STICKY.port, 80]]), { "skep.lb.sticky": "on" }),
    ],
  };
}

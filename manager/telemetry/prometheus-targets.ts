/** Answers Prometheus' HTTP discovery (http_sd) with the nodes, and the tasks of labelled services. */

import type { TargetGroup } from "../../shared/contract/cluster.ts";
import { isWildcard } from "../../shared/domain/network/bind-address.ts";
import { boundAddresses } from "../../shared/domain/network/port-bindings.ts";
import { parsePort } from "../../shared/domain/network/values.ts";
import { DEFAULT_METRICS_ADDR, METRICS_PORT } from "../../shared/domain/nodes/default-ports.ts";
import type { Node, Service, Task } from "../../shared/domain/objects.ts";
import { joinHostPort } from "../../shared/util/host-port.ts";
import type { NodeId } from "../../shared/util/ids.ts";
import { isLoopback, parseIpAddress } from "../../shared/util/ip.ts";
import { theCluster } from "../store/the-cluster.ts";
import type { ReadTx } from "../store/types.ts";
import { readScrape, type Scrape } from "./scrape-labels.ts";

export function followsMetricsPort(node: Node): boolean {
  return node.description?.metricsAddr === DEFAULT_METRICS_ADDR;
}

function nodeLabels(node: Node): Record<string, string> {
  return {
    __meta_skep_node_id: node.id,
    __meta_skep_node_hostname: node.description?.hostname ?? "",
    __meta_skep_node_role: node.role,
    __meta_skep_node_state: node.status.state,
    __meta_skep_node_availability: node.spec.Availability ?? "active",
  };
}

/**
 * Uses the node's address as the managers see it; otherwise a node could point Prometheus anywhere.
 * Includes a listener on loopback only for `self`.
 */
function metricsTarget(tx: ReadTx, node: Node, self: NodeId | undefined): string {
  const { addr } = node.status;
  const { metricsAddr = "" } = node.description ?? {};
  const [, host = "", text = ""] = /^\[?(.*?)\]?:(\d+)$/.exec(metricsAddr) ?? [];
  const port = parsePort(Number(text));
  if (port === undefined || addr === "") return "";
  if (followsMetricsPort(node) && theCluster(tx)?.spec.MetricsPort?.Open)
    return joinHostPort(addr, METRICS_PORT);
  const address = parseIpAddress(host);
  if (host === "" || host === addr) return joinHostPort(addr, port);
  const here = node.id === self && address !== undefined && isLoopback(address);
  return here ? joinHostPort(host, port) : "";
}

function nodeTargets(tx: ReadTx, node: Node, self: NodeId | undefined): readonly TargetGroup[] {
  const target = metricsTarget(tx, node, self);
  if (target === "") return [];
  const node_name = node.description?.hostname ?? node.id;
  return [{ targets: [target], labels: { job: "skep", node: node_name, ...nodeLabels(node) } }];
}

/** Returns the task's port on its node, unless that is bound to one of the node's addresses. */
function hostPortOf({ spec }: Service, task: Task, port: number): number | undefined {
  const given = spec.EndpointSpec?.Ports?.find(
    ({ PublishMode, TargetPort }) => PublishMode === "host" && TargetPort === port,
  );
  if (boundAddresses(spec, given)?.some(isWildcard) === false) return undefined;
  return [...(task.status.ports ?? []), ...task.endpointPorts].find(
    ({ publishMode, protocol, targetPort, publishedPort }) =>
      publishMode === "host" && protocol === "tcp" && targetPort === port && publishedPort !== 0,
  )?.publishedPort;
}

/** The node's address for a host-mode port, or for a task without a network; otherwise the task's. */
function addressOf(tx: ReadTx, service: Service, task: Task, node: Node, scrape: Scrape): string {
  const hostPort = hostPortOf(service, task, scrape.port);
  if (hostPort !== undefined || task.networks.length === 0)
    return joinHostPort(node.status.addr, hostPort ?? scrape.port);
  // A Prometheus on the host reaches no internal network, and one in a task is rarely on ingress.
  const rank = ({ networkId }: Task["networks"][number]): number => {
    const spec = tx.get("network", networkId)?.spec;
    return spec?.Ingress ? 2 : Number(spec?.Internal === true);
  };
  const [address] = task.networks
    .filter(({ networkId }) => (scrape.networkId ?? networkId) === networkId)
    .toSorted((a, b) => rank(a) - rank(b))
    .flatMap(({ addresses }) => addresses);
  return address === undefined ? "" : joinHostPort(address.split("/")[0] ?? address, scrape.port);
}

function taskTargets(tx: ReadTx, service: Service): readonly TargetGroup[] {
  const scrape = readScrape(tx, service.spec);
  if (typeof scrape !== "object") return [];
  const name = service.spec.Name ?? service.id;
  return tx.by("task", "service", service.id).flatMap((task): TargetGroup[] => {
    if (task.status.state !== "running" || task.desiredState !== "running") return [];
    const node = tx.get("node", task.nodeId);
    if (node === undefined || node.status.state === "down") return [];
    const target = addressOf(tx, service, task, node, scrape);
    if (target === "") return [];
    const slot = task.slot === 0 ? task.nodeId : String(task.slot);
    return [
      {
        targets: [target],
        labels: {
          job: scrape.job,
          __metrics_path__: scrape.path,
          __scheme__: scrape.scheme,
          service: name,
          task: `${name}.${slot}`,
          node: node.description?.hostname ?? node.id,
          __meta_skep_service_id: service.id,
          __meta_skep_task_id: task.id,
          ...nodeLabels(node),
        },
      },
    ];
  });
}

/** @param self the answering manager's node, if known */
export function prometheusTargets(tx: ReadTx, self?: NodeId): readonly TargetGroup[] {
  const groups: TargetGroup[] = [];
  for (const node of tx.all("node")) groups.push(...nodeTargets(tx, node, self));
  for (const service of tx.all("service")) groups.push(...taskTargets(tx, service));
  return groups;
}

/**
 * Answers Prometheus' HTTP discovery (http_sd) with nodes' metrics, and with tasks of services that
 * have these labels:
 *
 *     prometheus.scrape=true   prometheus.port=9090   prometheus.path=/metrics
 *     prometheus.job=NAME      prometheus.scheme=http prometheus.network=NAME
 */

import type { TargetGroup } from "../../shared/contract/cluster.ts";
import { parsePort } from "../../shared/domain/network/values.ts";
import { DEFAULT_METRICS_ADDR, METRICS_PORT } from "../../shared/domain/nodes/default-ports.ts";
import type { Node, Service, Task } from "../../shared/domain/objects.ts";
import { joinHostPort } from "../../shared/util/host-port.ts";
import type { NodeId } from "../../shared/util/ids.ts";
import { isLoopback, parseIpAddress } from "../../shared/util/ip.ts";
import { theCluster } from "../store/the-cluster.ts";
import type { ReadTx } from "../store/types.ts";

const LABEL_PORT = /^[1-9]\d{0,4}$/;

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

/**
 * The node's address for a published port, or for a task without a network; otherwise the task's.
 */
function addressOf(tx: ReadTx, task: Task, node: Node, port: number, network: string): string {
  const bound = [...(task.status.ports ?? []), ...task.endpointPorts].find(
    ({ publishMode, targetPort, publishedPort }) =>
      publishMode === "host" && targetPort === port && publishedPort !== 0,
  );
  if (bound !== undefined) return joinHostPort(node.status.addr, bound.publishedPort);
  for (const attachment of task.networks) {
    const spec = tx.get("network", attachment.networkId)?.spec;
    const fits =
      network === ""
        ? spec?.Ingress !== true
        : spec?.Name === network || attachment.networkId === network;
    const [address] = attachment.addresses;
    if (fits && address !== undefined) return joinHostPort(address.split("/")[0] ?? address, port);
  }
  return task.networks.length === 0 && network === "" ? joinHostPort(node.status.addr, port) : "";
}

function taskTargets(tx: ReadTx, service: Service): readonly TargetGroup[] {
  const labels = service.spec.Labels ?? {};
  const portLabel = labels["prometheus.port"] ?? "";
  if (labels["prometheus.scrape"] !== "true" || !LABEL_PORT.test(portLabel)) return [];
  const name = service.spec.Name ?? service.id;
  return tx.by("task", "service", service.id).flatMap((task): TargetGroup[] => {
    if (task.status.state !== "running" || task.desiredState !== "running") return [];
    const node = tx.get("node", task.nodeId);
    if (node === undefined || node.status.state === "down") return [];
    const network = labels["prometheus.network"] ?? "";
    const target = addressOf(tx, task, node, Number(portLabel), network);
    if (target === "") return [];
    const slot = task.slot === 0 ? task.nodeId : String(task.slot);
    return [
      {
        targets: [target],
        labels: {
          job: labels["prometheus.job"] ?? name,
          __metrics_path__: labels["prometheus.path"] ?? "/metrics",
          __scheme__: labels["prometheus.scheme"] ?? "http",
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

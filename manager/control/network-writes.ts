/** Creates and removes networks, and allocates subnets in the same transaction. */

import { lostBarrierText } from "../../shared/domain/network/bridge-barriers.ts";
import { withDefaultEncryption } from "../../shared/domain/network/encrypted.ts";
import { isNodeLocal } from "../../shared/domain/network/node-local.ts";
import type { Cluster } from "../../shared/domain/objects.ts";
import type { NetworkSpec } from "../../shared/domain/spec.ts";
import { isWanted } from "../../shared/domain/task-state.ts";
import { holdsAddresses } from "../../shared/domain/tasks/task-networks.ts";
import { refuse } from "../../shared/util/document.ts";
import type { ErrorReason } from "../../shared/util/error-reason.ts";
import type { NetworkId } from "../../shared/util/ids.ts";
import { formatCidr } from "../../shared/util/ip.ts";
import { joinsIngress } from "../allocator/needs.ts";
import {
  type NetworkPlan,
  type NetworkPlanContext,
  planNetwork,
} from "../allocator/network-plan.ts";
import { dataSubnetsOf, meet, parseSubnets, type Subnet } from "../allocator/subnets.ts";
import { newMeta } from "../store/new-meta.ts";
import { EVERY_STOPPING } from "../store/schema.ts";
import { shown, shownTask } from "../store/shown.ts";
import { onlyCluster } from "../store/the-cluster.ts";
import type { ReadTx, WriteTx } from "../store/types.ts";
import { find } from "./find.ts";
import { networkWarnings } from "./network-rules.ts";

export const INGRESS_SPEC: NetworkSpec = {
  Name: "ingress",
  Driver: "overlay",
  Scope: "swarm",
  Ingress: true,
};

/**
 * @param hostNetworks this machine's networks (CIDR)
 * @returns warnings for the client
 */
export function createNetwork(
  tx: WriteTx,
  id: NetworkId,
  spec: NetworkSpec,
  hostNetworks: readonly string[],
): readonly string[] {
  const name = spec.Name ?? "";
  if (tx.by("network", "name", name).length > 0) {
    refuse("", `network with name ${shown(tx, "network", name)} already exists`, "ALREADY_EXISTS");
  }
  const networks = [...tx.all("network")];
  const ingress = networks.find((network) => network.spec.Ingress === true);
  if (spec.Ingress === true && ingress !== undefined) {
    refuse("", `ingress network (${ingress.spec.Name}) is already present`, "ALREADY_EXISTS");
  }
  if (isNodeLocal(id)) {
    tx.create("network", { id, meta: newMeta(), spec, pendingDelete: false });
    return [];
  }
  if ((spec.Driver || "overlay") === "overlay") refuseLostBarriers(spec);
  const cluster = onlyCluster(tx);
  const around = aroundNodes(tx);
  const plan = planNetwork(spec, {
    cluster,
    networks,
    lingering: lingering(tx),
    hostNetworks,
    ...around,
  });
  if (plan.kind !== "planned") refusePlan(tx, plan, spec, cluster);
  const { driverState, pools } = plan;
  const ipam = { pools };
  const network = { id, meta: newMeta(), spec: withDefaultEncryption(spec, cluster.spec) };
  tx.create("network", { ...network, driverState, ipam, pendingDelete: false });
  const used = [...hostNetworks, ...around.nodeNetworks];
  return [...networkWarnings(spec), ...overlapWarnings(spec, used)];
}

function refuseLostBarriers({ Options = {}, Internal }: NetworkSpec): void {
  for (const [name, value] of Object.entries(Options)) {
    const problem = lostBarrierText(name, value, Internal);
    if (problem !== undefined) refuse(`Options["${name}"]`, problem);
  }
}

/** @param used the machines' networks, routes and name servers (CIDR) */
function overlapWarnings({ IPAM }: NetworkSpec, used: readonly string[]): readonly string[] {
  const given = parseSubnets((IPAM?.Config ?? []).flatMap(({ Subnet }) => Subnet || []));
  return given.flatMap((subnet) => {
    const other = parseSubnets(used).find((range) => meet(range, subnet));
    if (other === undefined) return [];
    return (
      `the subnet ${formatCidr(subnet)} overlaps ${formatCidr(other)}, which is a network, a route ` +
      "or a name server of a node. That node can't use both. Leave the subnet out to get a free one"
    );
  });
}

function refusePlan(
  tx: ReadTx,
  plan: Exclude<NetworkPlan, { kind: "planned" }>,
  spec: NetworkSpec,
  cluster: Cluster,
): never {
  switch (plan.kind) {
    case "overlap": {
      const subnet = spec.IPAM?.Config?.[plan.config]?.Subnet;
      const other = `${plan.subnet} of network ${shown(tx, "network", plan.network)}`;
      const why = `Pool overlaps with other one on this address space: ${other}`;
      const field = `IPAM.Config[${plan.config}].Subnet`;
      return refuse(field, `${subnet}: invalid pool request: ${why}`);
    }
    case "no-subnet":
      return refuse(
        "",
        "could not find an available, non-overlapping IPv4 address pool among the defaults " +
          `(${cluster.defaultAddressPool.join(", ")}) to assign to the network`,
        "FAILED_PRECONDITION",
      );
    case "no-vni":
      return refuse("", "no network number is free", "FAILED_PRECONDITION");
  }
}

function aroundNodes(tx: ReadTx): Pick<NetworkPlanContext, "nodeAddresses" | "nodeNetworks"> {
  const nodeAddresses: Subnet[] = [];
  const reported = new Set<string>();
  tx.each("node", (node) => {
    nodeAddresses.push(...dataSubnetsOf(node));
    for (const subnet of node.description?.hostNetworks ?? []) reported.add(subnet);
  });
  return { nodeAddresses, nodeNetworks: [...reported] };
}

/** Addresses that tasks still have on removed networks. A wanted task prevents the removal. */
function lingering(tx: ReadTx): readonly string[] {
  return tx
    .by("task", "stopping", EVERY_STOPPING)
    .flatMap(({ networks }) => networks)
    .filter(({ networkId }) => tx.get("network", networkId) === undefined)
    .flatMap(({ addresses }) => addresses);
}

export function removeNetwork(tx: WriteTx, id: NetworkId): void {
  const network = find(tx, "network", id);
  const keep = (why: string, reason?: ErrorReason): never =>
    refuse("", why, "FAILED_PRECONDITION", reason);
  if (network.spec.Ingress === true) {
    const user = [...tx.all("service")].find(({ spec }) => joinsIngress(spec));
    if (user !== undefined) {
      const service = shown(tx, "service", user.id);
      keep(`ingress network cannot be removed because service ${service} depends on it`);
    }
  }
  const [user] = tx.by("service", "network", id);
  if (user !== undefined)
    keep(`network ${id} is in use by service ${shown(tx, "service", user.id)}`);
  tx.each("task", (task) => {
    if (!isWanted(task) || !holdsAddresses(task)) return;
    const needed = task.ownSpec?.Networks?.some(({ Target }) => Target === id) ?? false;
    if (needed || task.networks.some(({ networkId }) => networkId === id)) {
      const holder = shownTask(tx, task, task.id);
      keep(`network ${id} is in use by task ${holder}`, { kind: "held-by-task", task: holder });
    }
  });
  tx.remove("network", id);
}

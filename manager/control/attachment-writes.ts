/** Attaches containers that no service started to networks, with a task for each. */

import { refuseMissing } from "../../shared/domain/api/refusals.ts";
import type { Network, Task } from "../../shared/domain/objects.ts";
import { holdsAddresses, isNetworkAttachment } from "../../shared/domain/tasks/task-networks.ts";
import { refuse } from "../../shared/util/document.ts";
import type { NodeId, ServiceId, TaskId } from "../../shared/util/ids.ts";
import { contains, parseCidr, parseIp } from "../../shared/util/ip.ts";
import { isSame } from "../../shared/util/is-same.ts";
import { newMeta } from "../store/new-meta.ts";
import type { ReadTx, WriteTx } from "../store/types.ts";
import { find } from "./find.ts";
import { findNetwork } from "./service-references.ts";

/** A node may use a quarter of a network. */
const MOST_SHARES = 4;
export const MOST_CONTAINERS = 1_000;

export interface AttachRequest {
  readonly network: string;
  readonly containerId: string;
  readonly containerName: string;
  readonly addresses: readonly string[];
  readonly aliases: readonly string[];
  readonly nodeId: NodeId;
}

/** Returns the container's task, which may exist already. */
export function attachContainer(tx: WriteTx, id: TaskId, request: AttachRequest): TaskId {
  const { nodeId, containerId, containerName, addresses, aliases } = request;
  find(tx, "node", nodeId);
  const network = attachable(tx, request);
  const networkId = network.id;
  const there = tx
    .by("task", "node", nodeId)
    .filter((task) => task.ownSpec?.Networks?.[0]?.Target === networkId && holdsAddresses(task));
  const known = there.find(
    ({ ownSpec }) => ownSpec?.NetworkAttachmentSpec?.ContainerID === containerId,
  );
  if (known !== undefined) return known.id;
  checkShare(tx, network, nodeId, there.length);
  const task: Task = {
    id,
    meta: newMeta(),
    serviceId: "" as ServiceId,
    serviceName: containerName || containerId.slice(0, 12),
    slot: 0,
    nodeId,
    specVersion: 0,
    desiredState: "running",
    status: { state: "new", timestampMs: 0, message: "created" },
    networks: [],
    endpointPorts: [],
    assignedGeneric: [],
    ownSpec: {
      Runtime: "attachment",
      NetworkAttachmentSpec: { ContainerID: containerId },
      Networks: [{ Target: networkId, Aliases: aliases, Addresses: addresses }],
    },
  };
  tx.create("task", task);
  return id;
}

function checkShare(tx: ReadTx, network: Network, nodeId: NodeId, held: number): void {
  const sizes = (network.ipam?.pools ?? []).map(({ subnet }) => {
    const parsed = parseCidr(subnet);
    return parsed === undefined ? 0 : 2 ** (parsed.width - parsed.prefix);
  });
  const nodes = Math.min(tx.count("node"), MOST_SHARES);
  const share = Math.min(Math.floor(Math.max(0, ...sizes) / nodes), MOST_CONTAINERS);
  if (held < share) return;
  refuse(
    `network ${network.spec.Name}`,
    `node ${nodeId} has ${held} containers of its own there, expected at most ${share}: ` +
      "the other addresses are for other nodes",
    "RESOURCE_EXHAUSTED",
  );
}

function attachable(tx: ReadTx, { network: target, addresses }: AttachRequest): Network {
  const network = findNetwork(tx, target) ?? refuseMissing("network", target);
  if (network.spec.Attachable !== true) {
    refuse("", `network ${target} not manually attachable`, "PERMISSION_DENIED");
  }
  const subnets = (network.ipam?.pools ?? []).flatMap(({ subnet }) => parseCidr(subnet) ?? []);
  for (const text of addresses) {
    const address = parseIp(text);
    if (address === undefined || !subnets.some((subnet) => contains(subnet, address))) {
      refuse("addresses", `${text}: expected an address of network ${network.spec.Name}`);
    }
  }
  return network;
}

export function detachContainer(tx: WriteTx, id: TaskId, nodeId: NodeId): void {
  if (attachmentOf(tx, id, nodeId) !== undefined) tx.remove("task", id);
}

/** Replaces the names that lead to an attached container. */
export function nameContainer(
  tx: WriteTx,
  id: TaskId,
  nodeId: NodeId,
  aliases: readonly string[],
): void {
  const task = attachmentOf(tx, id, nodeId);
  if (task === undefined || task.networks.every((one) => isSame(one.aliases, aliases))) return;
  tx.update("task", { ...task, networks: task.networks.map((one) => ({ ...one, aliases })) });
}

function attachmentOf(tx: ReadTx, id: TaskId, nodeId: NodeId): Task | undefined {
  const task = tx.get("task", id);
  if (task !== undefined && (!isNetworkAttachment(task) || task.nodeId !== nodeId)) {
    refuse("", `task ${id} is not an attachment of node ${nodeId}`, "PERMISSION_DENIED");
  }
  return task;
}

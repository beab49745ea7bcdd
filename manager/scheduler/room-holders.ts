/** Says what a task lacks on its only node, and which services hold that. */

import { hostnameOf } from "../../shared/domain/nodes/hostname.ts";
import type { Node, Service, Task } from "../../shared/domain/objects.ts";
import { nodeMeets } from "../../shared/domain/specs/constraint.ts";
import { isKind, lacksRoom } from "../../shared/domain/task-reasons/reason.ts";
import { reasonOf } from "../../shared/domain/task-reasons/reason-of.ts";
import { isOnNode } from "../../shared/domain/task-state.ts";
import { type NodeId, type ServiceId, specRevisionId } from "../../shared/util/ids.ts";
import { formatBytesRoundedDown } from "../../shared/util/size.ts";
import { tally } from "../../shared/util/tally.ts";
import type { ReadTx } from "../store/types.ts";
import type { Room } from "./filters.ts";
import { hostPortsOf, roomOf } from "./requirements.ts";

const MAX_NAMES = 4;

interface Resource {
  readonly name: string;
  readonly total: number;
  readonly amountIn: (room: Room) => number;
  /** Absent for what only one task can have. */
  readonly format?: (amount: number) => string;
}

/**
 * Returns sentences like "On host-a, memory is held by web (1.8 GiB) and cache (100 MiB)."
 * Undefined if the task has several nodes to choose from, or if no task holds what it lacks.
 */
export function describeHolders(tx: ReadTx, service: Service, task: Task): string | undefined {
  const node = onlyNodeOf(tx, service, task);
  if (node === undefined) return undefined;
  const roomOfTask = ({ serviceId, specVersion, endpointPorts }: Task): Room => {
    const spec = tx.get("specRevision", specRevisionId(serviceId, specVersion))?.spec;
    return roomOf(spec?.TaskTemplate ?? {}, hostPortsOf(endpointPorts));
  };
  // A team reads the whole of its problem.
  const nameOf = ({ serviceId, serviceName }: Task): string =>
    service.owner === undefined ||
    tx.get("service", serviceId as ServiceId)?.owner === service.owner
      ? serviceName
      : "other stacks";
  const needed = roomOfTask(task);
  const holders = tx
    .by("task", "node", node.id)
    .filter((one) => isOnNode(one) && one.id !== task.replaces)
    .map((one) => ({ name: nameOf(one), room: roomOfTask(one) }));
  const sentences = resourcesOf(needed, node).flatMap(({ name, total, amountIn, format }) => {
    const amounts = new Map<string, number>();
    for (const holder of holders) tally(amounts, holder.name, amountIn(holder.room));
    const largest = [...amounts].filter(([, amount]) => amount > 0).sort((a, b) => b[1] - a[1]);
    const held = largest.reduce((sum, [, amount]) => sum + amount, 0);
    const need = amountIn(needed);
    if (need === 0 || need > total || held + need <= total) return [];
    const names = largest.map(([who, amount]) => (format ? `${who} (${format(amount)})` : who));
    const more = names.length > MAX_NAMES ? ` and ${names.length - MAX_NAMES} more` : "";
    return `On ${hostnameOf(node)}, ${name} is held by ${names.slice(0, MAX_NAMES).join(", ")}${more}.`;
  });
  return sentences.length > 0 ? sentences.join(" ") : undefined;
}

function onlyNodeOf(tx: ReadTx, { spec }: Service, task: Task): Node | undefined {
  const reason = reasonOf(task.status);
  if (isKind(reason, "home")) return tx.get("node", (reason.node ?? "") as NodeId);
  if (!lacksRoom(reason)) return undefined;
  if (task.nodeId !== "") return tx.get("node", task.nodeId);
  const constraints = spec.TaskTemplate?.Placement?.Constraints;
  const [node, second] = [...tx.all("node")].filter((one) => nodeMeets(constraints, one));
  return second === undefined ? node : undefined;
}

function resourcesOf(needed: Room, { description }: Node): readonly Resource[] {
  const { nanoCpus = 0, memoryBytes = 0, generic = [] } = description?.resources ?? {};
  const countOf = (all: Room["generic"], kind: string): number =>
    all.reduce((sum, one) => sum + (one.kind === kind ? (one.value ? 1 : one.count) : 0), 0);
  const kinds = [...new Set(needed.generic.map(({ kind }) => kind))];
  return [
    {
      name: "CPU",
      total: nanoCpus,
      amountIn: (room) => room.nanoCpus,
      format: (amount) => String(amount / 1e9),
    },
    {
      name: "memory",
      total: memoryBytes,
      amountIn: (room) => room.memoryBytes,
      format: formatBytesRoundedDown,
    },
    ...kinds.map((kind) => ({
      name: kind,
      total: countOf(generic, kind),
      amountIn: (room: Room) => countOf(room.generic, kind),
      format: String,
    })),
    ...needed.hostPorts.map((port) => ({
      name: `host port ${port}`,
      total: 1,
      amountIn: (room: Room) => Number(room.hostPorts.includes(port)),
    })),
  ];
}

/** Writes the allocator's decisions, except those whose objects have changed since. */

import type { NetworkAttachment, Task } from "../../shared/domain/objects.ts";
import { publishedPorts } from "../../shared/domain/specs/published-ports.ts";
import { allocatedAt } from "../../shared/domain/tasks/milestones.ts";
import { holdsAddresses } from "../../shared/domain/tasks/task-networks.ts";
import type { ServiceId } from "../../shared/util/ids.ts";
import type { WriteTx } from "../store/types.ts";
import type { AllocatorAction } from "./plan.ts";

type Of<T extends AllocatorAction["table"]> = Extract<AllocatorAction, { table: T }>;

export function executeAction(tx: WriteTx, action: AllocatorAction): boolean {
  switch (action.table) {
    case "service":
      return writeService(tx, action);
    case "node":
      return writeNode(tx, action);
    case "task":
      return writeTask(tx, action);
  }
}

function writeService(tx: WriteTx, { before, after }: Of<"service">): boolean {
  const current = tx.get("service", before.id);
  if (current?.meta.versionIndex !== before.meta.versionIndex) return false;
  // Another service may have taken the port in this very entry.
  const had = new Set(publishedPorts(before));
  const taken = publishedPorts(after).some(
    (key) => !had.has(key) && tx.by("service", "port", key).length > 0,
  );
  const gone = after.endpoint?.virtualIps.some(
    ({ networkId }) => tx.get("network", networkId) === undefined,
  );
  if (taken || gone === true) return false;
  const [was, is] = [before, after].map((one) => one.endpoint?.virtualIps.map(({ addr }) => addr));
  if (takesFixed(tx, was, is)) return false;
  tx.update("service", after);
  return true;
}

function writeNode(tx: WriteTx, { before, after }: Of<"node">): boolean {
  const current = tx.get("node", before.id);
  if (current === undefined || current.attachments !== before.attachments) return false;
  if (current.description?.networkHost !== before.description?.networkHost) return false;
  const { attachments } = after;
  if (attachments === undefined) return false;
  if (takesFixed(tx, addressesOf(before.attachments), addressesOf(attachments))) return false;
  tx.update("node", { ...current, attachments });
  return true;
}

function writeTask(tx: WriteTx, { before, after, endpoint }: Of<"task">): boolean {
  const current = tx.get("task", before.id);
  if (after === undefined) {
    if (current !== undefined) tx.remove("task", before.id);
    return true;
  }
  if (!stillWaits(current, before)) return false;
  if (after.networks.some(({ networkId }) => tx.get("network", networkId) === undefined)) {
    return false;
  }
  // Refused along with the service's action, since a task publishes its service's ports.
  const service = current.serviceId === "" ? undefined : tx.get("service", current.serviceId);
  if (service !== undefined && service.endpoint !== endpoint) return false;
  const { networks, endpointPorts, status } = after;
  if (takesFixed(tx, [], addressesOf(networks), current.serviceId)) return false;
  tx.update("task", {
    ...{ ...current, networks, endpointPorts, status },
    ...(status.state === "pending" && { milestonesMs: allocatedAt(current, status.timestampMs) }),
  });
  return true;
}

function addressesOf(attachments: readonly NetworkAttachment[] = []): readonly string[] {
  return attachments.flatMap(({ addresses }) => addresses);
}

/** True if a service has asked for one of the new addresses (CIDR) since the plan was made. */
function takesFixed(
  tx: WriteTx,
  before: readonly string[] = [],
  after: readonly string[] = [],
  owner?: ServiceId,
): boolean {
  return after.some((cidr) => {
    const askers = tx.by("service", "address", cidr.slice(0, cidr.indexOf("/")));
    return askers.length > 0 && !before.includes(cidr) && !askers.some(({ id }) => id === owner);
  });
}

function stillWaits(task: Task | undefined, decided: Task): task is Task {
  return (
    task !== undefined &&
    task.status.state === "new" &&
    task.nodeId === decided.nodeId &&
    holdsAddresses(task)
  );
}

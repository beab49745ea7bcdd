/** Writes the allocator's decisions, except those whose objects have changed since. */
import { allocatedAt } from "../../shared/domain/milestones.ts";
import type { Task } from "../../shared/domain/objects.ts";
import { publishedPorts } from "../../shared/domain/published-ports.ts";
import { holdsAddresses } from "../../shared/domain/task-networks.ts";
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
  const taken = publishedPorts(after).some((key) =>
    tx.by("service", "port", key).some(({ id }) => id !== after.id),
  );
  const gone = after.endpoint?.virtualIps.some(
    ({ networkId }) => tx.get("network", networkId) === undefined,
  );
  if (taken && !samePorts(before, after)) return false;
  if (gone === true) return false;
  tx.update("service", after);
  return true;
}

function samePorts(a: Of<"service">["before"], b: Of<"service">["after"]): boolean {
  return publishedPorts(a).join() === publishedPorts(b).join();
}

function writeNode(tx: WriteTx, { before, after }: Of<"node">): boolean {
  const current = tx.get("node", before.id);
  if (current === undefined || current.attachments !== before.attachments) return false;
  if (current.description?.networkHost !== before.description?.networkHost) return false;
  const { attachments } = after;
  if (attachments === undefined) return false;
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
  tx.update("task", {
    ...{ ...current, networks, endpointPorts, status },
    ...(status.state === "pending" && { milestonesMs: allocatedAt(current, status.timestampMs) }),
  });
  return true;
}

function stillWaits(task: Task | undefined, decided: Task): task is Task {
  return (
    task !== undefined &&
    task.status.state === "new" &&
    task.nodeId === decided.nodeId &&
    holdsAddresses(task)
  );
}

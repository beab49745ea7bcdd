/** Decides whether a task may have the addresses that its spec's label `skep.address` names. */

import { fixedAddressesOf } from "../../shared/domain/network/fixed-addresses.ts";
import { isUnreachable } from "../../shared/domain/nodes/node-absence.ts";
import type { Task } from "../../shared/domain/objects.ts";
import { type TaskError, taskError } from "../../shared/domain/task-reasons/words.ts";
import { isWanted } from "../../shared/domain/task-state.ts";
import { taskName } from "../../shared/domain/tasks/task-name.ts";
import type { NetworkId } from "../../shared/util/ids.ts";
import type { IpAddress } from "../../shared/util/ip.ts";
import type { AllocatorView } from "./allocator-view.ts";

export function fixedOn(view: AllocatorView, task: Task, id: NetworkId): readonly IpAddress[] {
  return fixedAddressesOf(view.specOf(task) ?? {})
    .filter(({ network }) => network === view.nameOf(id))
    .map(({ address }) => address);
}

/** Says why the task must wait for one of its fixed addresses, if it must. */
export function whyHeld(view: AllocatorView, task: Task): TaskError | undefined {
  const ofService = fixedAddressesOf(view.services.get(task.serviceId)?.spec ?? {});
  for (const { network, address } of fixedAddressesOf(view.specOf(task) ?? {})) {
    const inUse = { kind: "address-in-use", address, networkName: network } as const;
    // A task of an earlier spec may ask for an address that has gone to another service since.
    const isOwn = ofService.some((one) => one.address === address);
    if (!isOwn && view.addresses.isReserved(address)) return taskError(inUse);
    for (const holder of view.holdersOf(address)) {
      if (holder === "other") return taskError(inUse);
      if (!mayShare(view, task, holder))
        return taskError({ ...inUse, task: holder.id, taskName: taskName(holder) });
    }
  }
  return undefined;
}

/**
 * Two tasks may hold one address if they never both answer at it. The dispatcher tells the nodes of
 * only one of them (../dispatcher/shared-addresses.ts).
 */
function mayShare(view: AllocatorView, task: Task, holder: Task): boolean {
  const isOfService = holder.serviceId === task.serviceId;
  // Nobody can stop a task on a node that is down, and its replacement must not wait for that node.
  const isAway = holder.nodeId !== "" && isUnreachable(view.networkHosts.nodes.get(holder.nodeId));
  if (isAway) return isOfService || !isWanted(holder);
  // The orchestrator holds the task until its slot's other tasks stop. It pulls its image meanwhile.
  return isOfService && holder.slot === task.slot && task.desiredState === "ready";
}

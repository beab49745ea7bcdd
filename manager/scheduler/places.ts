/** Says which room a replica keeps on its node between two tasks. `kept-room.ts` sets that room aside. */

import type { Service, Task } from "../../shared/domain/objects.ts";
import { DEFAULTS, type ServiceSpec } from "../../shared/domain/spec.ts";
import { isStopped } from "../../shared/domain/specs/stopped.ts";
import { isOnNode, isTerminal, isWanted } from "../../shared/domain/task-state.ts";
import { needsOf } from "../volumes/claim.ts";
import { isAt } from "../volumes/home.ts";
import { lacksRoom, type Room } from "./filters.ts";
import { isStoppedForRestore } from "./restore-stops.ts";
import type { SchedulerNode } from "./scheduler-node.ts";
import type { SchedulerView } from "./scheduler-view.ts";
import { bondsOf } from "./volume-choice.ts";

/** The room of a task that has ended, which its slot may need again. */
export interface Place {
  readonly service: Service;
  readonly ended: Task;
  readonly node: SchedulerNode;
  /** The slot's tasks that must fit for the place to be of use. Empty if the node has its data. */
  readonly next: readonly Task[];
}

/** False if the spec's tasks never keep other tasks from a node, or run only once. */
export function keepsRoom(spec: ServiceSpec): boolean {
  const { NanoCPUs, MemoryBytes, GenericResources } =
    spec.TaskTemplate?.Resources?.Reservations ?? {};
  const hasHostPort = spec.EndpointSpec?.Ports?.some(({ PublishMode }) => PublishMode === "host");
  const takesRoom = Boolean(NanoCPUs || MemoryBytes || GenericResources?.length || hasHostPort);
  return takesRoom && (spec.Mode?.ReplicatedJob ?? spec.Mode?.GlobalJob) === undefined;
}

export function hasLeftRoom({ nodeId, status, desiredState }: Task): boolean {
  return nodeId !== "" && isTerminal(status.state) && desiredState !== "remove";
}

export function byLatestEnd(a: Task, b: Task): number {
  return b.status.timestampMs - a.status.timestampMs || (a.id < b.id ? -1 : 1);
}

/**
 * |   | the slot                                    | keeps                                          |
 * |---|---------------------------------------------|------------------------------------------------|
 * | A | is stopped by a user, or gets no more tasks | nothing                                        |
 * | B | waits for its data, and is being updated    | what its earlier tasks had, for a rollback     |
 * | C | has a task on a node                        | nothing more                                   |
 * | D | waits for its data                          | what its last task had, if the data are there  |
 * | E | is any other                                | what its last task had, if the next one fits   |
 *
 * @param tasks all tasks of one slot
 */
export function placesOf(view: SchedulerView, service: Service, tasks: readonly Task[]): Place[] {
  const isUpdating = service.updateStatus?.state.endsWith("completed") === false;
  const hasGivenUp = isStopped(service) && !isStoppedForRestore(view.dutyViews, service);
  if (hasGivenUp || (!isUpdating && tasks.some(isOnNode))) return [];
  const ended = tasks.filter(hasLeftRoom).sort(byLatestEnd);
  const [last] = ended;
  if (last === undefined) return [];
  const next = nextTasks(service, last, tasks);
  const [task] = next;
  const requirements = task && view.requirementsOf(task);
  if (task === undefined || requirements === undefined) return [];
  const { homes, waits } = bondsOf({
    view,
    task,
    requirements,
    needs: needsOf(view.volumes, task),
  });
  const placeOf = (one: Task, mustFit: readonly Task[]): Place[] => {
    const node = view.node(one.nodeId);
    return node === undefined ? [] : [{ service, ended: one, node, next: mustFit }];
  };
  if (!waits || homes.length === 0) return tasks.some(isOnNode) ? [] : placeOf(last, next);
  return (isUpdating ? ended : [last])
    .filter(({ nodeId }) => homes.every((home) => isAt(home, nodeId, view.volumes.nodeOf)))
    .flatMap((one) => placeOf(one, []));
}

/**
 * A task that has ended is wanted until the orchestrator has replaced it. A global service has no
 * task at all on a drained node, so a stand-in speaks for the one that it will get.
 */
function nextTasks(service: Service, last: Task, tasks: readonly Task[]): readonly Task[] {
  const wanted = tasks.filter(isWanted);
  if (wanted.length > 0) return wanted;
  const { Condition = DEFAULTS.restart.Condition, MaxAttempts = 0 } =
    service.spec.TaskTemplate?.RestartPolicy ?? {};
  const goesOn =
    last.runsAgain ||
    (last.status.state === "shutdown" ? Condition !== "none" : Condition === "any" && !MaxAttempts);
  return goesOn ? [{ ...last, specVersion: service.specVersion, endpointPorts: [] }] : [];
}

/**
 * False if the room would be kept in vain, or two replicas would each wait for the other's. What a
 * reboot takes from a node for a while, such as its readiness or its networks, does not count.
 */
export function isOfUse(view: SchedulerView, { node, next }: Place): boolean {
  const fits = (task: Task): boolean => {
    const requirements = view.requirementsOf(task);
    if (requirements === undefined) return false;
    const { class: demands, maxReplicas } = requirements;
    return (
      !lacksRoom(demands.room, node) &&
      !demands.checks.some(({ name, refuses }) => name === "constraints" && refuses(node)) &&
      (maxReplicas === 0 || view.tasksOn(task.serviceId, node.slot) < maxReplicas)
    );
  };
  return next.length === 0 || next.some(fits);
}

/** Returns the part of `room` that exceeds `other`. */
export function roomBeyond(room: Room, other: Room): Room {
  const generic = room.generic.flatMap((need) => {
    const same = other.generic.find(
      ({ kind, value }) => kind === need.kind && value === need.value,
    );
    const count = need.count - (same?.count ?? 0);
    return count > 0 ? { ...need, count } : [];
  });
  return {
    nanoCpus: Math.max(0, room.nanoCpus - other.nanoCpus),
    memoryBytes: Math.max(0, room.memoryBytes - other.memoryBytes),
    generic,
    hostPorts: room.hostPorts.filter((port) => !other.hostPorts.includes(port)),
  };
}

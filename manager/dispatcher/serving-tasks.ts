/**
 * Decides which running tasks get new connections. Tasks on a silent node leave names and
 * balancing, unless they are their service's last ones: a node that only the managers can't reach
 * still serves, and otherwise nothing is lost by trying. The same holds for a node without an
 * address, whose own containers still reach its tasks. Tasks on a failing disk leave too, unless
 * no healthy node has one. A task that fails its traffic check gets none. Nor does an old task that
 * an update keeps in reserve, as long as its successor is healthy.
 */

import { failsCheck } from "../../shared/domain/labels/check-labels.ts";
import { lacksAddress } from "../../shared/domain/nodes/data-address.ts";
import { absenceOf } from "../../shared/domain/nodes/node-absence.ts";
import { hasFailingEngineDisk } from "../../shared/domain/nodes/node-sickness.ts";
import type { Node, Service, Task } from "../../shared/domain/objects.ts";
import { mayKeepReserve } from "../../shared/domain/specs/reserve.ts";
import type { ServiceId, TaskId } from "../../shared/util/ids.ts";
import { SetMap } from "../../shared/util/set-map.ts";
import { isLeaving } from "./network-wire.ts";

const NONE: readonly never[] = [];

/** A service's connections go to the first of these tiers in which it has a task. */
const TIERS = ["healthy", "failing-disk", "silent"] as const;
type Tier = (typeof TIERS)[number];

export class ServingTasks {
  readonly #tiers: Readonly<Record<Tier, SetMap<ServiceId, TaskId>>> = {
    healthy: new SetMap(),
    "failing-disk": new SetMap(),
    silent: new SetMap(),
  };

  /** The tasks that have a tier, by slot. Kept only for services that may keep a reserve. */
  readonly #slots = new Map<string, Map<TaskId, Task>>();

  /**
   * @param task undefined once it has left its node
   * @param keepsReserve the task's service may keep an old task beside its successor
   * @returns the other tasks that get connections now, or no longer
   */
  put(
    known: Task,
    task: Task | undefined,
    node: Node | undefined,
    keepsReserve = false,
  ): readonly TaskId[] {
    const { id, serviceId } = known;
    const before = this.#bestOf(serviceId);
    const own = task && tierOf(task, node);
    for (const tier of TIERS) {
      if (tier === own) this.#tiers[tier].add(serviceId, id);
      else this.#tiers[tier].remove(serviceId, id);
    }
    const after = this.#bestOf(serviceId);
    const ofSlot = this.#putInSlot(known, keepsReserve && own !== undefined);
    if (before === after && ofSlot.length === 0) return NONE;
    const tiers = before === after ? [] : [before, after];
    const others = [...ofSlot, ...tiers.flatMap((tier) => [...this.#tiers[tier].get(serviceId)])];
    return others.filter((other) => other !== id);
  }

  /** RUNNING includes healthy. */
  isReady(task: Task): boolean {
    const { id, serviceId } = task;
    return this.#tiers[this.#bestOf(serviceId)].has(serviceId, id) && !this.#isReserve(task);
  }

  /** Those that have a tier. */
  tasksOf(serviceId: ServiceId): readonly TaskId[] {
    return TIERS.flatMap((tier) => [...this.#tiers[tier].get(serviceId)]);
  }

  /** Returns the slot's tasks. */
  #putInSlot(task: Task, belongs: boolean): readonly TaskId[] {
    if (!belongs && this.#slots.size === 0) return NONE;
    const key = slotOf(task);
    const tasks = this.#slots.get(key) ?? new Map<TaskId, Task>();
    if (belongs) tasks.set(task.id, task);
    else tasks.delete(task.id);
    if (tasks.size === 0) this.#slots.delete(key);
    else this.#slots.set(key, tasks);
    return [...tasks.keys()];
  }

  #isReserve(task: Task): boolean {
    const tasks = this.#slots.size === 0 ? undefined : this.#slots.get(slotOf(task));
    const isSuccessor = ({ id, serviceId, specVersion }: Task): boolean =>
      specVersion > task.specVersion && this.#tiers.healthy.has(serviceId, id);
    return tasks?.has(task.id) === true && tasks.values().some(isSuccessor);
  }

  #bestOf(serviceId: ServiceId): Tier {
    return TIERS.find((tier) => this.#tiers[tier].has(serviceId)) ?? "healthy";
  }
}

/** False while errors put the new version in doubt, because the reserve then serves beside it. */
export function restsReserve({ spec, updateStatus }: Service): boolean {
  const verdict = updateStatus?.requests?.verdict;
  return verdict !== "suspected" && verdict !== "worse" && mayKeepReserve(spec);
}

function slotOf({ serviceId, slot, nodeId }: Task): string {
  return `${serviceId} ${slot || nodeId}`;
}

/** Returns undefined for a task that gets no connections in any case. */
function tierOf(task: Task, node: Node | undefined): Tier | undefined {
  if (task.status.state !== "running" || isLeaving(task) || failsCheck(task)) return undefined;
  const absence = absenceOf(node);
  if (absence === "gone" || absence === "stopping") return undefined;
  // A container without a service is the last of its name.
  if (task.serviceId === "") return "healthy";
  if (absence === "silent" || lacksAddress(node)) return "silent";
  return hasFailingEngineDisk(node) ? "failing-disk" : "healthy";
}

/** True if only its traffic check keeps the task from being ready. */
export function isStandby(task: Task, node: Node | undefined): boolean {
  return failsCheck(task) && !isLeaving(task) && !absenceOf(node) && !lacksAddress(node);
}

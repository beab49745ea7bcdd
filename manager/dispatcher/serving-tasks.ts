/**
 * Decides which running tasks get new connections. Tasks on a silent node leave names and
 * balancing, unless they are their service's last ones: a node that only the managers can't reach
 * still serves, and otherwise nothing is lost by trying. The same holds for a node without an
 * address, whose own containers still reach its tasks. Tasks on a failing disk leave too, unless
 * no healthy node has one. A task that fails its traffic check gets none.
 */
import { failsCheck } from "../../shared/domain/labels/check-labels.ts";
import { lacksAddress } from "../../shared/domain/nodes/data-address.ts";
import { absenceOf } from "../../shared/domain/nodes/node-absence.ts";
import { hasFailingEngineDisk } from "../../shared/domain/nodes/node-sickness.ts";
import type { Node, Task } from "../../shared/domain/objects.ts";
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

  /**
   * @param task undefined once it has left its node
   * @returns the other tasks that get connections now, or no longer
   */
  put({ id, serviceId }: Task, task: Task | undefined, node: Node | undefined): readonly TaskId[] {
    const before = this.#bestOf(serviceId);
    const own = task && tierOf(task, node);
    for (const tier of TIERS) {
      if (tier === own) this.#tiers[tier].add(serviceId, id);
      else this.#tiers[tier].remove(serviceId, id);
    }
    const after = this.#bestOf(serviceId);
    if (before === after) return NONE;
    return [before, after]
      .flatMap((tier) => [...this.#tiers[tier].get(serviceId)])
      .filter((other) => other !== id);
  }

  /** RUNNING includes healthy. */
  isReady({ id, serviceId }: Task): boolean {
    return this.#tiers[this.#bestOf(serviceId)].has(serviceId, id);
  }

  #bestOf(serviceId: ServiceId): Tier {
    return TIERS.find((tier) => this.#tiers[tier].has(serviceId)) ?? "healthy";
  }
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

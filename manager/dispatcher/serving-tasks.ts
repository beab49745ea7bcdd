/**
 * Decides which running tasks get new connections. Tasks on a silent node leave names and
 * balancing, unless they are their service's last ones: a node that only the managers can't reach
 * still serves, and otherwise nothing is lost by trying. The same holds for a node without an
 * address, whose own containers still reach its tasks. A task that fails its traffic check
 * gets none.
 */
import { failsCheck } from "../../shared/domain/labels/check-labels.ts";
import { lacksAddress } from "../../shared/domain/nodes/data-address.ts";
import { absenceOf } from "../../shared/domain/nodes/node-absence.ts";
import type { Node, Task } from "../../shared/domain/objects.ts";
import type { ServiceId, TaskId } from "../../shared/util/ids.ts";
import { SetMap } from "../../shared/util/set-map.ts";
import { isLeaving } from "./network-wire.ts";

const NONE: readonly never[] = [];

export class ServingTasks {
  /** The tasks that serve on nodes that are up and have an address. */
  readonly #heard = new SetMap<ServiceId, TaskId>();
  readonly #silent = new SetMap<ServiceId, TaskId>();

  /**
   * @param task undefined once it has left its node
   * @returns the other tasks that get connections now, or no longer
   */
  put({ id, serviceId }: Task, task: Task | undefined, node: Node | undefined): readonly TaskId[] {
    const had = this.#hasHeard(serviceId);
    const serves = task?.status.state === "running" && !isLeaving(task) && !failsCheck(task);
    const absence = serves
      ? (absenceOf(node) ?? (lacksAddress(node) ? "silent" : undefined))
      : "gone";
    if (absence === undefined) this.#heard.add(serviceId, id);
    else this.#heard.remove(serviceId, id);
    if (absence === "silent") this.#silent.add(serviceId, id);
    else this.#silent.remove(serviceId, id);
    if (had === this.#hasHeard(serviceId)) return NONE;
    return [...this.#silent.get(serviceId)].filter((other) => other !== id);
  }

  /** RUNNING includes healthy. */
  isReady({ id, serviceId }: Task): boolean {
    if (this.#heard.has(serviceId, id)) return true;
    return this.#silent.has(serviceId, id) && !this.#hasHeard(serviceId);
  }

  /** A container without a service is the last of its name. */
  #hasHeard(serviceId: ServiceId): boolean {
    return serviceId !== "" && this.#heard.has(serviceId);
  }
}

/** True if only its traffic check keeps the task from being ready. */
export function isStandby(task: Task, node: Node | undefined): boolean {
  return failsCheck(task) && !isLeaving(task) && !absenceOf(node) && !lacksAddress(node);
}

/**
 * Lets a task run until the services that depend on it have ended: those that are stopped or
 * removed too, or those on the same node in a drain. Services in a circle stop together.
 */

import { dependenciesOf } from "../../shared/domain/labels/after-labels.ts";
import { mustStop } from "../../shared/domain/nodes/node-absence.ts";
import { rebootOf } from "../../shared/domain/nodes/node-reboot.ts";
import type { Service, Task } from "../../shared/domain/objects.ts";
import { DEFAULTS, type ServiceSpec } from "../../shared/domain/spec.ts";
import { isStopped } from "../../shared/domain/specs/stopped.ts";
import { isWanted } from "../../shared/domain/task-state.ts";
import { cached } from "../../shared/util/cached.ts";
import type { Instant } from "../../shared/util/clock.ts";
import { nameKey } from "../store/schema.ts";
import type { Plan } from "./context.ts";
import type { ServiceView } from "./service-view.ts";

const SPARE_MS = 60_000;
const MAX_WAIT_MS = 600_000;
/** No change of the waiting service tells that another one has ended. */
const LOOK_AGAIN_MS = 250;

interface Specified {
  readonly spec: ServiceSpec;
}

export interface Dependent extends Specified {
  readonly view: ServiceView;
}

/** Finds the services that depend on a service, also through others. */
export class Dependents<Item extends Specified> {
  readonly #direct = new Map<string, Item[]>();
  readonly #all = new Map<string, Set<Item>>();

  constructor(items: Iterable<Item>) {
    for (const item of items) {
      for (const { service } of dependenciesOf(item.spec))
        cached(this.#direct, nameKey(service), (): Item[] => []).push(item);
    }
  }

  /** Leaves out the services of a circle with this one. */
  of({ spec }: Specified): readonly Item[] {
    const all = [...this.#reach(spec)];
    const self = all.find((one) => nameKey(one.spec.Name) === nameKey(spec.Name));
    return self === undefined ? all : all.filter((one) => !this.#reach(one.spec).has(self));
  }

  #reach({ Name }: ServiceSpec): ReadonlySet<Item> {
    return cached(this.#all, nameKey(Name), () => {
      // The loop also visits what it adds to the set.
      const all = new Set(this.#direct.get(nameKey(Name)));
      for (const { spec } of all)
        for (const next of this.#direct.get(nameKey(spec.Name)) ?? []) all.add(next);
      return all;
    });
  }
}

/** How long a task waits for these dependents, which may have to stop one after another. */
export function maxWaitMs(dependents: readonly Specified[]): number {
  const graceMs = ({ spec }: Specified): number =>
    (spec.TaskTemplate?.ContainerSpec?.StopGracePeriod ?? DEFAULTS.container.StopGracePeriod) / 1e6;
  const totalMs = dependents.reduce((sum, one) => sum + graceMs(one), SPARE_MS);
  return Math.min(totalMs, MAX_WAIT_MS);
}

/** Returns those of a stopped service's tasks that run on for now. */
export function heldInStop(plan: Plan, service: Service, tasks: readonly Task[]): readonly Task[] {
  const goesFirst = (_task: Task, { service: other }: ServiceView): boolean =>
    other === undefined || isStopped(other);
  return held(plan, service, tasks, service.stoppedMs ?? 0, goesFirst);
}

/** True if the task runs on for now, although its node drains. A reboot has its own order. */
export function isHeldInDrain(plan: Plan, service: Service, task: Task): boolean {
  const node = plan.context.nodes.get(task.nodeId);
  if (node?.spec.Availability !== "drain" || rebootOf(node.spec) !== undefined) return false;
  const goesFirst = ({ nodeId }: Task): boolean => nodeId === node.id;
  return held(plan, service, [task], node.meta.updatedMs, goesFirst).length > 0;
}

function held(
  plan: Plan,
  service: Service,
  tasks: readonly Task[],
  since: Instant,
  goesFirst: (task: Task, view: ServiceView) => boolean,
): readonly Task[] {
  const { nodes, now, dependentsOf } = plan.context;
  const serving = tasks.filter(
    (task) => isWanted(task) && task.status.state === "running" && mustStop(task, nodes),
  );
  if (serving.length === 0) return [];
  const dependents = dependentsOf?.(service) ?? [];
  if (now >= plan.waitingSince(since) + maxWaitMs(dependents)) return [];
  const isAwaited = ({ view }: Dependent): boolean =>
    [...view.slots.values()].some((slot) =>
      slot.tasks.some((task) => goesFirst(task, view) && mustStop(task, nodes)),
    );
  if (!dependents.some(isAwaited)) return [];
  for (const task of serving) plan.wake(now + LOOK_AGAIN_MS, plan.view.slotKey(task));
  return serving;
}

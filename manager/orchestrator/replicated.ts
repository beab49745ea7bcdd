/** Plans replicated services: as many occupied slots as replicas. */

import type { Service, Task } from "../../shared/domain/objects.ts";
import type { ServiceSpec } from "../../shared/domain/spec.ts";
import { spreadValue } from "../../shared/domain/specs/constraint.ts";
import { wantedReplicas } from "../../shared/domain/specs/replica-range.ts";
import { writesData } from "../../shared/domain/specs/writes-data.ts";
import { isWanted } from "../../shared/domain/task-state.ts";
import { hasLastingMounts } from "../../shared/domain/volumes/image-volumes.ts";
import { localDataOf } from "../../shared/domain/volumes/plain-folders.ts";
import { spreadsOf } from "../scheduler/requirements.ts";
import type { DutyView } from "../topics/duty-views.ts";
import { keeperSlotOf } from "../volumes/mounts/splits.ts";
import { waitsFor } from "../volumes/policy.ts";
import { serviceForTask } from "./canary-plan.ts";
import type { Plan, PlanContext } from "./context.ts";
import { removals } from "./orchestrator-actions.ts";
import { retreatOf } from "./retreat.ts";
import type { Slot } from "./service-view.ts";
import { rankOf, takeTurn } from "./turns.ts";

/**
 * Fewer than a write's usual changes, since it also places them. More would lengthen the leader's
 * pauses, and fewer would slow a large service.
 */
export const NEW_TASKS_A_WRITE = 150;
/** Per plan; the next one does the rest. Many, because each plan sorts all slots. */
const MAX_REMOVALS = 4_000;

/** How busy a task of an autoscaled service has been, compared with the service's other tasks. */
export const RECENT_LOADS: DutyView<(task: Task) => number | undefined> = { name: "recent-loads" };
/** What is unknown is never taken for idle. */
const UNKNOWN_LOAD = Number.MAX_VALUE;

export function planScale(plan: Plan, service: Service): void {
  const replicas = wantedReplicas(service);
  const { occupied } = plan.view;
  if (occupied < replicas) scaleUp(plan, service, Math.min(replicas - occupied, NEW_TASKS_A_WRITE));
  if (occupied > replicas) scaleDown(plan, service, replicas);
}

function scaleUp(plan: Plan, service: Service, missing: number): void {
  const { view } = plan;
  let slot = view.lowestFree;
  let isPrefix = true;
  const seen = retreatOf(plan, service) ?? serviceForTask(plan, service);
  for (let made = 0; made < missing; slot++) {
    if (view.slots.get(String(slot))?.occupied) {
      if (isPrefix) view.lowestFree = slot + 1;
      continue;
    }
    isPrefix = false;
    plan.fill(seen, String(slot), "running");
    made += 1;
  }
}

interface Candidate {
  readonly slot: Slot;
  readonly running: boolean;
  readonly nodeId: string;
  readonly load: number;
  copy: number;
}

/**
 * Takes from the nodes with most tasks first; there, tasks that don't run, then the least busy
 * ones of an autoscaled service, then the highest slots. With a traffic check, the tasks that
 * serve go last on all nodes.
 */
function scaleDown(plan: Plan, service: Service, replicas: number): void {
  const occupied = [...plan.view.slots.values()].filter((slot) => slot.occupied);
  const loadOf = areInterchangeable(service.spec) ? plan.context.recentLoadOf : undefined;
  const candidates = occupied.map((slot) => candidateOf(plan, slot, loadOf));
  candidates.sort(
    (a, b) =>
      Number(b.running) - Number(a.running) ||
      b.load - a.load ||
      Number(a.slot.key) - Number(b.slot.key),
  );
  countCopies(candidates, (nodeId) => nodeId);
  // The highest slots were placed last, so their end keeps the zones even. That of others may not.
  const isByLoad = candidates.some(({ load }) => load !== UNKNOWN_LOAD);
  const spreads = isByLoad ? spreadsOf(service.spec.TaskTemplate ?? {}) : [];
  for (let depth = spreads.length; depth > 0; depth--) {
    candidates.sort((a, b) => a.copy - b.copy);
    countCopies(candidates, (nodeId) => {
      const node = plan.context.nodes.get(nodeId);
      return JSON.stringify(spreads.slice(0, depth).map((one) => node && spreadValue(one, node)));
    });
  }
  const key = String(slotWithData(plan, service, occupied));
  const keeper = candidates.find(({ slot }) => slot.key === key);
  if (keeper) keeper.copy = -1;
  candidates.sort((a, b) => a.copy - b.copy);
  const { serve } = plan.view;
  if (serve !== undefined) {
    const rank = (one: Candidate): number => (one === keeper ? 4 : rankOf(plan, one.slot.key));
    candidates.sort((a, b) => rank(b) - rank(a));
  }
  for (const { slot } of candidates.slice(replicas).slice(serve === "one" ? -1 : -MAX_REMOVALS)) {
    if (takeTurn(plan, slot.tasks)) plan.act(...removals(slot.tasks));
  }
}

/** Numbers the candidates of each node or zone, in their order. */
function countCopies(candidates: readonly Candidate[], groupOf: (nodeId: string) => string): void {
  const copies = new Map<string, number>();
  for (const candidate of candidates) {
    // Tasks without a node, or whose node is down, go first.
    if (candidate.nodeId === "") continue;
    const group = groupOf(candidate.nodeId);
    candidate.copy = copies.get(group) ?? 0;
    copies.set(group, candidate.copy + 1);
  }
}

/** False if a replica has data, or knows its slot: such programs expect the slots 1 to N. */
function areInterchangeable(spec: ServiceSpec): boolean {
  const knowsSlot = /\.Task\.(Slot|Name)/.test(JSON.stringify(spec.TaskTemplate ?? {}));
  return !knowsSlot && !writesData(spec) && !hasLastingMounts(spec);
}

/** Only the first slot has the data of the image's VOLUME. */
function slotWithData(
  { context: { homes, nodes, waitsForVolumes } }: Plan,
  { id, spec }: Service,
  slots: readonly Slot[],
): number | undefined {
  if (hasLastingMounts(spec)) return 1;
  const [home] = localDataOf(spec, id, 1)
    .filter((volume) => !volume.perSlot && waitsFor(spec, volume, waitsForVolumes))
    .flatMap(({ name }) => homes?.get(name) ?? []);
  const tasks = home ? slots.flatMap((slot) => slot.tasks) : [];
  return home && keeperSlotOf(home, tasks, (nodeId) => nodes.get(nodeId));
}

function candidateOf(plan: Plan, slot: Slot, loadOf: PlanContext["recentLoadOf"]): Candidate {
  const tasks = plan.view.updatable(slot).filter((task) => !plan.isOutOfTouch(task));
  const running = tasks.some((task) => isWanted(task) && task.status.state === "running");
  const nodeId = tasks.find((task) => task.nodeId !== "")?.nodeId ?? "";
  const loads = tasks.flatMap((task) => loadOf?.(task) ?? []);
  const load = loads.length > 0 ? Math.max(...loads) : UNKNOWN_LOAD;
  return { slot, running, nodeId, load, copy: Number.MAX_SAFE_INTEGER };
}

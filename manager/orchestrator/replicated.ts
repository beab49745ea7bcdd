/** Plans replicated services: as many occupied slots as replicas. */

import type { Service } from "../../shared/domain/objects.ts";
import { wantedReplicas } from "../../shared/domain/specs/replica-range.ts";
import { isWanted } from "../../shared/domain/task-state.ts";
import { hasLastingMounts } from "../../shared/domain/volumes/image-volumes.ts";
import { localDataOf } from "../../shared/domain/volumes/plain-folders.ts";
import { keeperSlotOf } from "../volumes/mounts/splits.ts";
import { waitsFor } from "../volumes/policy.ts";
import { serviceForTask } from "./canary-plan.ts";
import type { Plan } from "./context.ts";
import { removals } from "./orchestrator-actions.ts";
import type { Slot } from "./service-view.ts";
import { rankOf, takeTurn } from "./turns.ts";

/**
 * Fewer than a write's usual changes, since it also places them. More would lengthen the leader's
 * pauses, and fewer would slow a large service.
 */
export const NEW_TASKS_A_WRITE = 150;
/** Per plan; the next one does the rest. Many, because each plan sorts all slots. */
const MAX_REMOVALS = 4_000;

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
  const seen = serviceForTask(plan, service);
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
  copy: number;
}

/**
 * Takes from the nodes with most tasks first; there, tasks that don't run, then the highest slots.
 * With a traffic check, the tasks that serve go last on all nodes.
 */
function scaleDown(plan: Plan, service: Service, replicas: number): void {
  const occupied = [...plan.view.slots.values()].filter((slot) => slot.occupied);
  const candidates = occupied.map((slot) => candidateOf(plan, slot));
  candidates.sort(
    (a, b) => Number(b.running) - Number(a.running) || Number(a.slot.key) - Number(b.slot.key),
  );
  const copies = new Map<string, number>();
  for (const candidate of candidates) {
    // Tasks without a node, or whose node is down, go first.
    if (candidate.nodeId === "") continue;
    candidate.copy = copies.get(candidate.nodeId) ?? 0;
    copies.set(candidate.nodeId, candidate.copy + 1);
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

function candidateOf(plan: Plan, slot: Slot): Candidate {
  const tasks = plan.view.updatable(slot).filter((task) => !plan.isOutOfTouch(task));
  const running = tasks.some((task) => isWanted(task) && task.status.state === "running");
  const nodeId = tasks.find((task) => task.nodeId !== "")?.nodeId ?? "";
  return { slot, running, nodeId, copy: Number.MAX_SAFE_INTEGER };
}

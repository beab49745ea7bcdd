/** Plans global services: one task on each eligible node. */

import { absenceOf } from "../../shared/domain/nodes/node-absence.ts";
import { rebootOf } from "../../shared/domain/nodes/node-reboot.ts";
import type { Node, Service, Task } from "../../shared/domain/objects.ts";
import type { ServiceSpec } from "../../shared/domain/spec.ts";
import { nodeMeets } from "../../shared/domain/specs/constraint.ts";
import { isHeld, servedSpec } from "../../shared/domain/specs/served-spec.ts";
import { compareTaskStates, isOnNode, isWanted } from "../../shared/domain/task-state.ts";
import { isHeldBack } from "./canary.ts";
import { serviceForTask } from "./canary-plan.ts";
import type { Plan } from "./context.ts";
import { compareSpecs } from "./dirty.ts";
import { lastWorking } from "./fallback.ts";
import { hasUpdateEnded } from "./history.ts";
import { desire, removals } from "./orchestrator-actions.ts";
import { allTasks, isIncoming, noNodeFor, planOutgoing } from "./outgoing.ts";
import type { Slot, Touched } from "./service-view.ts";
import { planSlot, planStart } from "./slot-plan.ts";
import { holderFor } from "./slot-successor.ts";
import { isHeldInDrain } from "./stop-order.ts";
import { takeTurn } from "./turns.ts";
import { planUpdate } from "./update.ts";
import { putService, withStatus } from "./update-status.ts";

export type Participation =
  | "full"
  /** Paused or down: it keeps its tasks, but gets no new ones, updates or restarts. */
  | "paused"
  | "none";

export function participation(node: Node | undefined, service: Service): Participation {
  const constraints = servedSpec(service).TaskTemplate?.Placement?.Constraints;
  if (node === undefined || !nodeMeets(constraints, node)) return "none";
  return rebootOf(node.spec)?.keeps.includes(service.id) ? "paused" : availabilityOf(node);
}

function availabilityOf(node: Node | undefined): Participation {
  const absence = absenceOf(node);
  if (node === undefined || absence === "gone" || node.spec.Availability === "drain") return "none";
  return node.spec.Availability === "pause" || absence !== undefined ? "paused" : "full";
}

function excludesAll(nodes: Iterable<Node>, spec: ServiceSpec): boolean {
  return ![...nodes].some((node) => nodeMeets(spec.TaskTemplate?.Placement?.Constraints, node));
}

/** A mistyped constraint looks like the wish to stop the service. */
export function noNodeWarnings(
  nodes: Iterable<Node>,
  spec: ServiceSpec,
  stored: ServiceSpec | undefined,
): readonly string[] {
  if (spec.Mode?.Global === undefined || stored === undefined) return [];
  if (compareSpecs(stored, spec) !== "placement" || !excludesAll(nodes, spec)) return [];
  return [`no node meets the constraints of ${spec.Name}, so the service stops on all nodes`];
}

export function planGlobal(plan: Plan, service: Service, touched: Touched): void {
  const { view, context } = plan;
  const { nodes } = context;
  const takesPart = (key: string): boolean => participation(nodes.get(key), service) === "full";
  const isUpdating = !hasUpdateEnded(service) && !isHeld(service);
  const spared = isUpdating ? [...view.slots.values()].filter((one) => isSpared(plan, one)) : [];
  const isActive = ({ key }: Slot): boolean => availabilityOf(nodes.get(key)) === "full";
  for (const slot of spared.filter(isActive)) planSlot(plan, service, slot, "running");
  const moves = isUpdating && planNewNodes(plan, service, spared, takesPart);
  const keys = new Set([
    ...(touched.whole || view.awaitsTasks ? nodes.keys() : []),
    ...touched.keys,
  ]);
  view.awaitsTasks = moves || spared.length > 0;
  for (const { key } of spared) keys.delete(key);
  for (const key of keys) if (!moves || !takesPart(key)) planNode(plan, service, key);
  if (!moves) planUpdate(plan, service, touched.keys, takesPart);
}

/**
 * A constraint that excludes a node asks for the end of the node's task, but not while the new spec
 * has started nowhere. An update that only excludes every node has no successor to wait for: as in
 * Swarm, that is how a global service is stopped.
 */
function isSpared(plan: Plan, { key }: Slot): boolean {
  const { view, context } = plan;
  const { service } = view;
  const node = context.nodes.get(key);
  if (service === undefined || participation(node, service) !== "none") return false;
  const old = lastWorking(plan, key);
  const spec = old && view.specOf(old.specVersion);
  if (spec === undefined || participation(node, { ...service, spec }) === "none") return false;
  // A task that an earlier update has not reached must not make the present one look like a stop.
  const isAsked =
    [spec, service.previousSpec ?? spec].every(
      (before) => compareSpecs(before, service.spec) === "placement",
    ) && excludesAll(context.nodes.values(), service.spec);
  return !isAsked && plan.isUntried;
}

/**
 * Where the service keeps none of its nodes, no rolling update tries the new spec.
 * @returns true while tasks on the new nodes are to take over from the spared ones
 */
function planNewNodes(
  plan: Plan,
  service: Service,
  spared: readonly Slot[],
  takesPart: (key: string) => boolean,
): boolean {
  const { view, context } = plan;
  if (spared.length === 0 && !allTasks(plan).some((task) => isIncoming(plan, task))) return false;
  const keys = [...context.nodes.keys()].filter(takesPart).sort();
  const staying = keys.flatMap((key) => view.slots.get(key)?.tasks.filter(isWanted) ?? []);
  if (staying.some((task) => !isIncoming(plan, task))) return false;
  if (keys.length > 0 && isHeldBack(service)) return false;
  if (service.updateStatus === undefined) {
    putService(plan, service, withStatus(service, "updating", "update in progress", context.now));
    return true;
  }
  return planOutgoing(plan, service, {
    tasks: spared.flatMap(({ tasks }) => tasks.filter(isWanted)),
    end: "shutdown",
    freeKeys: () => keys,
    noPlace: noNodeFor(service),
  });
}

function awaitsNode(task: Task): boolean {
  return isWanted(task) && compareTaskStates(task.status.state, "assigned") < 0;
}

/**
 * A paused node keeps what it has, and holds up no update. A task that waits there is withdrawn
 * while the one before it runs on, and starts if that one is ending.
 */
function planPaused(plan: Plan, service: Service, slot: Slot): void {
  const isSpare = (task: Task): boolean =>
    awaitsNode(task) || holderFor(task, slot.tasks) !== undefined;
  plan.act(...removals(slot.tasks.filter(isSpare)));
  for (const task of slot.tasks) {
    const isHeldThere = task.desiredState === "ready" && isOnNode(task) && !isSpare(task);
    if (isHeldThere) planStart(plan, service, slot, task, "running");
  }
}

function planNode(plan: Plan, service: Service, nodeId: string): void {
  const node = plan.context.nodes.get(nodeId);
  const slot = plan.view.slots.get(nodeId);
  const part = participation(node, service);
  if (slot?.tasks.some((task) => isHeldInDrain(plan, service, task))) return;
  if (part === "none" && takeTurn(plan, slot?.tasks ?? [])) {
    for (const task of slot?.tasks ?? []) {
      if (isWanted(task)) plan.act(desire(task, node === undefined ? "remove" : "shutdown"));
    }
  }
  if (part === "paused" && node?.spec.Availability === "pause" && slot !== undefined)
    planPaused(plan, service, slot);
  if (part !== "full") return;
  if (slot !== undefined) planSlot(plan, service, slot, "running");
  if (!slot?.occupied) plan.fill(serviceForTask(plan, service), nodeId, "running");
}

/** Chooses among the nodes that pass a task's filters by their measured room. */

import { FAILOVER_LABEL } from "../../shared/domain/labels/failover-label.ts";
import { labelOf } from "../../shared/domain/labels/label-values.ts";
import type { Task } from "../../shared/domain/objects.ts";
import { isPerNode } from "../../shared/domain/specs/service-mode.ts";
import { asksToStartFirst } from "../../shared/domain/specs/update-order.ts";
import { needsOf } from "../volumes/claim.ts";
import type { GroupLoad, NodeSource } from "./candidates.ts";
import { rejectionOf } from "./filters.ts";
import type { Charge } from "./memory-charges.ts";
import type { Requirements } from "./requirements.ts";
import type { SchedulerNode } from "./scheduler-node.ts";
import type { SchedulerView } from "./scheduler-view.ts";
import { branchKey, branchOf } from "./spread-tree.ts";
import type { Size } from "./task-size.ts";
import { bondsOf, type NodeTest } from "./volume-choice.ts";

export interface Choosing {
  readonly view: SchedulerView;
  readonly requirements: Requirements;
  readonly load: GroupLoad;
  /** Ranks the nodes that pass the filters and the test as if memory had no say. */
  readonly candidates: (test?: NodeTest) => NodeSource;
  /** Is true of the nodes that `candidates` may offer, if they pass the filters. */
  readonly accepts: NodeTest;
  /** True if the task, left without a node, gets the place of an older one (in-place.ts). */
  readonly mayTakePlace: (task: Task) => boolean;
}

/**
 * Serves the tasks of one group. The first row that has a node decides:
 *
 * |   | the task                                | gets                                          |
 * |---|-----------------------------------------|-----------------------------------------------|
 * | A | is any                                  | the usual node with room, if limits fit there |
 * | B | is any                                  | the roomiest of those that spread it as well  |
 * | C | is not measured                         | the usual node                                |
 * | D | is an only replica, or an update's      | the roomiest node                             |
 * | E | starts again after its slot's last task | that task's node                              |
 * | F | is any other                            | no node                                       |
 *
 * If D would overfill that node, the kernel could kill any task there. So an update's old task stops
 * first, unless the spec itself asks for start-first and no other replica stays.
 *
 * INVARIANT: between two calls, the view changes only by placing the task on the returned node.
 */
export class MemoryChoice {
  readonly #choosing: Choosing;
  #size: Size | undefined;
  /** Row A for the tasks without credits. */
  #shared: NodeSource | undefined;
  /** Room only shrinks, so rows A and B stay empty for such tasks. */
  #isFull = false;

  constructor(choosing: Choosing) {
    this.#choosing = choosing;
  }

  nodeFor(task: Task): SchedulerNode | undefined {
    const { memory } = this.#choosing.view;
    this.#size ??= memory.sizeOf(task);
    const credits = memory.creditsOf(task);
    const node = this.#withRoom(this.#size, credits) ?? this.#anyway(task, this.#size, credits);
    // The placement frees the credits.
    if (credits.length > 0) this.#isFull = false;
    return node;
  }

  #withRoom(size: Size, credits: readonly Charge[]): SchedulerNode | undefined {
    const { view, candidates } = this.#choosing;
    const { memory } = view;
    const isPlain = credits.length === 0;
    if (isPlain && this.#isFull) return undefined;
    const hasRoom: NodeTest = (node) => memory.roomOn(node, credits) >= size.startBytes;
    const source = (isPlain && this.#shared) || candidates(hasRoom);
    const usual = source.next();
    this.#shared = undefined;
    this.#isFull = usual === undefined;
    if (usual === undefined) return undefined;
    const isCertain = size.guessBytes === 0 && !memory.hasGuesses(usual);
    if (isCertain || memory.spareOn(usual, credits) >= size.bytes + size.guessBytes) {
      if (isPlain) this.#shared = source;
      return usual;
    }
    // Limits are often far above the use. They must not undo the service's spread.
    const standing = this.#standingOf(usual);
    const isPeer: NodeTest = (one) => hasRoom(one) && this.#standingOf(one) === standing;
    return this.#most((one) => memory.spareOn(one, credits), isPeer);
  }

  #anyway(task: Task, size: Size, credits: readonly Charge[]): SchedulerNode | undefined {
    const { view, candidates, load, mayTakePlace } = this.#choosing;
    const { memory } = view;
    if (!size.isMeasured) return candidates().next();
    if (mustStart(view, task)) {
      const roomOn = (node: SchedulerNode): number => memory.roomOn(node, credits);
      const isSound: NodeTest = ({ slot }) => load.faulty?.has(slot) !== true;
      const node = this.#most(roomOn, isSound) ?? this.#most(roomOn, () => true);
      const overfills = node !== undefined && memory.overfills(node, size.startBytes, credits);
      return overfills && mayStopFirst(view, task) && mayTakePlace(task) ? undefined : node;
    }
    const ownId = memory.ownNodeOf(task);
    const own = ownId && view.node(ownId);
    return own && this.#takes(own) ? own : undefined;
  }

  /** Equal for nodes that only the count of all tasks ranks differently. */
  #standingOf(node: SchedulerNode): string {
    const { requirements, load } = this.#choosing;
    const { spreads } = requirements;
    const branch = spreads.length === 0 ? "" : branchKey(branchOf(spreads, node));
    return `${load.faulty?.get(node.slot) ?? 0} ${load.tasks.get(node.slot) ?? 0} ${branch}`;
  }

  #takes(node: SchedulerNode): boolean {
    const { requirements, load, accepts } = this.#choosing;
    const ours = load.tasks.get(node.slot);
    return accepts(node) && !rejectionOf(requirements.class, node, ours, load.maxReplicas);
  }

  #most(amountOf: (node: SchedulerNode) => number, test: NodeTest): SchedulerNode | undefined {
    return nodeWithMost(this.#choosing.view, amountOf, (node) => test(node) && this.#takes(node));
  }
}

/** True for a service's only replica, and for an update's task that relieves a running one. */
export function mustStart(view: SchedulerView, task: Task): boolean {
  const { memory } = view;
  const isOfUpdate = task.replaces !== undefined || view.startsFirst(task.serviceId);
  return !memory.isExtra(task) || (isOfUpdate && memory.hasElder(task));
}

function mayStopFirst(view: SchedulerView, task: Task): boolean {
  const spec = view.service(task.serviceId)?.spec ?? {};
  return !asksToStartFirst(spec) || view.memory.hasSteadyPeer(task);
}

/** Returns the roomiest node for the task or its replacement. Undefined if none is to be expected. */
export function promisedNodeOf(view: SchedulerView, task: Task): SchedulerNode | undefined {
  const spec = view.service(task.serviceId)?.spec;
  const requirements = view.requirementsOf(task);
  if (spec === undefined || requirements === undefined) return undefined;
  if (isPerNode(spec) || view.waitsFor(task.serviceId) !== undefined) return undefined;
  const isStranded = task.nodeId !== "" && view.node(task.nodeId)?.ready !== true;
  const isFinal =
    labelOf(spec, FAILOVER_LABEL) === "never" ||
    spec.TaskTemplate?.RestartPolicy?.Condition === "none";
  if (isStranded && isFinal) return undefined;
  const needs = needsOf(view.volumes, task);
  const { homes, waits } = bondsOf({ view, task, requirements, needs });
  const isAllowed: NodeTest = (node) =>
    (!waits || homes.every(({ nodeId }) => nodeId === node.node.id)) &&
    !rejectionOf(requirements.class, node);
  return nodeWithMost(view, (node) => view.memory.roomOn(node), isAllowed);
}

/** Of nodes with equal amounts, the one with the fewest tasks wins. */
function nodeWithMost(
  view: SchedulerView,
  amountOf: (node: SchedulerNode) => number,
  test: NodeTest,
): SchedulerNode | undefined {
  let best: SchedulerNode | undefined;
  let most = Number.NEGATIVE_INFINITY;
  for (const node of view.rankedNodes) {
    const amount = amountOf(node);
    if (best && (amount < most || (amount === most && node.activeTasks >= best.activeTasks)))
      continue;
    if (test(node)) [best, most] = [node, amount];
  }
  return best;
}

/**
 * Asks the scheduler where running replicas would go today, and returns the moves that even out the
 * cluster. It fills the view with its answers, so give it one of its own.
 *
 * A level of the scheduler's ranking is a count that it keeps even: the service's tasks in each
 * branch of its spread preferences, then on each node, then all tasks of each node. A move is worth
 * it if it lowers the sum of squares of the first level that it changes, or if it relieves a node
 * whose memory is overfull and leaves the service as evenly spread.
 *
 * INVARIANT: no sequence of moves comes back to where it began. Only a relief lets one of these
 * sums rise, and each takes a task from a node that gets none.
 */

import type { Node, Service, Task } from "../../shared/domain/objects.ts";
import type { Instant } from "../../shared/util/clock.ts";
import { type NodeId, specRevisionId, type TaskId } from "../../shared/util/ids.ts";
import { tally } from "../../shared/util/tally.ts";
import { rejectionOf } from "./filters.ts";
import { Placer } from "./placer.ts";
import type { SchedulerNode } from "./scheduler-node.ts";
import type { SchedulerView } from "./scheduler-view.ts";
import { branchKey, branchOf } from "./spread-tree.ts";

/** A task that frees less than this share of a node's excess is not worth its restart. */
const MIN_RELIEF = 0.1;

export interface Movable {
  readonly service: Service;
  /** They run, and may be replaced. */
  readonly tasks: readonly Task[];
}

export interface Move {
  readonly service: Service;
  readonly task: Task;
  readonly to: Node;
}

/** Returns at most `limit` moves. No task moves twice, and no node gives and takes of one service. */
export function planMoves(
  view: SchedulerView,
  movable: readonly Movable[],
  limit: number,
  now: Instant,
): readonly Move[] {
  const placer = new Placer(view);
  const steps: Move[] = [];
  const running = new Set(movable.flatMap(({ tasks }) => tasks));
  /** The memory that each node has back once its tasks have moved. */
  const freed = new Map<SchedulerNode, number>();
  const services = movable.map(({ service, tasks }) => ({ service, tasks: new Set(tasks) }));
  // A move changes the number of tasks on two nodes, and so what other services would gain.
  for (let before = -1; before < steps.length;) {
    before = steps.length;
    for (const { service, tasks } of services) {
      const spread =
        steps.length < limit ? spreadOf(view, { service, tasks: [...tasks] }, now) : undefined;
      while (spread !== undefined && steps.length < limit) {
        const best = bestMove(spread) ?? reliefOf(view, spread, freed);
        const task = best?.from.tasks.pop();
        if (best === undefined || task === undefined) break;
        for (const count of best.from.counts) count.tasks--;
        for (const count of best.to.counts) count.tasks++;
        const step = { service, task, to: best.to.node.node };
        // A move is start-first: a running task keeps its room on its node, but no longer counts.
        if (running.has(task)) {
          view.putTask({ ...task, desiredState: "shutdown" }, now);
          tally(freed, best.from.node, view.memory.sizeOf(task).bytes);
        } else view.removeTask(task.id);
        tasks.delete(task);
        tasks.add(placeSuccessor(view, placer, step, now));
        steps.push(step);
      }
    }
  }
  return withoutDetours(steps, running);
}

/** Returns the task that exists only in the view. */
function placeSuccessor(view: SchedulerView, placer: Placer, move: Move, now: Instant): Task {
  const { service, task, to } = move;
  const next: Task = {
    ...task,
    id: `${task.id}+` as TaskId,
    nodeId: to.id,
    specVersion: service.specVersion,
    status: { state: "pending", timestampMs: now, message: "" },
    assignedGeneric: [],
  };
  view.putTask(next, now);
  placer.confirm(next, now);
  return next;
}

/** Returns the fewest moves of running tasks that end where the steps end. */
function withoutDetours(steps: readonly Move[], running: ReadonlySet<Task>): readonly Move[] {
  const gains = new Map<string, number>();
  const keyOf = ({ id }: Service, node: NodeId): string => `${id} ${node}`;
  const add = (key: string, count: number): void => void gains.set(key, gainAt(key) + count);
  const gainAt = (key: string): number => gains.get(key) ?? 0;
  for (const { service, task, to } of steps) {
    add(keyOf(service, task.nodeId), -1);
    add(keyOf(service, to.id), 1);
  }
  const takers = new Map<Service, Node[]>(steps.map(({ service }) => [service, []]));
  for (const { service, to } of steps) {
    if (gainAt(keyOf(service, to.id)) <= 0) continue;
    add(keyOf(service, to.id), -1);
    takers.get(service)?.push(to);
  }
  return steps.flatMap(({ service, task }): Move[] => {
    const giver = keyOf(service, task.nodeId);
    const to = running.has(task) && gainAt(giver) < 0 ? takers.get(service)?.shift() : undefined;
    if (to === undefined) return [];
    add(giver, 1);
    return [{ service, task, to }];
  });
}

/** The service's tasks in a branch, which its nodes share, or on a node. */
interface Count {
  tasks: number;
}

interface Place {
  readonly node: SchedulerNode;
  /** Outermost branch first, the node's own last. */
  readonly counts: readonly Count[];
  /** The node's tasks that may move. */
  readonly tasks: Task[];
}

interface Spread {
  readonly places: readonly Place[];
  readonly takes: (place: Place) => boolean;
}

function spreadOf(
  view: SchedulerView,
  { service, tasks }: Movable,
  now: Instant,
): Spread | undefined {
  const [first] = tasks;
  const next = first && { ...first, specVersion: service.specVersion };
  const requirements = next && view.requirementsOf(next);
  if (next === undefined || requirements === undefined) return undefined;
  const { startBytes } = view.memory.sizeOf(next);
  const { class: demands, maxReplicas, spreads } = requirements;
  const byNode = Map.groupBy(tasks, ({ nodeId }) => nodeId);
  const branches = new Map<string, Count>();
  const places = view.nodes.flatMap((node): Place[] => {
    if (node === undefined) return [];
    const ours = view.tasksOn(service.id, node.slot);
    const values = branchOf(spreads, node);
    const counts = values.map((_value, level) => {
      const key = branchKey(values.slice(0, level + 1));
      const count = branches.getOrInsertComputed(key, () => ({ tasks: 0 }));
      count.tasks += ours;
      return count;
    });
    return [{ node, counts: [...counts, { tasks: ours }], tasks: byNode.get(node.node.id) ?? [] }];
  });
  const faulty = view.failures.faulty(specRevisionId(service.id, service.specVersion), now);
  const takes = ({ node, counts }: Place): boolean =>
    !node.isSick &&
    !faulty?.has(node.slot) &&
    view.memory.roomOn(node) >= startBytes &&
    rejectionOf(demands, node, counts.at(-1)?.tasks, maxReplicas) === undefined;
  return { places, takes };
}

interface Step {
  readonly from: Place;
  readonly to: Place;
}

function reliefOf(
  { memory }: SchedulerView,
  { places, takes }: Spread,
  freed: ReadonlyMap<SchedulerNode, number>,
): Step | undefined {
  const isOverfull = ({ node, tasks: [task] }: Place): boolean =>
    task !== undefined &&
    node.ready &&
    memory.roomOn(node) + (freed.get(node) ?? 0) < 0 &&
    memory.sizeOf(task).bytes >= -memory.roomOn(node) * MIN_RELIEF;
  for (const from of places.filter(isOverfull)) {
    const keepsSpread = (to: Place): boolean => compare(gainOf(from, to).slice(0, -1), []) >= 0;
    const [to] = places
      .filter((one) => keepsSpread(one) && takes(one))
      .sort((a, b) => memory.roomOn(b.node) - memory.roomOn(a.node));
    if (to !== undefined) return { from, to };
  }
  return undefined;
}

function bestMove({ places, takes }: Spread): Step | undefined {
  const givers = extremes(
    places,
    1,
    ({ node, tasks }) => node.ready && !node.isSick && tasks.length > 0,
  );
  const takers = [...extremes(places, -1, takes)];
  let best: Step | undefined;
  let most: readonly number[] = [];
  for (const from of givers) {
    for (const to of takers) {
      const gain = gainOf(from, to);
      if (compare(gain, most) <= 0) continue;
      best = { from, to };
      most = gain;
    }
  }
  return best;
}

/** The fullest (1) or emptiest (-1) node of each branch: no other one there gains more. */
function extremes(
  places: readonly Place[],
  sign: 1 | -1,
  accepts: (place: Place) => boolean,
): Iterable<Place> {
  const found = new Map<Count | undefined, Place>();
  for (const place of places) {
    const branch = place.counts.at(-2);
    const known = found.get(branch);
    // The filters last, because they are slow.
    if (known !== undefined && sign * compareOnNode(place, known) <= 0) continue;
    if (accepts(place)) found.set(branch, place);
  }
  return found.values();
}

function compareOnNode(a: Place, b: Place): number {
  const ours = (a.counts.at(-1)?.tasks ?? 0) - (b.counts.at(-1)?.tasks ?? 0);
  return ours === 0 ? a.node.activeTasks - b.node.activeTasks : ours;
}

/** By level, half of what the sum of squares loses. */
function gainOf(from: Place, to: Place): readonly number[] {
  const own = from.counts.map((count, level) => {
    const other = to.counts[level];
    return count === other ? 0 : count.tasks - (other?.tasks ?? 0) - 1;
  });
  return [...own, from.node.activeTasks - to.node.activeTasks - 1];
}

/** The first difference decides; missing numbers are 0. */
function compare(a: readonly number[], b: readonly number[]): number {
  for (const [level, value] of a.entries()) {
    const difference = value - (b[level] ?? 0);
    if (difference !== 0) return difference;
  }
  return 0;
}

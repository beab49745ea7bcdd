/**
 * Places waiting tasks. The view includes each decision at once; the loop commits them.
 *
 * INVARIANT: within the view, no placement exceeds a node's free resources, reuses a host port, or
 * breaks a service's limit per node, but for a held task beside the one whose place it takes.
 * The commit checks that the view was current.
 */

import { copyTask } from "../../shared/domain/gen/objects.ts";
import type { GenericResource, Node, Task } from "../../shared/domain/objects.ts";
import { type TaskError, taskError, withError } from "../../shared/domain/task-reasons/words.ts";
import { cached } from "../../shared/util/cached.ts";
import type { Instant } from "../../shared/util/clock.ts";
import { type Claim, claimsOf, needsOf } from "../volumes/claim.ts";
import { holdReason } from "../volumes/moving.ts";
import { Candidates, type GroupLoad, type NodeSource } from "./candidates.ts";
import { rejectionOf } from "./filters.ts";
import { choose } from "./generic-resources.ts";
import { Vacancies, type Vacancy } from "./in-place.ts";
import { MemoryChoice, mustStart } from "./memory-choice.ts";
import { Pool } from "./pool.ts";
import type { PendingGroup, TaskRecord } from "./records.ts";
import { missingOn, noNodeError } from "./refusals.ts";
import type { RequirementClass, Requirements } from "./requirements.ts";
import type { SchedulerNode } from "./scheduler-node.ts";
import type { SchedulerView } from "./scheduler-view.ts";
import { SpreadIndex, spreadCandidates } from "./spread-tree.ts";
import { chooseByVolumes, type NodeTest, writerReason } from "./volume-choice.ts";

const ASSIGNED = "scheduler assigned task to node";
const IN_PLACE = "scheduler assigned task to the node of the task that stops for it";
const NOTHING: readonly GenericResource[] = [];
const CONFIRMED = "scheduler confirmed task can run on preassigned node";

export interface TaskPlacement {
  readonly kind: "placement";
  /** The versions that the decision is based on. */
  readonly before: Task;
  readonly node: Node;
  readonly after: Task;
  /** For a task whose volumes have homes, or get them with this placement. */
  readonly claims?: readonly Claim[];
}

export interface Explanation {
  readonly kind: "explanation";
  readonly before: Task;
  readonly after: Task;
}

export type Decision = TaskPlacement | Explanation;

export interface GroupResult {
  readonly placements: readonly TaskPlacement[];
  /** No node has room for the rest. */
  readonly exhausted: boolean;
  /** When to try the rest again, although nothing changes. */
  readonly retryAt?: Instant;
}

/** Some or all of a group's tasks. */
interface Batch {
  readonly group: PendingGroup;
  readonly requirements: Requirements;
  readonly records: Iterable<TaskRecord>;
  readonly limit: number;
  readonly now: Instant;
  /** False leaves sick nodes to the tasks whose data are there. */
  readonly orSick: boolean;
}

interface NodeChoice {
  /** Place the task on the node before the next call. */
  nodeFor(task: Task): SchedulerNode | undefined;
}

function wellAnd(test: NodeTest | undefined): NodeTest {
  return (node) => !node.isSick && (test?.(node) ?? true);
}

function assigned(
  task: Task,
  node: SchedulerNode,
  generic: readonly GenericResource[],
  message: string,
  now: Instant,
): Task {
  const after = copyTask(task);
  after.nodeId = node.node.id;
  after.status = { state: "assigned", timestampMs: now, message };
  after.assignedGeneric = generic;
  return after;
}

/** Undefined if the task already has this text, to save a log entry. */
export function explanation(task: Task, error: TaskError, now: Instant): Explanation | undefined {
  if ((task.status.err ?? "") === error.err) return undefined;
  const status = { ...withError(task.status, error), timestampMs: now };
  return { kind: "explanation", before: task, after: { ...task, status } };
}

function hasOtherError({ reason }: TaskRecord, err: string | undefined): boolean {
  return reason?.err !== err;
}

export class Placer {
  readonly #view: SchedulerView;
  readonly #pools = new Map<string, Pool>();
  /** Services created together are often alike. */
  #last: { readonly key: string; readonly pool: Pool } | undefined;
  readonly #spreads = new Map<string, { topology: number; index: SpreadIndex }>();
  /** Cached for a pass, because each looks at every node. */
  readonly #explanations = new Map<string, TaskError>();
  #vacancies: Vacancies | undefined;
  #volumesRevision = 0;

  constructor(view: SchedulerView) {
    this.#view = view;
  }

  beginPass(): void {
    this.#explanations.clear();
    this.#vacancies = undefined;
    this.#view.journal.trim(1024 + 2 * this.#view.nodeCount);
    this.#view.refresh();
    const { volumes } = this.#view;
    volumes.touched.clear();
    if (volumes.revision !== this.#volumesRevision) this.#view.retryAll();
    this.#volumesRevision = volumes.revision;
  }

  /** Sick nodes get only the tasks that no other node can take. */
  place(group: PendingGroup, limit: number, now: Instant): GroupResult {
    const well = this.#place(group, limit, now, false);
    if (!well.exhausted || this.#view.sickNodes.size === 0) return well;
    const rest = this.#place(group, limit - well.placements.length, now, true);
    return { ...rest, placements: [...well.placements, ...rest.placements] };
  }

  #place(group: PendingGroup, limit: number, now: Instant, orSick: boolean): GroupResult {
    const result = this.placeInFreeRoom(group, limit, now, orSick);
    if (!result.exhausted || !this.#view.startsFirst(group.service.id)) return result;
    const placements = [...result.placements];
    for (const { task } of [...group.tasks.values()]) {
      if (placements.length === limit) return { placements, exhausted: false };
      const placement = this.#view.kept.without(task, () => this.#placeInPlace(task, now, orSick));
      if (placement !== undefined) placements.push(placement);
    }
    return { ...result, placements, exhausted: group.tasks.size > 0 };
  }

  #vacancyFor(task: Task, orSick: boolean): Vacancy | undefined {
    const view = this.#view;
    const requirements = view.requirementsOf(task);
    if (requirements === undefined || !view.startsFirst(task.serviceId)) return undefined;
    if (view.waitsFor(task.serviceId) !== undefined || task.replaces !== undefined)
      return undefined;
    this.#vacancies ??= new Vacancies(view);
    const vacancy = this.#vacancies.find(task, requirements);
    return vacancy?.node.isSick && !orSick ? undefined : vacancy;
  }

  #placeInPlace(task: Task, now: Instant, orSick: boolean): TaskPlacement | undefined {
    const requirements = this.#view.requirementsOf(task);
    const vacancy = this.#vacancyFor(task, orSick);
    if (requirements === undefined || vacancy === undefined) return undefined;
    const { node, old } = vacancy;
    const generic = choose(node.freeGeneric, requirements.class.room.generic);
    // The desired state may go back here, because no node has seen the task.
    const after: Task = {
      ...assigned(task, node, generic, IN_PLACE, now),
      desiredState: "ready",
      startAfterMs: task.startAfterMs ?? now,
      replaces: old.id,
    };
    return this.#take(task, after, node, now);
  }

  #take(task: Task, after: Task, { node }: SchedulerNode, now: Instant): TaskPlacement {
    const { volumes } = this.#view;
    const claims = claimsOf(volumes, task, needsOf(volumes, task), node.id);
    this.#view.putTask(after, now);
    const placement = { kind: "placement", before: task, node, after } as const;
    return claims.length === 0 ? placement : { ...placement, claims };
  }

  placeInFreeRoom(group: PendingGroup, limit: number, now: Instant, orSick: boolean): GroupResult {
    if (group.service.waitsFor !== undefined) return { placements: [], exhausted: true };
    const requirements = this.#view.requirementsOfGroup(group);
    // Tried again when the spec arrives.
    if (requirements === undefined) return { placements: [], exhausted: false };
    const batch = { group, requirements, records: group.tasks.values(), limit, now, orSick };
    const hasSuccessors = group.hasSuccessors || this.#view.kept.mayServe(group.service.id);
    return hasSuccessors ? this.#placeSuccessors(batch) : this.#placeBatch(batch);
  }

  /** Decides for each successor as if its predecessor had ended, and then for the other tasks. */
  #placeSuccessors(batch: Batch): GroupResult {
    const view = this.#view;
    const { group, requirements, limit } = batch;
    const results: GroupResult[] = [];
    const others: TaskRecord[] = [];
    let left = limit;
    for (const record of batch.records) {
      if (left === 0) break;
      const before = record.reason?.err;
      record.reason = undefined;
      if (view.hasPredecessor(record.task)) {
        view.withoutPredecessor(record.task, () => {
          const result = this.#placeBatch({ ...batch, records: [record] });
          if (result.placements.length === 0) record.reason ??= this.#refusals(group, requirements);
          left -= result.placements.length;
          results.push(result);
        });
      } else others.push(record);
      group.unexplained ||= hasOtherError(record, before);
    }
    if (left > 0) results.push(this.#placeBatch({ ...batch, records: others, limit: left }));
    const placements = results.flatMap((result) => result.placements);
    const retryAt = Math.min(...results.flatMap((result) => result.retryAt ?? []));
    const exhausted = placements.length < limit && group.tasks.size > 0;
    return { placements, exhausted, ...(Number.isFinite(retryAt) && { retryAt }) };
  }

  #placeBatch(batch: Batch): GroupResult {
    const { group, requirements, records, limit, now } = batch;
    if (this.#view.volumes.follows(group.service.id)) return this.#placeWithVolumes(batch);
    const placements: TaskPlacement[] = [];
    const choice = this.#choice(batch);
    let exhausted = false;
    for (const record of records) {
      if (placements.length === limit) return { placements, exhausted: false };
      const node = choice.nodeFor(record.task);
      if (node !== undefined) placements.push(this.#assign(record, node, requirements, now));
      // Measured room may hold back one task of a group, and not the next.
      else if (this.#view.memory.sizeOf(record.task).isMeasured) exhausted = true;
      else return { placements, exhausted: true };
    }
    return { placements, exhausted };
  }

  /** @param test limits the choice to some nodes */
  #choice(batch: Batch, test?: NodeTest): NodeChoice {
    const view = this.#view;
    const { group, requirements, now, orSick } = batch;
    const load = this.#loadOf(group, requirements, now);
    if (!view.memory.isInUse) {
      const source = this.#candidates(batch, load, test);
      return { nodeFor: () => source.next() };
    }
    return new MemoryChoice({
      view,
      requirements,
      load,
      candidates: (hasRoom) => this.#candidates(batch, { ...load, hasRoom }, test),
      accepts: test ?? ((node) => orSick || !node.isSick),
      // The orchestrator stops no task for one of an earlier version, as in a retreat.
      mayTakePlace: (task) =>
        task.specVersion === view.service(task.serviceId)?.specVersion &&
        this.#vacancyFor(task, orSick) !== undefined,
    });
  }

  #assign(
    record: TaskRecord,
    node: SchedulerNode,
    requirements: Requirements,
    now: Instant,
  ): TaskPlacement {
    const wanted = requirements.class.room.generic;
    const generic = wanted.length === 0 ? NOTHING : choose(node.freeGeneric, wanted);
    const { task } = record;
    const after = assigned(task, node, generic, ASSIGNED, now);
    this.#view.assign(record, after, node, requirements);
    return { kind: "placement", before: task, node: node.node, after };
  }

  /** Decides task by task, because each slot may have a home of its own. */
  #placeWithVolumes(batch: Batch): GroupResult {
    const { group, requirements, records, limit, now } = batch;
    const view = this.#view;
    const placements: TaskPlacement[] = [];
    // The orchestrator is about to remove them. Until then they must not make a volume elsewhere.
    if (view.volumes.service(group.service.id) === undefined)
      return { placements, exhausted: false };
    let retryAt: Instant | undefined;
    /** Valid until a task takes a node that it did not offer. */
    let candidates: NodeChoice | undefined;
    for (const record of records) {
      if (placements.length === limit) return { placements, exhausted: false };
      const { task } = record;
      const needs = needsOf(view.volumes, task);
      const choice = chooseByVolumes({ view, task, requirements, needs }, now);
      const reason = choice.kind === "wait" ? choice.reason : undefined;
      group.unexplained ||= hasOtherError(record, reason?.err);
      record.reason = reason;
      if (choice.kind === "wait") {
        if (choice.until !== undefined) retryAt = Math.min(choice.until, retryAt ?? Infinity);
        continue;
      }
      let node = choice.kind === "node" ? choice.node : this.#best(batch, task, choice.tests);
      if (node !== undefined) candidates = undefined;
      else {
        candidates ??= this.#choice(batch);
        node = candidates.nodeFor(task);
      }
      if (node === undefined) continue;
      record.reason = holdReason(view.volumes, task, node.node.id);
      if (record.reason !== undefined) {
        group.unexplained = true;
        candidates = undefined;
        continue;
      }
      const claims = claimsOf(view.volumes, task, needs, node.node.id);
      const placement = this.#assign(record, node, requirements, now);
      view.volumes.putTask(placement.after);
      placements.push(claims.length === 0 ? placement : { ...placement, claims });
    }
    return { placements, exhausted: group.tasks.size > 0, ...(retryAt && { retryAt }) };
  }

  /** The best node that passes the first of the tests that any node passes; a well one if it can. */
  #best(batch: Batch, task: Task, tests: readonly NodeTest[]): SchedulerNode | undefined {
    for (const test of tests.flatMap((one) => [wellAnd(one), one])) {
      const node = this.#choice(batch, test).nodeFor(task);
      if (node !== undefined) return node;
    }
    return undefined;
  }

  /** For a task that was created for a node; undefined when nothing changes. */
  confirm(task: Task, now: Instant): Decision | undefined {
    return this.#view.withoutPredecessor(task, () => this.#confirm(task, now));
  }

  #confirm(task: Task, now: Instant): Decision | undefined {
    const node = this.#view.node(task.nodeId);
    const requirements = this.#view.requirementsOf(task);
    // The orchestrator removes the task.
    if (node === undefined || requirements === undefined) return undefined;
    const ours = this.#view.tasksOn(task.serviceId, node.slot);
    // A rebalance chose the node some time ago. The task that it moves runs on meanwhile.
    const isMove = task.replaces !== undefined && task.slot > 0 && task.desiredState === "running";
    const rejection =
      rejectionOf(requirements.class, node, ours, requirements.maxReplicas) ??
      (isMove && missingOn(this.#view, task, node) > 0 ? "memory" : undefined);
    const whyNot =
      this.#view.waitsFor(task.serviceId) ??
      holdReason(this.#view.volumes, task, task.nodeId) ??
      writerReason({ view: this.#view, task, requirements, needs: [] }) ??
      (rejection &&
        taskError({ kind: "node-refuses", refusals: [{ filter: rejection, nodes: 1 }] }));
    if (whyNot !== undefined) {
      const inPlace = ours > 0 ? this.#placeInPlace(task, now, true) : undefined;
      if (inPlace !== undefined) return inPlace;
      const change = explanation(task, whyNot, now);
      if (change !== undefined) this.#view.putTask(change.after, now);
      return change;
    }
    const generic = choose(node.freeGeneric, requirements.class.room.generic);
    return this.#take(task, assigned(task, node, generic, CONFIRMED, now), node, now);
  }

  whyNot(group: PendingGroup): TaskError | undefined {
    if (group.service.waitsFor !== undefined) return group.service.waitsFor;
    const requirements = this.#view.requirementsOfGroup(group);
    if (requirements === undefined) return undefined;
    const limited = requirements.maxReplicas > 0 || this.#extraOf(group) !== undefined;
    const key = limited ? `${group.specKey} ${requirements.class.key}` : requirements.class.key;
    return cached(this.#explanations, key, () => this.#refusals(group, requirements));
  }

  #refusals(group: PendingGroup, requirements: Requirements): TaskError {
    return noNodeError(this.#view, requirements, group.service.tasks, this.#extraOf(group));
  }

  /** Returns a task of the group that measured room may hold back. */
  #extraOf({ tasks }: PendingGroup): Task | undefined {
    const view = this.#view;
    if (!view.memory.isInUse) return undefined;
    for (const { task } of tasks.values()) {
      if (!view.memory.sizeOf(task).isMeasured) return undefined;
      if (!mustStart(view, task)) return task;
    }
    return undefined;
  }

  #loadOf(group: PendingGroup, { maxReplicas }: Requirements, now: Instant): GroupLoad {
    const { failures } = this.#view;
    return {
      tasks: group.service.tasks,
      faulty: failures.none ? undefined : failures.faulty(group.specKey, now),
      maxReplicas,
    };
  }

  /** @param test takes the place of the spread preferences and of the batch's choice of well nodes */
  #candidates({ requirements, orSick }: Batch, load: GroupLoad, test?: NodeTest): NodeSource {
    const { class: demands, spreads } = requirements;
    const { nodes } = this.#view;
    if (test !== undefined) {
      const pool = new Pool(this.#view, demands, test);
      pool.sync();
      return new Candidates(pool, load, nodes);
    }
    if (spreads.length === 0) return new Candidates(this.#pool(demands, orSick), load, nodes);
    const spreadKey = JSON.stringify(spreads);
    const index = this.#spreadIndex(spreadKey, spreads);
    return spreadCandidates(index, load, nodes, (branch) =>
      this.#pool(demands, orSick, `${spreadKey} ${branch}`, (node) => {
        const current = this.#spreadIndex(spreadKey, spreads);
        return current.keyOf(node.slot) === branch;
      }),
    );
  }

  #pool(demands: RequirementClass, orSick: boolean, branch = "", accepts?: NodeTest): Pool {
    const ofWell = branch === "" ? demands.key : `${demands.key} ${branch}`;
    const key = orSick ? `sick ${ofWell}` : ofWell;
    if (this.#last?.key !== key) {
      const pool =
        this.#pools.get(key) ?? new Pool(this.#view, demands, orSick ? accepts : wellAnd(accepts));
      // The most recently used is last.
      this.#pools.delete(key);
      this.#pools.set(key, pool);
      this.#last = { key, pool };
      this.#evict();
    }
    const { pool } = this.#last;
    pool.sync();
    return pool;
  }

  /** Some hundred pools in a small cluster, some dozen in a very large one. */
  #evict(): void {
    const bound = Math.max(32, Math.min(1024, 4_000_000 / (1 + this.#view.nodeCount)));
    if (this.#pools.size <= bound) return;
    const oldest = this.#pools.keys().next().value;
    if (oldest !== undefined) this.#pools.delete(oldest);
  }

  #spreadIndex(key: string, spreads: readonly string[]): SpreadIndex {
    const { topology, nodes } = this.#view;
    const cached = this.#spreads.get(key);
    if (cached?.topology === topology) return cached.index;
    const index = new SpreadIndex(spreads, nodes);
    if (this.#spreads.size > 256) this.#spreads.clear();
    this.#spreads.set(key, { topology, index });
    return index;
  }
}

/**
 * Places waiting tasks. The view includes each decision at once; the loop commits them.
 *
 * INVARIANT: within the view, no placement exceeds a node's free resources, reuses a host port, or
 * breaks a service's limit per node. The commit checks that the view was current.
 */

import type { Instant } from "../../shared/clock.ts";
import { copyTask } from "../../shared/domain/gen/objects.ts";
import type { GenericResource, Node, Task } from "../../shared/domain/objects.ts";
import { Candidates, type GroupLoad } from "./candidates.ts";
import { explain, type Rejection, rejectionOf } from "./filters.ts";
import { choose } from "./generic-resources.ts";
import { Pool } from "./pool.ts";
import type { PendingGroup } from "./records.ts";
import type { RequirementClass, Requirements } from "./requirements.ts";
import type { SchedulerNode } from "./scheduler-node.ts";
import type { SchedulerView } from "./scheduler-view.ts";
import { SpreadIndex, spreadCandidates } from "./spread-tree.ts";

const ASSIGNED = "scheduler assigned task to node";
const NOTHING: readonly GenericResource[] = [];
const CONFIRMED = "scheduler confirmed task can run on preassigned node";

export interface TaskPlacement {
  readonly kind: "placement";
  /** The versions that the decision is based on. */
  readonly before: Task;
  readonly node: Node;
  readonly after: Task;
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

function told(task: Task, err: string, now: Instant): Task {
  return { ...task, status: { ...task.status, timestampMs: now, err } };
}

/** Undefined if the task already has this text, to save a log entry. */
export function explanation(task: Task, err: string, now: Instant): Explanation | undefined {
  if ((task.status.err ?? "") === err) return undefined;
  return { kind: "explanation", before: task, after: told(task, err, now) };
}

export class Placer {
  readonly #view: SchedulerView;
  readonly #pools = new Map<string, Pool>();
  /** Services created together are often alike. */
  #last: { readonly key: string; readonly pool: Pool } | undefined;
  readonly #spreads = new Map<string, { topology: number; index: SpreadIndex }>();
  /** Cached for a pass, because each looks at every node. */
  readonly #explanations = new Map<string, string>();

  constructor(view: SchedulerView) {
    this.#view = view;
  }

  beginPass(): void {
    this.#explanations.clear();
    this.#view.journal.trim(1024 + 2 * this.#view.nodeCount);
  }

  place(group: PendingGroup, limit: number, now: Instant): GroupResult {
    const placements: TaskPlacement[] = [];
    if (group.service.waitsFor !== undefined) return { placements, exhausted: true };
    const requirements = this.#view.requirementsOfGroup(group);
    // Tried again when the spec arrives.
    if (requirements === undefined) return { placements, exhausted: false };
    const wanted = requirements.class.room.generic;
    const candidates = this.#candidates(group, requirements, now);
    for (const record of group.tasks.values()) {
      if (placements.length === limit) return { placements, exhausted: false };
      const node = candidates.next();
      if (node === undefined) return { placements, exhausted: true };
      const generic = wanted.length === 0 ? NOTHING : choose(node.freeGeneric, wanted);
      const { task } = record;
      const after = assigned(task, node, generic, ASSIGNED, now);
      placements.push({ kind: "placement", before: task, node: node.node, after });
      this.#view.assign(record, after, node, requirements);
    }
    return { placements, exhausted: false };
  }

  /** For a task that was created for a node; undefined when nothing changes. */
  confirm(task: Task, now: Instant): Decision | undefined {
    const node = this.#view.node(task.nodeId);
    const requirements = this.#view.requirementsOf(task);
    // The orchestrator removes the task.
    if (node === undefined || requirements === undefined) return undefined;
    const ours = this.#view.tasksOn(task.serviceId, node.slot);
    const rejection = rejectionOf(requirements.class, node, ours, requirements.maxReplicas);
    const whyNot =
      this.#view.waitsFor(task.serviceId) ?? (rejection && explain(new Map([[rejection, 1]])));
    if (whyNot !== undefined) {
      const change = explanation(task, whyNot, now);
      if (change !== undefined) this.#view.putTask(change.after, now);
      return change;
    }
    const generic = choose(node.freeGeneric, requirements.class.room.generic);
    const after = assigned(task, node, generic, CONFIRMED, now);
    this.#view.putTask(after, now);
    return { kind: "placement", before: task, node: node.node, after };
  }

  /** In Swarm's words. */
  whyNot(group: PendingGroup): string {
    if (group.service.waitsFor !== undefined) return group.service.waitsFor;
    const requirements = this.#view.requirementsOfGroup(group);
    if (requirements === undefined) return "";
    const limited = requirements.maxReplicas > 0;
    const key = limited ? `${group.specKey} ${requirements.class.key}` : requirements.class.key;
    let text = this.#explanations.get(key);
    if (text === undefined) {
      const parts = explain(this.#countRejections(group, requirements));
      text = parts === "" ? "no suitable node" : `no suitable node (${parts})`;
      this.#explanations.set(key, text);
    }
    return text;
  }

  #countRejections(group: PendingGroup, requirements: Requirements): Map<Rejection, number> {
    const counts = new Map<Rejection, number>();
    const { tasks } = group.service;
    for (const node of this.#view.nodes) {
      if (node === undefined) continue;
      const ours = tasks.get(node.slot) ?? 0;
      const rejection = rejectionOf(requirements.class, node, ours, requirements.maxReplicas);
      if (rejection !== undefined) counts.set(rejection, (counts.get(rejection) ?? 0) + 1);
    }
    return counts;
  }

  #candidates(
    group: PendingGroup,
    { class: demands, maxReplicas, spreads }: Requirements,
    now: Instant,
  ): { next(): SchedulerNode | undefined } {
    const { nodes, failures } = this.#view;
    const load: GroupLoad = {
      tasks: group.service.tasks,
      faulty: failures.none ? undefined : failures.faulty(group.specKey, now),
      maxReplicas,
    };
    if (spreads.length === 0) return new Candidates(this.#pool(demands), load, nodes);
    const spreadKey = JSON.stringify(spreads);
    const index = this.#spreadIndex(spreadKey, spreads);
    return spreadCandidates(index, load, nodes, (branch) =>
      this.#pool(demands, `${spreadKey} ${branch}`, (node) => {
        const current = this.#spreadIndex(spreadKey, spreads);
        return current.keyOf(node.slot) === branch;
      }),
    );
  }

  #pool(demands: RequirementClass, branch = "", accepts?: (node: SchedulerNode) => boolean): Pool {
    const key = branch === "" ? demands.key : `${demands.key} ${branch}`;
    if (this.#last?.key !== key) {
      const pool = this.#pools.get(key) ?? new Pool(this.#view, demands, accepts);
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

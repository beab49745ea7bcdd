/**
 * Spread preferences: a tree with a level per label. At each level, a task takes the branch with
 * the fewest tasks of its service that has room.
 */
import { spreadValue } from "../../shared/domain/specs/constraint.ts";
import { Candidates, type GroupLoad } from "./candidates.ts";
import { Heap } from "./heap.ts";
import type { Pool } from "./pool.ts";
import type { SchedulerNode } from "./scheduler-node.ts";

/** Outermost label first. */
export function branchOf(spreads: readonly string[], node: SchedulerNode): readonly string[] {
  return spreads.map((descriptor) => spreadValue(descriptor, node.node) ?? "");
}

export function branchKey(branch: readonly string[]): string {
  return JSON.stringify(branch);
}

export class SpreadIndex {
  /** Ordered, so that equal clusters choose alike. */
  readonly branches: ReadonlyMap<string, readonly string[]>;
  readonly #keyOf: (string | undefined)[] = [];

  constructor(spreads: readonly string[], nodes: readonly (SchedulerNode | undefined)[]) {
    const branches = new Map<string, readonly string[]>();
    for (const node of nodes) {
      if (node === undefined) {
        this.#keyOf.push(undefined);
        continue;
      }
      const branch = branchOf(spreads, node);
      const key = branchKey(branch);
      this.#keyOf.push(key);
      if (!branches.has(key)) branches.set(key, branch);
    }
    this.branches = new Map([...branches].sort(([a], [b]) => (a < b ? -1 : 1)));
  }

  keyOf(slot: number): string | undefined {
    return this.#keyOf[slot];
  }
}

interface Branch {
  /** Breaks ties. */
  readonly rank: number;
  readonly children: Map<string, Branch>;
  candidates: Candidates | undefined;
  tasks: number;
  open: Heap<Branch> | undefined;
}

function newBranch(rank: number): Branch {
  return { rank, children: new Map(), candidates: undefined, tasks: 0, open: undefined };
}

const fewerTasks = (a: Branch, b: Branch): boolean =>
  a.tasks !== b.tasks ? a.tasks < b.tasks : a.rank < b.rank;

function bestIn(branch: Branch): SchedulerNode | undefined {
  if (branch.candidates !== undefined) return branch.candidates.next();
  branch.open ??= new Heap(fewerTasks, [...branch.children.values()]);
  for (;;) {
    const child = branch.open.peek();
    if (child === undefined) return undefined;
    const node = bestIn(child);
    if (node !== undefined) {
      child.tasks++;
      branch.open.sinkFirst();
      return node;
    }
    branch.open.pop();
  }
}

/** Place on each node before asking for the next one. */
export function spreadCandidates(
  index: SpreadIndex,
  load: GroupLoad,
  nodes: readonly (SchedulerNode | undefined)[],
  poolOf: (branchKey: string) => Pool,
): { next(): SchedulerNode | undefined } {
  const root = newBranch(0);
  const tasks = new Map<string, number>();
  for (const [slot, count] of load.tasks) {
    const key = index.keyOf(slot);
    if (key !== undefined) tasks.set(key, (tasks.get(key) ?? 0) + count);
  }
  for (const [key, values] of index.branches) {
    let branch = root;
    for (const value of values) {
      const child = branch.children.getOrInsertComputed(value, () =>
        newBranch(branch.children.size),
      );
      child.tasks += tasks.get(key) ?? 0;
      branch = child;
    }
    branch.candidates = new Candidates(poolOf(key), load, nodes);
  }
  return { next: () => bestIn(root) };
}

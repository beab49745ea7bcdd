/**
 * Ranks nodes for a group: by repeated failures of this spec, then by tasks of the service, then by
 * active tasks, fewest first.
 *
 * Nodes without a task of the service come sorted from the pool. The others are put in a heap only
 * when the pool runs out, so a service with one task looks at the first fitting node only.
 */
import { Heap } from "./heap.ts";
import type { Pool, PoolScan } from "./pool.ts";
import { comesBefore, type SchedulerNode } from "./scheduler-node.ts";
import type { TasksByNode } from "./service-load.ts";

export interface GroupLoad {
  readonly tasks: TasksByNode;
  readonly faulty: ReadonlyMap<number, number> | undefined;
  /** 0: no limit. */
  readonly maxReplicas: number;
  /** Leaves out the nodes of which this is false. A placement must not make it true. */
  readonly hasRoom?: ((node: SchedulerNode) => boolean) | undefined;
}

export interface NodeSource {
  next(): SchedulerNode | undefined;
}

export class Candidates {
  readonly #pool: Pool;
  readonly #load: GroupLoad;
  readonly #nodes: readonly (SchedulerNode | undefined)[];
  readonly #scan: PoolScan;
  #heap: Heap<SchedulerNode> | undefined;

  constructor(pool: Pool, load: GroupLoad, nodes: readonly (SchedulerNode | undefined)[]) {
    this.#pool = pool;
    this.#load = load;
    this.#nodes = nodes;
    const { tasks, faulty, hasRoom } = load;
    const isUsed = (slot: number): boolean => tasks.has(slot) || (faulty?.has(slot) ?? false);
    this.#scan = pool.scan(
      hasRoom ? (slot) => isUsed(slot) || !hasRoom(nodes[slot] as SchedulerNode) : isUsed,
    );
  }

  /** Place on the node before the next call. */
  next(): SchedulerNode | undefined {
    if (this.#heap === undefined) {
      const untouched = this.#scan.next();
      if (untouched !== undefined) return untouched;
      this.#heap = this.#rankUsed();
    } else {
      this.#heap.sinkFirst();
    }
    for (;;) {
      const node = this.#heap.peek();
      if (node === undefined) return undefined;
      if (this.#takes(node)) return node;
      this.#heap.pop();
    }
  }

  #takes(node: SchedulerNode): boolean {
    const { maxReplicas, tasks, hasRoom } = this.#load;
    if (maxReplicas > 0 && (tasks.get(node.slot) ?? 0) >= maxReplicas) return false;
    return this.#pool.fits(node) && (hasRoom?.(node) ?? true);
  }

  #rankUsed(): Heap<SchedulerNode> {
    const { tasks, faulty } = this.#load;
    const used: SchedulerNode[] = [];
    const add = (slot: number): void => {
      const node = this.#nodes[slot];
      if (node !== undefined && this.#pool.has(slot)) used.push(node);
    };
    for (const slot of tasks.keys()) add(slot);
    for (const slot of faulty?.keys() ?? []) if (!tasks.has(slot)) add(slot);
    return new Heap((a, b) => {
      const faults = (faulty?.get(a.slot) ?? 0) - (faulty?.get(b.slot) ?? 0);
      if (faults !== 0) return faults < 0;
      const ours = (tasks.get(a.slot) ?? 0) - (tasks.get(b.slot) ?? 0);
      if (ours !== 0) return ours < 0;
      if (a.activeTasks !== b.activeTasks) return a.activeTasks < b.activeTasks;
      return comesBefore(a, b);
    }, used);
  }
}

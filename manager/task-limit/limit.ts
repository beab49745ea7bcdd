/** Says how many tasks a cluster may have: as set, or what its smallest manager can hold. */
import type { NodeId } from "../../shared/util/ids.ts";
import { formatMebibytes } from "../../shared/util/size.ts";
import { theCluster } from "../store/the-cluster.ts";
import type { ReadTx, Subscription } from "../store/types.ts";

/** What a manager's process may use, in bytes. */
export interface Memory {
  /** The limit of its JavaScript heap. */
  readonly heapBytes: number;
  /** The machine's memory, or its cgroup's limit if that is lower. */
  readonly totalBytes: number;
}

/** What managers have told each other. It is never stored. */
export interface ManagersMemory {
  readonly reported: ReadonlyMap<NodeId, Memory>;
  /** Absent if `reported` never changes. */
  onChange?(listener: () => void): Subscription;
}

export interface MemoryOption {
  /** Without it, only the memory in the managers' node descriptions counts. */
  readonly memory?: ManagersMemory | undefined;
}

export interface Capacity {
  readonly tasks: number;
  /** The manager's hostname. */
  readonly manager: string;
  /** Which of the manager's limits allows fewer tasks. */
  readonly bound: "heap" | "memory";
  readonly bytes: number;
}

export interface TaskLimit {
  /** Infinite if nothing is set and no manager's memory is known. */
  readonly max: number;
  /** True if an operator chose `max`. */
  readonly isSet: boolean;
  readonly smallest: Capacity | undefined;
}

const KIB = 2 ** 10;
const MIB = 2 ** 20;

/**
 * A task with Docker's default history of five takes 10 KB of the leader's heap and 41 KB of its
 * process (`npm run bench -- task-memory`). The rest is room for bursts and for the garbage collector.
 * `base` is what a manager needs without tasks; a heap's limit includes the young generation.
 */
const COST = {
  heap: { base: 96 * MIB, task: 16 * KIB },
  memory: { base: 256 * MIB, task: 64 * KIB },
} as const;

/** Limits are multiples of this, and at least this. */
const STEP = 1_000;

export function taskLimitOf(tx: ReadTx, memory: ManagersMemory | undefined): TaskLimit {
  const capacities = tx.by("node", "role", "manager").flatMap(({ id, description }) => {
    const manager = description?.hostname ?? id;
    const reported = memory?.reported.get(id);
    const totalBytes = reported?.totalBytes ?? description?.resources.memoryBytes ?? 0;
    return [
      capacityOf(manager, "heap", reported?.heapBytes ?? 0),
      capacityOf(manager, "memory", totalBytes),
    ];
  });
  const known = capacities.filter(({ bytes }) => bytes > 0);
  const [smallest] = known.sort((a, b) => a.tasks - b.tasks);
  const set = theCluster(tx)?.maxTasks;
  const max = set ?? smallest?.tasks ?? Number.POSITIVE_INFINITY;
  return { max, isSet: set !== undefined, smallest };
}

function capacityOf(manager: string, bound: Capacity["bound"], bytes: number): Capacity {
  const { base, task } = COST[bound];
  const tasks = Math.max(1, Math.floor((bytes - base) / task / STEP)) * STEP;
  return { tasks, manager, bound, bytes };
}

/** For example "the 4144 MiB of heap on m1". */
export function capacityText({ manager, bound, bytes }: Capacity): string {
  return `the ${formatMebibytes(bytes)} of ${bound} on ${manager}`;
}

/** For example "the cluster's limit is 5000 tasks (set with `skep settings set task-limit`)". */
export function limitText({ max, isSet, smallest }: TaskLimit): string {
  const source =
    isSet || smallest === undefined
      ? "set with `skep settings set task-limit`"
      : `for ${capacityText(smallest)}`;
  return `the cluster's limit is ${max} tasks (${source})`;
}

/** The end of a sentence that begins with another way out. */
export function howToRaise({ isSet }: TaskLimit): string {
  const command = "raise the limit with `skep settings set task-limit NUMBER`";
  return isSet ? `or ${command}` : `give the managers more memory, or ${command}`;
}

/** Builds the usage table's rows: the used, reserved and limit amounts, in cores and bytes. */

import type { TopEntry } from "../../../shared/domain/api/node-reports.ts";
import { isTerminal } from "../../../shared/domain/task-state.ts";
import type {
  LiveNode,
  LiveService,
  LiveTask,
  Usage,
} from "../../../shared/features/live/protocol.ts";

export type Column = "name" | "tasks" | `${"cpu" | "memory"}${"" | "-reserved" | "-limit"}`;

/** The value by which each column sorts. */
const COLUMNS: Readonly<Record<Column, (row: UsageRow) => number | string | undefined>> = {
  name: (row) => row.name,
  tasks: (row) => row.tasks,
  cpu: (row) => row.cpu.used,
  "cpu-reserved": (row) => row.cpu.reserved,
  "cpu-limit": (row) => row.cpu.limit,
  memory: (row) => row.memory.used,
  "memory-reserved": (row) => row.memory.reserved,
  "memory-limit": (row) => row.memory.limit,
};

export interface Amounts {
  /** The amount in use, or undefined if it was not measured. */
  readonly used: number | undefined;
  readonly reserved: number;
  /** What the tasks may use together; undefined if one of them has no limit. */
  readonly limit: number | undefined;
  /** The total amount that the node has. Only the rows of nodes have a capacity. */
  readonly capacity?: number;
}

export interface UsageRow {
  readonly id: string;
  readonly name: string;
  readonly tasks: number;
  readonly cpu: Amounts;
  readonly memory: Amounts;
}

type Measure = (id: string) => Usage | undefined;

export function nodeRows(
  nodes: readonly LiveNode[],
  services: ReadonlyMap<string, LiveService>,
  tasks: readonly LiveTask[],
  usageOf: Measure,
): readonly UsageRow[] {
  const byNode = activeBy("node", tasks);
  return nodes.map(({ id, name, cpus, memoryBytes }) => {
    const own = byNode.get(id) ?? [];
    const owners = own.flatMap((task) => services.get(task.service) ?? []);
    const row = rowOf({ id, name }, own.length, owners, usageOf(id));
    return {
      ...row,
      cpu: { ...row.cpu, capacity: cpus },
      memory: { ...row.memory, capacity: memoryBytes },
    };
  });
}

export function serviceRows(
  services: readonly LiveService[],
  tasks: readonly LiveTask[],
  usageOf: Measure,
): readonly UsageRow[] {
  const byService = activeBy("service", tasks);
  return services.map((service) => {
    const count = byService.get(service.id)?.length ?? 0;
    return rowOf(service, count, new Array<LiveService>(count).fill(service), usageOf(service.id));
  });
}

export function taskRows(
  top: readonly TopEntry[],
  services: readonly LiveService[],
  nodes: readonly LiveNode[],
): readonly UsageRow[] {
  const byName = new Map(services.map((service) => [service.name, service]));
  const hosts = new Map(nodes.map((node) => [node.id, node.name]));
  return top.map(({ Name, Service: owner = "", Cpu: cpu, MemoryBytes: memory }) => {
    const service = byName.get(owner);
    const slot = Name.slice(owner.length + 1);
    const name = `${owner}.${hosts.get(slot) ?? slot}`;
    return rowOf({ id: name, name }, 1, service === undefined ? [] : [service], [cpu, memory]);
  });
}

function activeBy(
  key: "node" | "service",
  tasks: readonly LiveTask[],
): ReadonlyMap<string, readonly LiveTask[]> {
  const active = tasks.filter(({ state, node }) => !isTerminal(state) && node !== "");
  return Map.groupBy(active, (task) => task[key]);
}

/** @param owners the service of each task */
function rowOf(
  { id, name }: { readonly id: string; readonly name: string },
  tasks: number,
  owners: readonly LiveService[],
  usage: Usage | undefined,
): UsageRow {
  const [cpu, memory] = usage ?? [];
  return {
    id,
    name,
    tasks,
    cpu: {
      used: cpu,
      reserved: sum(owners.map(({ reservedCpus }) => reservedCpus)),
      limit: limitOf(owners.map(({ limitCpus }) => limitCpus)),
    },
    memory: {
      used: memory,
      reserved: sum(owners.map(({ reservedBytes }) => reservedBytes)),
      limit: limitOf(owners.map(({ limitBytes }) => limitBytes)),
    },
  };
}

function sum(values: readonly number[]): number {
  return values.reduce((total, value) => total + value, 0);
}

function limitOf(limits: readonly number[]): number | undefined {
  return limits.length === 0 || limits.includes(0) ? undefined : sum(limits);
}

const NEAR = 0.9;

/** Returns true if the usage exceeds 90% of the node's capacity, or of the limit in other rows. */
export function isNearLimit({ used, limit, capacity }: Amounts): boolean {
  const most = capacity ?? limit;
  return used !== undefined && most !== undefined && used > most * NEAR;
}

/**
 * Returns true if the tasks' reservations or limits add up to more than the node has. If the tasks
 * use that much, the node slows them down or kills some.
 */
export function isOvercommitted({ reserved, limit, capacity }: Amounts): boolean {
  return capacity !== undefined && (reserved > capacity || (limit ?? 0) > capacity);
}

export interface Order {
  readonly column: Column;
  readonly isDescending: boolean;
}

/** Parses a sort order: `cpu` is ascending, and `-cpu` is descending. */
export function parseOrder(text: string | undefined): Order {
  const isDescending = text?.startsWith("-") ?? true;
  const name = text?.replace(/^-/, "") ?? "";
  return { column: Object.hasOwn(COLUMNS, name) ? (name as Column) : "cpu", isDescending };
}

export function sortRows(
  rows: readonly UsageRow[],
  { column, isDescending }: Order,
): readonly UsageRow[] {
  const direction = isDescending ? -1 : 1;
  return rows.toSorted((a, b) => {
    const [x, y] = [COLUMNS[column](a), COLUMNS[column](b)];
    if (x === y) return a.name < b.name ? -1 : 1;
    // Unknown values come last in both directions.
    if (x === undefined) return 1;
    if (y === undefined) return -1;
    return x < y ? -direction : direction;
  });
}

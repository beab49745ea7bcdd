/**
 * The format of a node's task database, which lets tasks continue after a restart without a
 * manager. It has no secrets, configs or registry credentials, so tasks without a container wait
 * for a manager.
 */
import { migrateTaskRecords } from "../../shared/domain/migration/node-files/task-records.ts";
import type { TaskStatus } from "../../shared/domain/objects.ts";
import { TASK_STATES } from "../../shared/domain/task-state.ts";
import type { TaskId } from "../../shared/util/ids.ts";
import { jsonIn } from "../../shared/util/json.ts";
import type { AssignedSpec, AssignedTask } from "./assignment.ts";

export type StoredTask =
  | { readonly kind: "spec"; readonly spec: Omit<AssignedSpec, "registryAuth"> }
  | { readonly kind: "task"; readonly assigned: AssignedTask; readonly status: TaskStatus }
  | { readonly kind: "status"; readonly id: TaskId; readonly status: TaskStatus }
  | { readonly kind: "gone"; readonly id: TaskId };

export interface SavedTasks {
  readonly specs: ReadonlyMap<string, AssignedSpec>;
  readonly tasks: ReadonlyMap<TaskId, { assigned: AssignedTask; status: TaskStatus }>;
}

/** `save` only queues a record; `flush` waits until the operating system has it. */
export interface TaskDb {
  load(): Promise<SavedTasks>;
  save(record: StoredTask): void;
  flush(): Promise<void>;
}

/** Replays the records in order. Drops unused specs. */
export function replay(records: Iterable<StoredTask>): SavedTasks {
  const specs = new Map<string, AssignedSpec>();
  const tasks = new Map<TaskId, { assigned: AssignedTask; status: TaskStatus }>();
  for (const record of records) {
    if (record.kind === "spec") specs.set(record.spec.id, record.spec);
    else if (record.kind === "task") {
      tasks.set(record.assigned.task.id, { assigned: record.assigned, status: record.status });
    } else if (record.kind === "gone") tasks.delete(record.id);
    else {
      const saved = tasks.get(record.id);
      if (saved !== undefined) saved.status = record.status;
    }
  }
  const named = new Set([...tasks.values()].map(({ assigned }) => assigned.specRevision));
  for (const id of specs.keys()) if (!named.has(id)) specs.delete(id);
  return { specs, tasks };
}

export function* recordsOf(saved: SavedTasks): Iterable<StoredTask> {
  for (const { registryAuth: _, ...spec } of saved.specs.values()) yield { kind: "spec", spec };
  for (const { assigned, status } of saved.tasks.values()) yield { kind: "task", assigned, status };
}

/** Skips damaged lines; the managers send those tasks again. */
export function parseRecords(text: string): { records: StoredTask[]; damaged: boolean } {
  const records: StoredTask[] = [];
  let damaged = text !== "" && !text.endsWith("\n");
  for (const line of text.split("\n")) {
    if (line === "") continue;
    const record = parseRecord(line);
    if (record === undefined) damaged = true;
    else records.push(record);
  }
  return { records: migrateTaskRecords(records), damaged };
}

function parseRecord(line: string): StoredTask | undefined {
  const value = jsonIn(line);
  const { kind, id, spec, assigned, status } = (value ?? {}) as {
    readonly [Name in "kind" | "id"]?: unknown;
  } & {
    readonly spec?: Named;
    readonly assigned?: { readonly task?: Named };
    readonly status?: State;
  };
  const whole =
    (kind === "spec" && typeof spec?.id === "string") ||
    (kind === "task" && typeof assigned?.task?.id === "string" && isStatus(status)) ||
    (kind === "status" && typeof id === "string" && isStatus(status)) ||
    (kind === "gone" && typeof id === "string");
  return whole ? (value as StoredTask) : undefined;
}

type Named = { readonly id?: unknown } | null;
type State = { readonly state?: unknown } | null;

function isStatus(status: State | undefined): boolean {
  return typeof status?.state === "string" && Object.hasOwn(TASK_STATES, status.state);
}

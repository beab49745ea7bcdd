/**
 * The view's records of services and tasks. They point at each other, because lookups among 100,000
 * services are most of a placement's cost.
 */

import type { Service, Task } from "../../shared/domain/objects.ts";
import type { ServiceSpec } from "../../shared/domain/spec.ts";
import type { TaskError } from "../../shared/domain/task-reasons/words.ts";
import type { ServiceId, TaskId } from "../../shared/util/ids.ts";
import { specRevisionId } from "../../shared/util/ids.ts";
import type { Requirements } from "./requirements.ts";
import type { SchedulerNode } from "./scheduler-node.ts";
import type { TasksByNode } from "./service-load.ts";
import { SmallMap } from "./small-map.ts";

const NO_PORTS: readonly string[] = [];

export interface SpecRecord {
  /** Undefined while only tasks refer to it. */
  spec: ServiceSpec | undefined;
  requirements: Requirements | undefined;
  group: PendingGroup | undefined;
}

/** Kept while it has a spec, a group or a counted task. */
export class ServiceRecord {
  readonly id: ServiceId;
  readonly tasks: TasksByNode = new SmallMap();
  /** Most services have one. */
  readonly specs: SmallMap<number, SpecRecord> = new SmallMap();
  groups = 0;
  /** Undefined while only the service's tasks are known. */
  current: Service | undefined = undefined;
  /** Why none of its tasks may be placed yet. */
  waitsFor: TaskError | undefined = undefined;
  /** True while an update or rollback may start new tasks before old ones stop. */
  startsFirst = false;

  constructor(id: ServiceId) {
    this.id = id;
  }

  ensureSpec(version: number): SpecRecord {
    let record = this.specs.get(version);
    if (record === undefined) {
      record = { spec: undefined, requirements: undefined, group: undefined };
      this.specs.set(version, record);
    }
    return record;
  }
}

/** Pending tasks with the same service and spec version: the filters treat them alike. */
export class PendingGroup {
  readonly service: ServiceRecord;
  readonly specVersion: number;
  readonly tasks: SmallMap<TaskId, TaskRecord> = new SmallMap();
  requirements: Requirements | undefined = undefined;
  /** The last reason written to its tasks. */
  explained = "";
  /** Has new tasks without a reason. */
  unexplained = true;
  /** True if some of its tasks may have a predecessor. */
  hasSuccessors = false;
  queued = false;
  /** Its index in PendingGroups. */
  place = -1;
  readonly #own: TaskId | undefined;

  /** @param own the only task, if it has its own spec (a network attachment) */
  constructor(service: ServiceRecord, specVersion: number, own: TaskId | undefined) {
    this.service = service;
    this.specVersion = specVersion;
    this.#own = own;
  }

  get ofOneTask(): boolean {
    return this.#own !== undefined;
  }

  get specKey(): string {
    return this.#own ?? specRevisionId(this.service.id, this.specVersion);
  }
}

/** One mutable type for all kinds, so that a placement allocates nothing. */
export interface TaskRecord {
  kind: "pending" | "preassigned" | "holding";
  task: Task;
  /** For a pending task. */
  group: PendingGroup | undefined;
  /** Why a pending task waits, if that is not its group's reason. Empty: for no reason to tell. */
  reason: TaskError | undefined;
  /** This and the following fields are for holding tasks; undefined while the node is unknown. */
  node: SchedulerNode | undefined;
  /** Undefined while the spec is unknown. */
  requirements: Requirements | undefined;
  hostPorts: readonly string[];
  counted: boolean;
  /** For a counted task on a known node. */
  service: ServiceRecord | undefined;
}

export function newRecord(kind: TaskRecord["kind"], task: Task): TaskRecord {
  return {
    kind,
    task,
    group: undefined,
    reason: undefined,
    node: undefined,
    requirements: undefined,
    hostPorts: NO_PORTS,
    counted: false,
    service: undefined,
  };
}

/** Each group stores its index, which saves hashing. */
export class PendingGroups {
  readonly #groups: PendingGroup[] = [];

  get size(): number {
    return this.#groups.length;
  }

  add(group: PendingGroup): void {
    if (group.place >= 0) return;
    group.place = this.#groups.length;
    this.#groups.push(group);
  }

  delete(group: PendingGroup): void {
    if (group.place < 0) return;
    const last = this.#groups.pop();
    if (last !== undefined && last !== group) {
      this.#groups[group.place] = last;
      last.place = group.place;
    }
    group.place = -1;
  }

  [Symbol.iterator](): IterableIterator<PendingGroup> {
    return this.#groups.values();
  }
}

/** Tasks with their own spec each form a group. */
export function specKeyOf(task: Task): string {
  return task.ownSpec === undefined ? specRevisionId(task.serviceId, task.specVersion) : task.id;
}

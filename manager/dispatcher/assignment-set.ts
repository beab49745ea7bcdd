/**
 * Computes one session's assignments: the complete set first, then differences. Omits a task's
 * status, which came from the agent. Sends a spec once, and secrets and configs only while a task
 * needs them.
 *
 * INVARIANT: each set applies to the result of the one before it.
 */
import type { skep } from "../../proto/messages.ts";
import { encodeConfig, encodeSecret, encodeTask } from "../../shared/domain/gen/objects.ts";
import { withoutBoundHostPorts } from "../../shared/domain/network/port-bindings.ts";
import type { Config, Secret, Task } from "../../shared/domain/objects.ts";
import type { ServiceSpec, TaskSpec } from "../../shared/domain/spec.ts";
import { compareTaskStates } from "../../shared/domain/task-state.ts";
import { isNetworkAttachment } from "../../shared/domain/tasks/task-networks.ts";
import {
  type ConfigId,
  type SecretId,
  type SpecRevisionId,
  specRevisionId,
  type TaskId,
} from "../../shared/util/ids.ts";
import { tally } from "../../shared/util/tally.ts";

type Assignments = skep.v1.Assignments.$Properties;

export interface AssignmentSource {
  secret(id: SecretId): Secret | undefined;
  config(id: ConfigId): Config | undefined;
  /** Encoded once for all agents. */
  spec(id: SpecRevisionId): SourceSpec | undefined;
  /** They go with each task, because they may change while the node has its spec. */
  volumeOwners?(task: Task, spec: ServiceSpec): Uint8Array | undefined;
  checksEarly?(task: Task, spec: ServiceSpec): boolean;
  asksForImage?(task: Task, spec: ServiceSpec): boolean;
  isConfined?(task: Task): boolean;
}

export interface SourceSpec {
  readonly spec: ServiceSpec;
  readonly wire: skep.v1.AssignedSpec.$Properties;
}

interface Files {
  readonly secrets: readonly SecretId[];
  readonly configs: readonly ConfigId[];
}

interface SentTask extends Files {
  readonly task: Task;
  readonly revision: SpecRevisionId | undefined;
}

interface ChangedTasks {
  readonly tasks: skep.v1.AssignedTask.$Properties[];
  readonly removedTasks: string[];
}

/** About 300 bytes each. */
const MAX_TASKS = 1_000;
/** A secret may be 1 MB, a message 16 MB. */
const MAX_PAYLOAD_BYTES = 4 << 20;
const NO_FILES: Files = { secrets: [], configs: [] };

export class AssignmentSet {
  readonly #sent = new Map<TaskId, SentTask>();
  readonly #specs = new SharedObjects<SpecRevisionId, skep.v1.AssignedSpec.$Properties>(
    (source, id) => source.spec(id)?.wire,
    ({ specJson }) => specJson?.length,
  );
  readonly #secrets = new SharedObjects<SecretId, skep.v1.Secret.$Properties>(
    (source, id) => encoded(encodeSecret, source.secret(id)),
    ({ data }) => data?.length,
  );
  readonly #configs = new SharedObjects<ConfigId, skep.v1.Config.$Properties>(
    (source, id) => encoded(encodeConfig, source.config(id)),
    ({ data }) => data?.length,
  );
  /** Changed since they were sent; undefined for a removed task. */
  readonly #dirty = new Map<TaskId, Task | undefined>();
  #seq = 0;
  #complete = true;

  /** Returns whether the agent needs an update. Most changes are its own reports. */
  note(id: TaskId, task: Task | undefined): boolean {
    const concerns =
      task !== undefined &&
      !isNetworkAttachment(task) &&
      compareTaskStates(task.status.state, "assigned") >= 0;
    const sent = this.#sent.get(id);
    const isKnown = concerns ? sent !== undefined && isCurrent(sent, task) : sent === undefined;
    if (isKnown) this.#dirty.delete(id);
    else this.#dirty.set(id, concerns ? task : undefined);
    return !isKnown;
  }

  noteSecret(secret: Secret): boolean {
    return this.#secrets.refresh(secret.id);
  }

  noteConfig(config: Config): boolean {
    return this.#configs.refresh(config.id);
  }

  next(source: AssignmentSource): Assignments | undefined {
    const complete = this.#complete;
    if (!complete && this.#dirty.size === 0 && this.#secrets.fresh && this.#configs.fresh) {
      return undefined;
    }
    const changed: ChangedTasks = { tasks: [], removedTasks: [] };
    for (const [id, task] of this.#dirty) {
      // One message, because the agent stops every task that a complete set does not name.
      if (!complete && this.#isFull(changed)) break;
      this.#dirty.delete(id);
      this.#difference(id, task, source, changed);
    }
    const [specs, secrets, configs] = [
      this.#specs.take(source),
      this.#secrets.take(source),
      this.#configs.take(source),
    ];
    const lists = {
      tasks: changed.tasks,
      removedTasks: changed.removedTasks,
      specs: specs.added,
      removedSpecs: specs.removed,
      secrets: secrets.added,
      removedSecrets: secrets.removed,
      configs: configs.added,
      removedConfigs: configs.removed,
    };
    if (!complete && Object.values(lists).every(({ length }) => length === 0)) return undefined;
    this.#complete = false;
    const appliesTo = `${this.#seq++}`;
    return { complete, appliesTo, resultsIn: `${this.#seq}`, ...lists };
  }

  #isFull({ tasks, removedTasks }: ChangedTasks): boolean {
    const bytes = this.#specs.bytes + this.#secrets.bytes + this.#configs.bytes;
    return tasks.length + removedTasks.length >= MAX_TASKS || bytes > MAX_PAYLOAD_BYTES;
  }

  #difference(
    id: TaskId,
    task: Task | undefined,
    source: AssignmentSource,
    { tasks, removedTasks }: ChangedTasks,
  ): void {
    const before = this.#sent.get(id);
    if (task === undefined) {
      if (before === undefined) return;
      this.#sent.delete(id);
      removedTasks.push(id);
    } else if (before !== undefined && same(before.task, task)) {
      // It has ended, and needs its secrets no longer.
      this.#sent.set(id, { ...before, ...NO_FILES });
      this.#releaseFiles(before);
      return;
    } else {
      const named =
        task.ownSpec === undefined ? specRevisionId(task.serviceId, task.specVersion) : undefined;
      const spec = named && source.spec(named)?.spec;
      const after = this.#acquire(task, spec && named, spec, source);
      this.#sent.set(id, after);
      // The agent takes bound ports from the spec. One that was downgraded meanwhile opens none.
      const endpointPorts = withoutBoundHostPorts(spec ?? {}, task.endpointPorts);
      const sent = endpointPorts === task.endpointPorts ? task : { ...task, endpointPorts };
      const volumeOwnersJson = spec && source.volumeOwners?.(task, spec);
      const owners = volumeOwnersJson && { volumeOwnersJson };
      const early = spec && source.checksEarly?.(task, spec) && { checksEarly: true };
      const moved = spec && source.asksForImage?.(task, spec) && { followsOtherNode: true };
      tasks.push({
        task: encodeTask(sent),
        specRevision: after.revision ?? "",
        ...owners,
        ...early,
        ...(source.isConfined?.(task) && { isConfined: true }),
        ...moved,
      });
    }
    if (before === undefined) return;
    this.#releaseFiles(before);
    if (before.revision !== undefined) this.#specs.release(before.revision);
  }

  #acquire(
    task: Task,
    revision: SpecRevisionId | undefined,
    spec: ServiceSpec | undefined,
    source: AssignmentSource,
  ): SentTask {
    if (revision !== undefined) this.#specs.acquire(revision, source);
    const template = task.ownSpec ?? spec?.TaskTemplate;
    const { secrets, configs } = needsFiles(task) ? filesOf(template) : NO_FILES;
    for (const id of secrets) this.#secrets.acquire(id, source);
    for (const id of configs) this.#configs.acquire(id, source);
    return { task, revision, secrets, configs };
  }

  #releaseFiles({ secrets, configs }: SentTask): void {
    for (const id of secrets) this.#secrets.release(id);
    for (const id of configs) this.#configs.release(id);
  }
}

/** Objects of one kind that tasks share. The agent has each one while a task uses it. */
class SharedObjects<Id extends string, Wire> {
  readonly #load: (source: AssignmentSource, id: Id) => Wire | undefined;
  readonly #sizeOf: (wire: Wire) => number | undefined;
  readonly #uses = new Map<Id, number>();
  readonly #sent = new Set<Id>();
  /** Changed since they were sent. */
  readonly #stale = new Set<Id>();
  readonly #released = new Set<Id>();
  #added: Wire[] = [];
  /** The size of what the next message adds. */
  bytes = 0;

  constructor(
    load: (source: AssignmentSource, id: Id) => Wire | undefined,
    sizeOf: (wire: Wire) => number | undefined,
  ) {
    this.#load = load;
    this.#sizeOf = sizeOf;
  }

  acquire(id: Id, source: AssignmentSource): void {
    tally(this.#uses, id, 1);
    if (!this.#sent.has(id)) this.#add(id, source);
  }

  release(id: Id): void {
    if (tally(this.#uses, id, -1) === 0) this.#released.add(id);
  }

  get fresh(): boolean {
    return this.#stale.size === 0;
  }

  /** Returns whether a task uses the object. */
  refresh(id: Id): boolean {
    if (!this.#uses.has(id)) return false;
    this.#stale.add(id);
    return true;
  }

  /** Returns what the next message adds and removes. */
  take(source: AssignmentSource): { readonly added: Wire[]; readonly removed: Id[] } {
    if (this.#added.length + this.#stale.size + this.#released.size === 0) {
      return { added: [], removed: [] };
    }
    for (const id of this.#stale) if (this.#uses.has(id)) this.#add(id, source);
    const removed = [...this.#released].filter(
      (id) => !this.#uses.has(id) && this.#sent.delete(id),
    );
    const added = this.#added;
    this.#added = [];
    this.bytes = 0;
    this.#stale.clear();
    this.#released.clear();
    return { added, removed };
  }

  #add(id: Id, source: AssignmentSource): void {
    const wire = this.#load(source, id);
    if (wire === undefined) return;
    this.#sent.add(id);
    this.#added.push(wire);
    this.bytes += this.#sizeOf(wire) ?? 0;
  }
}

function encoded<Value, Wire>(
  encode: (value: Value) => Wire,
  value: Value | undefined,
): Wire | undefined {
  return value && encode(value);
}

function isCurrent({ task: sent, secrets, configs }: SentTask, task: Task): boolean {
  return same(sent, task) && (needsFiles(task) || secrets.length + configs.length === 0);
}

function same(sent: Task, task: Task): boolean {
  return (
    sent === task ||
    (sent.desiredState === task.desiredState &&
      sent.specVersion === task.specVersion &&
      sameList(sent.networks, task.networks) &&
      sameList(sent.endpointPorts, task.endpointPorts) &&
      sameList(sent.assignedGeneric, task.assignedGeneric) &&
      sent.volumes === task.volumes &&
      sent.ownSpec === task.ownSpec)
  );
}

/** An empty list may be a new object after a round trip. */
function sameList(a: readonly unknown[], b: readonly unknown[]): boolean {
  return a === b || (a.length === 0 && b.length === 0);
}

function needsFiles(task: Task): boolean {
  return compareTaskStates(task.status.state, "running") <= 0;
}

function filesOf(spec: TaskSpec | undefined): Files {
  const container = spec?.ContainerSpec;
  if (!container?.Secrets?.length && !container?.Configs?.length) return NO_FILES;
  const unique = <Id>(ids: readonly (string | undefined)[]): readonly Id[] =>
    [...new Set(ids.filter((id) => id !== undefined && id !== ""))].sort() as Id[];
  return {
    secrets: unique<SecretId>((container.Secrets ?? []).map((ref) => ref.SecretID)),
    configs: unique<ConfigId>((container.Configs ?? []).map((ref) => ref.ConfigID)),
  };
}

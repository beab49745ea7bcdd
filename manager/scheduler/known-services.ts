/** Keeps the record of a service while a spec, a task on a node or a waiting group needs it. */
import type { Network, Task } from "../../shared/domain/objects.ts";
import type { ServiceId } from "../../shared/util/ids.ts";
import { PendingGroup, type PendingGroups, ServiceRecord, type TaskRecord } from "./records.ts";
import type { Requirements } from "./requirements.ts";
import { RequirementsReader } from "./requirements-reader.ts";

export class KnownServices {
  readonly #services = new Map<ServiceId, ServiceRecord>();
  readonly #reader = new RequirementsReader();
  readonly #pending: PendingGroups;

  constructor(pending: PendingGroups) {
    this.#pending = pending;
  }

  get(id: ServiceId): ServiceRecord | undefined {
    return this.#services.get(id);
  }

  putNetwork(network: Network): void {
    this.#reader.putNetwork(network);
  }

  removeNetwork(network: Network): void {
    this.#reader.removeNetwork(network);
  }

  forgetSpec(service: ServiceRecord, version: number): void {
    const known = service.specs.get(version);
    if (known === undefined) return;
    known.spec = undefined;
    known.requirements = undefined;
    if (known.group === undefined) service.specs.delete(version);
    this.tidy(service);
  }

  ensure(id: ServiceId): ServiceRecord {
    return this.#services.getOrInsertComputed(id, () => new ServiceRecord(id));
  }

  tidy(service: ServiceRecord): void {
    if (service.specs.size === 0 && service.tasks.size === 0 && service.groups === 0) {
      this.#services.delete(service.id);
    }
  }

  require(service: ServiceRecord | undefined, task: Task): Requirements | undefined {
    if (task.ownSpec !== undefined) return this.#reader.read(task.ownSpec, undefined, task);
    const known = service?.specs.get(task.specVersion);
    if (known?.spec === undefined) return undefined;
    known.requirements ??= this.#reader.read(known.spec.TaskTemplate ?? {}, known.spec, task);
    return known.requirements;
  }

  groupOf({ id, serviceId, specVersion, ownSpec }: Task): PendingGroup {
    const service = this.ensure(serviceId);
    const spec = ownSpec === undefined ? service.ensureSpec(specVersion) : undefined;
    if (spec?.group !== undefined) return spec.group;
    const group = new PendingGroup(service, specVersion, spec === undefined ? id : undefined);
    if (spec !== undefined) spec.group = group;
    service.groups++;
    this.#pending.add(group);
    return group;
  }

  leaveGroup(record: TaskRecord): void {
    const { group } = record;
    if (group === undefined) return;
    record.group = undefined;
    group.tasks.delete(record.task.id);
    if (group.tasks.size > 0) return;
    this.#pending.delete(group);
    const { service } = group;
    service.groups--;
    const spec = group.ofOneTask ? undefined : service.specs.get(group.specVersion);
    if (spec !== undefined) {
      spec.group = undefined;
      if (spec.spec === undefined) service.specs.delete(group.specVersion);
    }
    this.tidy(service);
  }
}

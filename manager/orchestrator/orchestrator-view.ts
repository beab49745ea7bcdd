/** The orchestrators' view of the store. No I/O, no clock. */

import { awaitsCompletion, dependenciesOf } from "../../shared/domain/labels/after-labels.ts";
import { isAnswering } from "../../shared/domain/nodes/node-absence.ts";
import { sicknessOf } from "../../shared/domain/nodes/node-sickness.ts";
import type { Cluster, Node, Service, Task, VolumeHome } from "../../shared/domain/objects.ts";
import type { ServiceId } from "../../shared/util/ids.ts";
import type { Change, ReadTx } from "../store/types.ts";
import { Followers } from "../volumes/followers.ts";
import { homedVolumesOf } from "../volumes/policy.ts";
import { deepEqual } from "./dirty.ts";
import { isUpdating } from "./history.ts";
import { ServiceView } from "./service-view.ts";
import { freesRoom } from "./slot-successor.ts";
import { type Dependent, Dependents } from "./stop-order.ts";

export class OrchestratorView {
  readonly services: Map<ServiceId, ServiceView> = new Map();
  readonly nodes: Map<string, Node> = new Map();
  /** To reconcile, in the order of their first change. */
  readonly dirty: Set<ServiceId> = new Set();
  readonly dirtyNodes: Set<string> = new Set();
  readonly followers: Followers = new Followers();
  readonly homes: Map<string, VolumeHome> = new Map();
  /** The homes whose volumes should follow their services, and can't. */
  readonly #stuck = new Map<string, VolumeHome>();
  /** Made when a plan first needs it after a change of the specs. */
  #dependents: Dependents<Dependent> | undefined;
  historyLimit: number | undefined;
  waitsForVolumes = false;

  load(tx: ReadTx): void {
    for (const table of ["cluster", "node", "specRevision", "service", "task"] as const) {
      for (const after of tx.all(table)) this.apply({ table, kind: "create", after } as Change);
    }
    for (const home of tx.all("volumeHome")) this.#putHome(home.id, home);
    for (const view of this.services.values()) view.orderTasks();
  }

  get hasWork(): boolean {
    return this.dirty.size > 0 || this.dirtyNodes.size > 0;
  }

  apply(change: Change): void {
    switch (change.table) {
      case "task":
        if (change.kind === "remove") this.#open(change.before.serviceId).removeTask(change.before);
        else this.#open(change.after.serviceId).putTask(change.before, change.after);
        break;
      case "service":
        if (change.kind === "remove") this.#open(change.before.id).setService(undefined);
        else this.#open(change.after.id).setService(change.after);
        if (change.before?.specVersion !== change.after?.specVersion) this.#dependents = undefined;
        this.#putFollower((change.after ?? change.before).id, change.after);
        break;
      case "specRevision": {
        const revision = change.kind === "remove" ? change.before : change.after;
        const { revisions } = this.#open(revision.serviceId);
        if (change.kind === "remove") revisions.delete(revision.specVersion);
        else revisions.set(revision.specVersion, revision);
        break;
      }
      case "node":
        this.#changeNode(change.before, change.after);
        break;
      case "cluster":
        if (change.after !== undefined) this.#putCluster(change.after);
        break;
      case "volumeHome":
        this.#putHome((change.after ?? change.before).id, change.after);
        break;
      default:
        break;
    }
  }

  /** Without a key, marks the service as a whole. */
  touch(id: ServiceId, key: string | undefined): void {
    const view = this.services.get(id);
    if (view === undefined) return;
    if (key !== undefined) view.touched.add(key);
    this.dirty.add(id);
  }

  /** After a plan was lost. */
  touchAll(id: ServiceId): void {
    const view = this.services.get(id);
    if (view === undefined) return;
    view.allTouched = true;
    this.dirty.add(id);
  }

  touchTask(task: Task): void {
    const view = this.services.get(task.serviceId);
    if (view !== undefined) this.touch(task.serviceId, view.slotKey(task));
  }

  /** True if another service waits for this service to complete. It reads all services. */
  isAwaited({ spec }: Service): boolean {
    return [...this.services.values()].some(
      ({ service }) => service && awaitsCompletion(dependenciesOf(service.spec), spec.Name),
    );
  }

  /** A removed service counts while its tasks keep a revision of its spec. */
  dependentsOf(service: Service): readonly Dependent[] {
    this.#dependents ??= new Dependents(
      [...this.services.values()].flatMap((view) => {
        const spec = (view.service ?? [...view.revisions.values()].at(-1))?.spec;
        return spec === undefined ? [] : { spec, view };
      }),
    );
    return this.#dependents.of(service);
  }

  /** True if some task is about to give up what it holds. It reads all tasks. */
  isRoomComing(): boolean {
    for (const { slots } of this.services.values()) {
      for (const { tasks } of slots.values()) {
        if (tasks.some((task) => freesRoom(task, this.nodes))) return true;
      }
    }
    return false;
  }

  /** Also counts the services of a deploy that have not been planned yet. */
  countUpdates(): number {
    const all = this.services.values();
    const updating = all.filter(({ service }) => service !== undefined && isUpdating(service));
    return updating.toArray().length;
  }

  /** Returns the home of one of the service's volumes that can't move. */
  stuckHomeOf(service: Service): VolumeHome | undefined {
    if (this.#stuck.size === 0) return undefined;
    return homedVolumesOf(service).flatMap(({ name }) => this.#stuck.get(name) ?? [])[0];
  }

  #putHome(name: string, home: VolumeHome | undefined): void {
    if (home === undefined) this.homes.delete(name);
    else this.homes.set(name, home);
    if (home?.staysBecause === undefined) {
      this.#stuck.delete(name);
      return;
    }
    this.#stuck.set(name, home);
    for (const view of this.services.values()) if (view.update) this.dirty.add(view.id);
  }

  maybeForget(view: ServiceView): void {
    if (view.service !== undefined || view.slots.size > 0 || view.revisions.size > 0) return;
    this.services.delete(view.id);
  }

  /** The tasks that waited for the service's volumes to move must leave their nodes by themselves. */
  #putFollower(id: ServiceId, service: Service | undefined): void {
    const followed = this.followers.has(id);
    this.followers.put(id, service);
    if (!followed || this.followers.has(id)) return;
    for (const nodeId of this.nodes.keys()) this.dirtyNodes.add(nodeId);
  }

  #putCluster(cluster: Cluster): void {
    const limit = cluster.spec.Orchestration?.TaskHistoryRetentionLimit;
    const { waitsForVolumes = false } = cluster;
    if (limit === this.historyLimit && waitsForVolumes === this.waitsForVolumes) return;
    this.waitsForVolumes = waitsForVolumes;
    this.historyLimit = limit;
    for (const id of this.services.keys()) this.touchAll(id);
  }

  /** The service's view, which is about to change. */
  #open(id: ServiceId): ServiceView {
    const view = this.services.getOrInsertComputed(
      id,
      () => new ServiceView(id, (service) => this.isAwaited(service)),
    );
    this.dirty.add(id);
    return view;
  }

  #changeNode(before: Node | undefined, after: Node | undefined): void {
    const id = (after ?? before)?.id;
    if (id === undefined) return;
    if (after === undefined) this.nodes.delete(id);
    else this.nodes.set(id, after);
    if (before !== undefined && after !== undefined && mattersAlike(before, after)) return;
    this.dirtyNodes.add(id);
    for (const view of this.services.values()) {
      // Global jobs ignore nodes that join later.
      if (view.mode === "global") this.touch(view.id, id);
    }
  }
}

/** Whether the change affects no task. */
function mattersAlike(before: Node, after: Node): boolean {
  return (
    before.status.state === after.status.state &&
    before.status.addr === after.status.addr &&
    sicknessOf(before) === sicknessOf(after) &&
    isAnswering(before) === isAnswering(after) &&
    before.role === after.role &&
    before.membership === after.membership &&
    deepEqual(before.spec, after.spec) &&
    deepEqual(before.description ?? {}, after.description ?? {})
  );
}

/**
 * Holds the services and tasks that mount local volumes or folders, by the name of each. Other
 * services cost it one lookup for each change. No I/O, no clock.
 */

import { runOf } from "../../shared/domain/labels/run-label.ts";
import type {
  AwaitedVolume,
  Cluster,
  Node,
  Service,
  SpecRevision,
  Task,
  VolumeBackup,
  VolumeCopy,
  VolumeHome,
  VolumeMove,
} from "../../shared/domain/objects.ts";
import type { ServiceSpec } from "../../shared/domain/spec.ts";
import { isPerNode } from "../../shared/domain/specs/service-mode.ts";
import { isTerminal } from "../../shared/domain/task-state.ts";
import {
  type LocalVolume,
  mountsLocalVolume,
  withPlainVolumes,
} from "../../shared/domain/volumes/local-volumes.ts";
import { localDataOf } from "../../shared/domain/volumes/plain-folders.ts";
import { writtenBy } from "../../shared/domain/volumes/storage.ts";
import { cached } from "../../shared/util/cached.ts";
import { compareNames } from "../../shared/util/compare-names.ts";
import { deleteFrom } from "../../shared/util/delete-from.ts";
import type { NodeId, ServiceId, TaskId } from "../../shared/util/ids.ts";
import type { Viewer } from "../store/shown.ts";
import { theCluster } from "../store/the-cluster.ts";
import type { Change, NamedTable, ReadTx } from "../store/types.ts";
import { Followers } from "./followers.ts";
import { isOnEveryNode, type Rules } from "./home.ts";
import { AwaitingServices } from "./mounts/awaiting.ts";
import { InheritedFolders } from "./mounts/inherited-folders.ts";
import { keeperSlotOf } from "./mounts/splits.ts";
import {
  clusterWaits,
  forbidsSecondWriter,
  hasOneUser,
  needsHome,
  waitsFor,
  waitsForHome,
} from "./policy.ts";
import type { VolumeRecords } from "./records.ts";
import { isReplicated } from "./replicated.ts";
import { StackArrivals } from "./stack-arrivals.ts";
import { isTracked, trackedVolumesOf } from "./ties.ts";

/** A task's mount of a volume. */
export interface Use {
  readonly task: Task;
  readonly volume: LocalVolume;
}

export interface User {
  readonly service: Service;
  readonly slot: number;
  readonly volume: LocalVolume;
}

const NONE: readonly never[] = [];

export class VolumeView implements VolumeRecords {
  readonly homes: Map<string, VolumeHome> = new Map();
  readonly backups: Map<string, VolumeBackup> = new Map();
  /** The volumes of which something has changed. The view's owner clears it. */
  readonly touched: Set<string> = new Set();
  readonly followers: Followers = new Followers();
  readonly awaiting: AwaitingServices = new AwaitingServices();
  readonly inherited: InheritedFolders = new InheritedFolders();
  /** Rises with each change of a home, a move, a copy, a service or the cluster's policy. */
  revision = 0;
  restored: Cluster["restored"];
  /** What a recovered cluster has not got back, by name. */
  awaited: ReadonlyMap<string, AwaitedVolume> = new Map();
  waitsForVolumes = false;
  #viewer: Viewer | undefined;
  readonly #nodes = new Map<NodeId, Node>();
  /** Only specs with local volumes or other data, by version. */
  readonly #specs = new Map<ServiceId, Map<number, ServiceSpec>>();
  /** Only services that are in `#specs`. */
  readonly #services = new Map<ServiceId, Service>();
  readonly #taskVolumes = new Map<ServiceId, Map<TaskId, readonly LocalVolume[]>>();
  readonly #tasks = new Map<ServiceId, Map<TaskId, Task>>();
  readonly #uses = new Map<string, Map<TaskId, Use>>();
  /** By the names of their first slot, for services that have no task now. */
  readonly #declared = new Map<string, Set<ServiceId>>();
  /** By the names of their volumes. */
  readonly #moves = new Map<string, Map<string, VolumeMove>>();
  readonly #copies = new Map<string, Map<string, VolumeCopy>>();
  /** The answers of `keeperSlotOf`, by the volume's name, until one of its tasks or a node changes. */
  readonly #keepers = new Map<string, Map<ServiceId, number>>();
  readonly arrivals: StackArrivals = new StackArrivals();

  static of(tx: ReadTx): VolumeView {
    const view = new VolumeView();
    view.load(tx);
    return view;
  }

  hides(table: NamedTable, key: string): boolean {
    return this.#viewer?.hides(table, key) ?? false;
  }

  load(tx: ReadTx): void {
    this.#viewer = tx;
    this.waitsForVolumes = clusterWaits(tx);
    const cluster = theCluster(tx);
    this.restored = cluster?.restored;
    this.#putAwaited(cluster);
    tx.each("node", (node) => this.#nodes.set(node.id, node));
    tx.each("specRevision", (one) => this.#putSpec(one.serviceId, one.specVersion, one.spec));
    tx.each("service", (service) => this.#putService(service));
    tx.each("volumeHome", (home) => this.#putHome(home.id, home));
    tx.each("volumeMove", (move) => this.#putMove(move));
    tx.each("volumeCopy", (copy) => this.#putCopy(copy, copy));
    tx.each("mountRecord", (record) => {
      this.awaiting.put(record, record);
      this.inherited.put(record, record);
    });
    tx.each("volumeBackup", (record) => this.backups.set(record.id, record));
    for (const id of this.#specs.keys()) {
      for (const task of tx.by("task", "service", id)) this.putTask(task);
    }
  }

  apply({ table, before, after }: Change): void {
    switch (table) {
      case "task":
        if (after !== undefined) this.putTask(after);
        else this.removeTask(before);
        break;
      case "service":
        if (after !== undefined) this.#putService(after);
        else this.#removeService(before);
        break;
      case "specRevision":
        if (after !== undefined) this.#putSpec(after.serviceId, after.specVersion, after.spec);
        else this.#removeSpec(before);
        break;
      case "node":
        if (after !== undefined) this.#nodes.set(after.id, after);
        else this.#nodes.delete(before.id);
        this.#keepers.clear();
        if (before?.status.state !== after?.status.state || before?.spec !== after?.spec)
          this.#touchFaulty();
        if (before?.heardRestoreMs !== after?.heardRestoreMs) this.revision++;
        break;
      case "stackVersion":
        if (after !== undefined) this.arrivals.putVersion(after);
        else this.arrivals.removeVersion(before);
        break;
      case "volumeHome":
        this.#putHome((after ?? before).id, after);
        break;
      case "volumeMove":
        if (after !== undefined) this.#putMove(after);
        else this.#removeMove(before);
        break;
      case "volumeCopy":
        this.#putCopy(after ?? before, after);
        break;
      case "volumeBackup":
        if (after !== undefined) this.backups.set(after.id, after);
        else this.backups.delete(before.id);
        this.#touchIfFaulty((after ?? before).id);
        if (before?.listed !== after?.listed) this.revision++;
        break;
      case "mountRecord":
        this.awaiting.put(after ?? before, after);
        this.inherited.put(after ?? before, after);
        break;
      case "cluster":
        this.#putPolicy(after?.waitsForVolumes === true);
        this.#putAwaited(after);
        break;
      default:
        break;
    }
  }

  putTask(task: Task): void {
    const spec = this.#specs.get(task.serviceId)?.get(task.specVersion);
    if (spec === undefined) return;
    const volumes = localDataOf(spec, task.serviceId, task.slot);
    cached(this.#taskVolumes, task.serviceId, () => new Map()).set(task.id, volumes);
    cached(this.#tasks, task.serviceId, () => new Map()).set(task.id, task);
    for (const volume of volumes) {
      cached(this.#uses, volume.name, () => new Map()).set(task.id, { task, volume });
      this.touched.add(volume.name);
      this.#forgetKeeper(volume.name, task);
    }
  }

  removeTask(task: Task): void {
    const { id, serviceId } = task;
    for (const { name } of this.#taskVolumes.get(serviceId)?.get(id) ?? NONE) {
      deleteFrom(this.#uses, name, id);
      this.#forgetKeeper(name, task);
      this.touched.add(name);
    }
    deleteFrom(this.#taskVolumes, serviceId, id);
    deleteFrom(this.#tasks, serviceId, id);
  }

  /** A higher slot than the keeper's changes nothing. */
  #forgetKeeper(name: string, { serviceId, slot }: Task): void {
    const keepers = this.#keepers.get(name);
    if (slot <= (keepers?.get(serviceId) || slot)) keepers?.delete(serviceId);
  }

  tasksOf(id: ServiceId): readonly Task[] {
    return [...(this.#tasks.get(id)?.values() ?? NONE)];
  }

  /** The tasks of the services that are removed. */
  tasksOfRemoved(): readonly Task[] {
    if (this.#specs.size === this.#services.size) return NONE;
    return [...this.#tasks].flatMap(([id, all]) =>
      this.#services.has(id) ? [] : [...all.values()],
    );
  }

  readonly nodeOf = (id: NodeId): Node | undefined => this.#nodes.get(id);

  /** Whether one of the service's specs has a local volume, also after the service's removal. */
  follows(id: ServiceId): boolean {
    return this.#specs.has(id);
  }

  /** Undefined for a service that is removed, or has no local volumes. */
  service(id: ServiceId): Service | undefined {
    return this.#services.get(id);
  }

  /** The services that have local volumes. */
  services(): Iterable<Service> {
    return this.#services.values();
  }

  names(): ReadonlySet<string> {
    return new Set([
      ...this.homes.keys(),
      ...this.#uses.keys(),
      ...this.#declared.keys(),
      ...this.#moves.keys(),
      ...this.#copies.keys(),
    ]);
  }

  /** Undefined for a spec without local volumes. */
  specOf(id: ServiceId, version: number): ServiceSpec | undefined {
    return this.#specs.get(id)?.get(version);
  }

  volumesOf({ serviceId, specVersion, slot }: Task): readonly LocalVolume[] {
    const spec = this.#specs.get(serviceId)?.get(specVersion);
    if (spec === undefined) return NONE;
    const present = this.#services.get(serviceId)?.spec ?? spec;
    return localDataOf(spec, serviceId, slot).filter((one) => isTracked(present, one, this));
  }

  /** The service's current spec decides, because scaling and labels replace no task. */
  isHomed({ task, volume }: Use): boolean {
    const spec = this.#services.get(task.serviceId)?.spec;
    return spec !== undefined && needsHome(spec, volume) && isTracked(spec, volume, this);
  }

  /** True for the one of several replicas that waits for the data which the service had alone. */
  isKeeper({ task, volume }: Use): boolean {
    const { serviceId } = task;
    const [spec, home] = [this.#services.get(serviceId)?.spec, this.homes.get(volume.name)];
    if (!home || !spec || isPerNode(spec) || spec.Mode?.ReplicatedJob || volume.folder)
      return false;
    if (needsHome(spec, volume) || !waitsFor(spec, volume, this.waitsForVolumes)) return false;
    const keepers = cached(this.#keepers, volume.name, () => new Map<ServiceId, number>());
    const tasks = this.#tasks.get(serviceId)?.values() ?? NONE;
    const keeper = cached(keepers, serviceId, () => keeperSlotOf(home, tasks, this.nodeOf) ?? 0);
    return keeper === task.slot;
  }

  rulesOf({ task, volume }: Use): Rules {
    const spec = this.#services.get(task.serviceId)?.spec ?? {};
    const writesAlone = volume.writes && hasOneUser(spec, volume);
    const isShared = isOnEveryNode(this.homes.get(volume.name));
    const waits = isShared
      ? waitsForHome(spec, false)
      : waitsFor(spec, volume, this.waitsForVolumes);
    return {
      waits,
      oneWriter: writesAlone && forbidsSecondWriter(spec, this.waitsForVolumes),
      seeks: volume.folder !== undefined && !waits && waitsForHome(spec, true),
    };
  }

  waits(spec: ServiceSpec): boolean {
    return waitsForHome(spec, this.waitsForVolumes);
  }

  /** Newest first. */
  usesOf(name: string): readonly Use[] {
    return [...(this.#uses.get(name)?.values() ?? NONE)].sort(
      ({ task: a }, { task: b }) => b.meta.createdMs - a.meta.createdMs || (a.id < b.id ? -1 : 1),
    );
  }

  /** The services whose current spec keeps this volume at a home, each with a slot that has it. */
  usersOf(name: string): readonly User[] {
    return this.mountersOf(name).filter(({ service, volume }) => needsHome(service.spec, volume));
  }

  servicesOf(name: string): readonly Service[] {
    return this.usersOf(name).flatMap(({ service }) =>
      this.isFinishedJob(service) ? [] : service,
    );
  }

  isReplicated(name: string): boolean {
    return isReplicated(this, name);
  }

  /** Such a job needs no node, and any update would run it again. */
  isFinishedJob({ id, spec, schedule, jobIteration }: Service): boolean {
    if (spec.Mode?.ReplicatedJob === undefined || schedule !== undefined) return false;
    const run = [...(this.#taskVolumes.get(id) ?? NONE)]
      .flatMap(([taskId, [first]]) => this.#uses.get(first?.name ?? "")?.get(taskId)?.task ?? [])
      .filter((task) => task.jobIteration === jobIteration);
    return run.length > 0 && run.every(({ status }) => isTerminal(status.state));
  }

  /** Like `usersOf`, but also those services that keep it at no home. */
  mountersOf(name: string): readonly User[] {
    const slots = new Map<ServiceId, number>();
    for (const id of this.#declared.get(name) ?? NONE) slots.set(id, 1);
    for (const { task, volume } of this.#uses.get(name)?.values() ?? NONE) {
      if (volume.perSlot) slots.set(task.serviceId, task.slot);
    }
    return [...slots]
      .sort(([a], [b]) => (a < b ? -1 : 1))
      .flatMap(([id, slot]) => {
        const service = this.#services.get(id);
        if (service === undefined) return [];
        // A one-off run that has ended is kept for its exit code, and never starts again.
        if (runOf(service.spec) !== undefined && this.isFinishedJob(service)) return [];
        const volume = trackedVolumesOf(service, slot, this).find((one) => one.name === name);
        return volume === undefined ? [] : [{ service, slot, volume }];
      });
  }

  /** These volumes, and the others that their services keep at a home, in the order of their names. */
  namesBeside(names: readonly string[]): readonly string[] {
    const beside = names
      .flatMap((name) => this.usersOf(name))
      .flatMap(({ service, slot }) =>
        trackedVolumesOf(service, slot, this).filter((one) => needsHome(service.spec, one)),
      );
    return [...new Set([...names, ...beside.map(({ name }) => name)])].sort(compareNames);
  }

  /** Oldest first. */
  movesOf(name: string): readonly VolumeMove[] {
    const moves = this.#moves.get(name);
    if (moves === undefined) return NONE;
    return [...moves.values()].sort(
      (a, b) => a.meta.createdMs - b.meta.createdMs || (a.id < b.id ? -1 : 1),
    );
  }

  homeOf(name: string): VolumeHome | undefined {
    return this.homes.get(name);
  }

  backupOf(name: string): VolumeBackup | undefined {
    return this.backups.get(name);
  }

  allBackups(): Iterable<VolumeBackup> {
    return this.backups.values();
  }

  recordedCopiesOf(name: string): readonly VolumeCopy[] {
    const copies = this.#copies.get(name);
    return copies === undefined
      ? NONE
      : [...copies.values()].sort((a, b) => (a.id < b.id ? -1 : 1));
  }

  nodes(): Iterable<Node> {
    return this.#nodes.values();
  }

  #putPolicy(waits: boolean): void {
    if (waits === this.waitsForVolumes) return;
    this.waitsForVolumes = waits;
    for (const name of this.names()) this.touched.add(name);
    this.revision++;
  }

  #putAwaited(cluster: Cluster | undefined): void {
    const { awaitedVolumes = [] } = cluster ?? {};
    if (awaitedVolumes.length + this.awaited.size === 0) return;
    this.awaited = new Map(awaitedVolumes.map((one) => [one.name, one]));
    this.revision++;
  }

  #putHome(name: string, home: VolumeHome | undefined): void {
    if (home === undefined) this.homes.delete(name);
    else this.homes.set(name, home);
    this.#keepers.delete(name);
    this.touched.add(name);
    this.revision++;
  }

  #putCopy({ id, volume }: VolumeCopy, after: VolumeCopy | undefined): void {
    if (after === undefined) deleteFrom(this.#copies, volume, id);
    else cached(this.#copies, volume, () => new Map()).set(id, after);
    this.touched.add(volume);
    this.revision++;
  }

  /** The advice for a lost volume depends on which nodes are ready, and take tasks. */
  #touchFaulty(): void {
    for (const name of this.homes.keys()) this.#touchIfFaulty(name);
  }

  #touchIfFaulty(name: string): void {
    if (this.homes.get(name)?.fault !== undefined) this.touched.add(name);
  }

  #putMove(move: VolumeMove): void {
    for (const { name } of move.volumes) {
      cached(this.#moves, name, () => new Map()).set(move.id, move);
      this.#touchIfFaulty(name);
    }
    this.revision++;
  }

  #removeMove({ id, volumes }: VolumeMove): void {
    for (const { name } of volumes) deleteFrom(this.#moves, name, id);
    this.revision++;
  }

  #putSpec(id: ServiceId, version: number, spec: ServiceSpec, mayHaveData = false): void {
    const isLocal =
      mountsLocalVolume(withPlainVolumes(spec)) || localDataOf(spec, id, 1).length > 0;
    if (isLocal || mayHaveData || writtenBy({ id, spec }).length > 0)
      cached(this.#specs, id, () => new Map()).set(version, spec);
  }

  #removeSpec({ serviceId, specVersion }: SpecRevision): void {
    deleteFrom(this.#specs, serviceId, specVersion);
    if (!this.#specs.has(serviceId)) this.#undeclare(serviceId);
  }

  #putService(service: Service): void {
    const { id, spec, specVersion } = service;
    this.arrivals.putService(service);
    this.#putSpec(id, specVersion, spec, service.hasUncheckedVolumes);
    this.followers.put(id, service);
    if (!this.#specs.has(id)) return;
    if (this.#services.get(id)?.hasUncheckedVolumes) this.revision++;
    const isSameSpec = this.#services.get(id)?.specVersion === specVersion;
    if (!isSameSpec) this.#undeclare(id);
    this.#services.set(id, service);
    if (isSameSpec) return;
    for (const { name } of localDataOf(spec, id, 1)) {
      cached(this.#declared, name, () => new Set()).add(id);
      this.touched.add(name);
    }
    this.revision++;
  }

  #removeService(service: Service): void {
    const { id } = service;
    this.arrivals.removeService(service);
    this.followers.put(id, undefined);
    this.#undeclare(id);
  }

  #undeclare(id: ServiceId): void {
    const service = this.#services.get(id);
    if (service === undefined) return;
    this.#services.delete(id);
    for (const { name } of localDataOf(service.spec, id, 1)) {
      deleteFrom(this.#declared, name, id);
      this.touched.add(name);
    }
    for (const volumes of this.#taskVolumes.get(id)?.values() ?? NONE) {
      for (const { name } of volumes) this.touched.add(name);
    }
    this.revision++;
  }
}

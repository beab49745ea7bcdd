/** A VolumeMachine whose volumes are folders on a disk in memory. A folder is a set of writes. */
import { createHash } from "node:crypto";
import { dirname } from "node:path";
import type { Observed, RunnableTask, Runtime } from "../../../../agent/runtime/runtime.ts";
import type { NewVolume, RuntimeVolumes } from "../../../../agent/runtime/runtime-volumes.ts";
import type { Disk } from "../../../../agent/volumes/disk.ts";
import {
  CREATOR_LABEL,
  createdIdentity,
  folderIdentity,
  MISSING,
  markedIdentity,
} from "../../../../shared/domain/volumes/volume-identity.ts";
import type { Clock } from "../../../../shared/util/clock.ts";
import type { TaskId } from "../../../../shared/util/ids.ts";
import { VolumeMachine } from "../../../lib/volume-machine.ts";
import { Copy, type Ledger, lastOf } from "./ledger.ts";

export class Folder extends Copy {
  id = "";
  changedMs = 0;
  /** True if it has a file of the checkout, besides any writes. */
  isSupplied = false;

  get hasContent(): boolean {
    return this.isSupplied || this.writes.size > 0;
  }
}

/** A container of `docker run`, or of the Swarm. */
export interface OtherContainer {
  readonly volumes: readonly string[];
  readonly mayWrite: boolean;
  /** Only the Swarm's containers write. */
  readonly labels?: Readonly<Record<string, string>>;
  isRunning: boolean;
}

export const BYTES_PER_WRITE = 1_000;
const ANONYMOUS = { labels: { "com.docker.volume.anonymous": "" }, options: {} };
const BASE = "/var/lib/docker/volumes";
const pathOf = (name: string): string => `${BASE}/${name}/_data`;

export class DiskMachine extends VolumeMachine {
  readonly hostname: string;
  readonly engineVolumes = new Map<string, NewVolume>();
  /** By name. */
  readonly others = new Map<string, OtherContainer>();
  /** The labels of the tasks' containers. */
  readonly labels = new Map<TaskId, Readonly<Record<string, string>>>();
  /** Returns the paths of an image's `VOLUME`. */
  volumesOfImage: (image: string) => readonly string[] = () => [];
  /** Returns what an image has at its `VOLUME`. */
  filesOfImage: (image: string) => "none" | { readonly digest: string } = () => "none";
  /** The images that the engine is still pulling for a question of the leader. */
  readonly pulling = new Set<string>();
  /** The names of the volumes that the engine has made for each container. */
  readonly #anonymous = new Map<TaskId, readonly string[]>();
  readonly #folders = new Map<string, Folder>();
  readonly #files = new Map<string, string>();
  readonly #clock: Clock;
  readonly #ledger: Ledger;
  #made = 0;

  constructor(hostname: string, clock: Clock, ledger: Ledger) {
    super(clock);
    this.hostname = hostname;
    this.#clock = clock;
    this.#ledger = ledger;
    this.stopMs = 500;
  }

  /** A VolumeMachine has its identities under the name that a Runtime has for its volumes. */
  get runtime(): Runtime {
    return new Proxy(this, {
      get: (machine, key) =>
        key === "volumes" ? machine.engine : (machine[key]?.bind?.(machine) ?? machine[key]),
    });
  }

  folderAt(path: string): Folder | undefined {
    return this.#folders.get(path);
  }

  folderOf(name: string): Folder | undefined {
    return this.#folders.get(pathOf(name));
  }

  get copies(): readonly Folder[] {
    return [...this.#folders.values()];
  }

  /** Names a volume once for each container that runs and writes it. */
  get written(): readonly string[] {
    const others = [...this.others.values()].filter(({ isRunning, labels }) => isRunning && labels);
    return [...this.volumesInUse(), ...others.flatMap(({ volumes }) => volumes)];
  }

  override async volumeIdentity(name: string): Promise<string> {
    const settings = this.engineVolumes.get(name);
    if (settings === undefined) return MISSING;
    const creator = settings.labels[CREATOR_LABEL];
    return creator ? markedIdentity(creator) : createdIdentity(this.folderOf(name)?.changedMs ?? 0);
  }

  override readonly folderIdentity = async (path: string): Promise<string> => {
    const folder = this.#folders.get(path);
    if (folder === undefined) return MISSING;
    return folderIdentity(
      { Kind: "folder", HasContent: folder.hasContent },
      `${this.hostname}-${folder.id}`,
    );
  };

  override async prepare(runnable: RunnableTask): Promise<Observed> {
    const observed = await super.prepare(runnable);
    const { task } = runnable;
    const container = this.containers.get(task.id);
    const named = container.mounts.filter(({ Source }) => Source);
    for (const { Type, Source, VolumeOptions } of named) {
      if (Type === "bind") this.#makeFolder(Source);
      else this.#create(Source, { labels: VolumeOptions?.Labels ?? {}, options: {} });
    }
    const targets = container.mounts.map(({ Target }) => Target);
    const anonymous = [...new Set([...targets, ...this.volumesOfImage(container.image)])]
      .filter((path) => !named.some(({ Target }) => Target === path))
      .map((Target) => {
        const Source = createHash("sha256")
          .update(task.id + Target)
          .digest("hex");
        this.#create(Source, ANONYMOUS);
        return { Type: "volume", Source, Target };
      });
    container.mounts = [...named, ...anonymous];
    this.#anonymous.set(
      task.id,
      anonymous.map(({ Source }) => Source),
    );
    this.labels.set(task.id, { "com.docker.swarm.service.id": task.serviceId });
    return observed;
  }

  override async start(taskId: TaskId): Promise<Observed> {
    const container = this.containers.get(taskId);
    if (container === undefined) throw new Error("No such container");
    const volumes = container.mounts.flatMap(({ Type, Source }) => (Type === "bind" ? [] : Source));
    this.#begin(volumes, `${container.service} on ${this.hostname}`);
    return this.#withVolumes(await super.start(taskId));
  }

  override async inspect(taskId: TaskId): Promise<Observed | undefined> {
    const observed = await super.inspect(taskId);
    return observed && this.#withVolumes(observed);
  }

  override async list(): Promise<readonly Observed[]> {
    return (await super.list()).map((observed) => this.#withVolumes(observed));
  }

  #withVolumes(observed: Observed): Observed {
    const mounts = this.containers.get(observed.taskId)?.mounts ?? [];
    const volumes = mounts.flatMap(({ Type, Source, Target }) =>
      Type === "volume" ? [[Target, Source]] : [],
    );
    if (volumes.length === 0 || observed.state === "created") return observed;
    return { ...observed, startedMs: 0, volumeNames: Object.fromEntries(volumes) };
  }

  /** The data in an anonymous volume end with their task, as in Swarm. */
  override async remove(
    taskId: TaskId,
    _signal?: AbortSignal,
    keepsVolumes = false,
  ): Promise<void> {
    await super.remove(taskId);
    for (const name of keepsVolumes ? [] : (this.#anonymous.get(taskId) ?? [])) {
      const folder = this.folderOf(name);
      if (folder === undefined || this.#mounters(name).length > 0) continue;
      folder.doomed = folder.writes;
      this.#remove(name);
    }
  }

  /** As `docker run`, or as the Swarm. */
  runOther(name: string, container: OtherContainer): void {
    for (const volume of container.volumes) this.#create(volume, { labels: {}, options: {} });
    this.others.set(name, container);
    if (container.labels) this.#begin(container.volumes, `the Swarm's task on ${this.hostname}`);
  }

  #begin(volumes: readonly string[], who: string): void {
    for (const volume of volumes) {
      const folder = this.folderOf(volume);
      if (folder === undefined) throw new Error(`${pathOf(volume)}: no such file or directory`);
      this.#ledger.start(volume, folder, who);
    }
  }

  /** As `mkdir -p`. */
  makeByHand(path: string): void {
    this.#makeFolder(path);
    this.folders.set(path, "");
  }

  /** As `git checkout`. */
  supply(path: string): void {
    this.makeByHand(path);
    this.#folders.get(path).isSupplied = true;
  }

  /** As `rm -r` for a path, and as `docker volume rm` for a name. */
  async deleteByHand(source: string): Promise<void> {
    const folder = this.folderAt(source) ?? this.folderOf(source);
    if (folder === undefined) return;
    this.#ledger.allowDeletion(folder);
    this.#ledger.lose(folder);
    this.folders.delete(source);
    if (!this.#folders.delete(source)) await this.engine.remove(source);
  }

  powerOff(): void {
    this.endAll(255);
    for (const other of this.others.values()) other.isRunning = false;
  }

  /** As `docker volume prune --all`. Only a volume under a name that services use is asked for. */
  prune(isCurrent: (name: string) => boolean): void {
    for (const [name, settings] of this.engineVolumes) {
      if (settings.survivesPrune || this.#mounters(name).length > 0) continue;
      const folder = this.folderOf(name);
      if (folder !== undefined && isCurrent(name)) folder.doomed = folder.writes;
      this.#remove(name);
    }
  }

  #mounters(name: string) {
    const tasks = [...this.containers]
      .filter(([, { mounts }]) => mounts.some(({ Source }) => Source === name))
      .map(([id, { state }]) => ({ id, state, isTask: true, mayWrite: true }));
    const others = [...this.others]
      .filter(([, { volumes }]) => volumes.includes(name))
      .map(([id, { isRunning, mayWrite, labels }]) => {
        const swarmService = labels?.["com.docker.swarm.service.name"];
        return {
          id,
          state: isRunning ? "running" : "exited",
          isTask: false,
          mayWrite,
          swarmService,
        };
      });
    return [...tasks, ...others];
  }

  #create(name: string, settings: NewVolume): void {
    if (this.engineVolumes.has(name)) return;
    this.engineVolumes.set(name, settings);
    this.#makeFolder(pathOf(name));
  }

  #makeFolder(path: string): void {
    if (this.#folders.has(path)) return;
    const folder = Object.assign(new Folder(), {
      id: String(++this.#made),
      changedMs: this.#clock.now(),
    });
    this.#folders.set(path, folder);
    this.#ledger.copies.add(folder);
  }

  #remove(name: string): void {
    const folder = this.folderOf(name);
    if (folder !== undefined) this.#ledger.delete(folder, `${name} on ${this.hostname}`);
    this.#folders.delete(pathOf(name));
    this.engineVolumes.delete(name);
    this.#onRemoval?.(name);
  }

  #onRemoval: ((name: string) => void) | undefined;

  readonly engine: RuntimeVolumes = {
    root: "",
    followRemovals: (listener, signal) => {
      this.#onRemoval = (name) => signal.aborted || listener(name);
      return new Promise((resolve) => signal.addEventListener("abort", () => resolve()));
    },
    basePath: async () => BASE,
    rootUid: async () => 0,
    find: async (name) => {
      const settings = this.engineVolumes.get(name);
      if (settings === undefined) return undefined;
      const { labels, options } = settings;
      return { labels, options, identity: await this.volumeIdentity(name), hostPath: pathOf(name) };
    },
    list: (signal) =>
      Promise.all(
        [...this.engineVolumes.keys()].map(async (name) => ({
          name,
          ...(await this.engine.find(name, signal)),
        })),
      ),
    create: async (name, settings) => this.#create(name, settings),
    remove: async (name) => {
      const mounters = this.#mounters(name);
      if (!mounters.every(({ isTask, state }) => isTask && state === "exited")) return false;
      for (const { id } of mounters) this.containers.delete(id as TaskId);
      this.#remove(name);
      return true;
    },
    otherNodesWriter: async (name) => {
      const writer = [...this.others].find(
        ([, { volumes, labels, isRunning }]) => isRunning && labels && volumes.includes(name),
      );
      return writer && { title: `container ${writer[0]}`, isTask: false, mayWrite: true };
    },
    users: async (name) =>
      this.#mounters(name)
        .filter(({ state }) => state === "running")
        .map(({ id, state: _, ...user }) => ({ title: `container ${id}`, ...user })),
  };

  readonly disk: Disk = {
    reach: async (_root, path) => path,
    requireAccess: async () => {},
    freeBytes: async () => 2 ** 40,
    folderIdOf: async (path) => this.#folders.get(path)?.id,
    createdMsOf: async (path) => (this.#folders.has(path) ? 0 : undefined),
    isEmpty: async (path) => !this.#folders.get(path)?.writes.size,
    makeFolder: async (path) => this.#makeFolder(path),
    moveFolder: async (from, to) => {
      const [folder, replaced] = [this.#folders.get(from), this.#folders.get(to)];
      if (folder === undefined) throw new Error(`ENOENT: rename ${from}`);
      if (replaced?.writes.size) throw new Error(`ENOTEMPTY: rename ${from} -> ${to}`);
      if (replaced !== undefined) this.#ledger.copies.delete(replaced);
      folder.changedMs = this.#clock.now();
      this.#folders.delete(from);
      this.#folders.set(to, folder);
    },
    measure: async (path) => {
      const writes = this.#folders.get(path)?.writes ?? new Set();
      const lastWriteMs = lastOf(writes)?.atMs ?? 0;
      return { bytes: writes.size * BYTES_PER_WRITE, files: writes.size, lastWriteMs };
    },
    survey: async ({ path, subpath, beforeMs = Infinity }) => {
      const folder = this.#folders.get(path);
      const writes = [...(folder?.writes ?? [])].filter(
        ({ volume, atMs }) => atMs <= beforeMs && `/${volume}/`.startsWith(`${subpath}/`),
      );
      const files = writes.length + (folder?.isSupplied ? 1 : 0);
      const size = {
        bytes: files * BYTES_PER_WRITE,
        files,
        lastWriteMs: Math.floor(lastOf(writes)?.atMs ?? 0),
      };
      const birth = folder && `${this.hostname}-${folder.id}`;
      const projectPath = /\/shop\/(.+)$/.exec(path)?.[1];
      const hasData = writes.length > 0;
      return { birth, device: 1, projectPath, size, hasData, isPartial: false, newestMs: 0 };
    },
    flush: async () => {},
    readText: async (path) => this.#files.get(path),
    writeText: async (path, text) => void this.#files.set(path, text),
    removeFile: async (path) => void this.#files.delete(path),
    namesIn: (path) =>
      [...this.#files.keys()]
        .filter((file) => dirname(file) === path)
        .map((file) => file.slice(path.length + 1)),
  };
}

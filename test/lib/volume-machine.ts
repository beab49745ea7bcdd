/** A runtime in memory that keeps volumes as an engine does, and records who ran with them. */
import type { Observed, RunnableTask, Runtime, RuntimeEvent } from "../../agent/runtime/runtime.ts";
import { TaskRejected } from "../../agent/runtime/runtime.ts";
import type { Mount } from "../../shared/domain/spec.ts";
import {
  CREATOR_LABEL,
  MISSING,
  markedIdentity,
} from "../../shared/domain/volumes/volume-identity.ts";
import { sleep } from "../../shared/node/sleep.ts";
import type { Clock } from "../../shared/util/clock.ts";
import type { TaskId } from "../../shared/util/ids.ts";

interface Container {
  readonly service: string;
  readonly image: string;
  mounts: readonly Mount[];
  state: Observed["state"];
  exitCode: number;
}

export class VolumeMachine implements Runtime {
  readonly name = "fake";
  /** Identities by name. */
  readonly volumes = Object.assign(new Map<string, string>(), { find: async () => undefined });
  /** Identities by path. */
  readonly folders: Map<string, string> = new Map();
  readonly containers: Map<TaskId, Container> = new Map();
  /** The most containers of one service that ran with one volume at the same time. */
  mostWriters = 0;
  /** How long a stop takes. */
  stopMs = 0;
  lacksImages = false;
  readonly #clock: Clock;
  #onEvent: (event: RuntimeEvent) => void = () => {};

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  get running(): readonly string[] {
    const all = [...this.containers.values()];
    return all.filter(({ state }) => state === "running").map(({ service }) => service);
  }

  volumesInUse(): readonly string[] {
    const running = [...this.containers.values()].filter(({ state }) => state === "running");
    const mounts = running.flatMap((container) => container.mounts);
    return mounts.flatMap(({ Type, Source = "" }) => (Type === "volume" ? [Source] : []));
  }

  /** Ends every container, as a crash or a power cut does. */
  endAll(exitCode: number): void {
    for (const taskId of this.containers.keys()) this.end(taskId, exitCode);
  }

  end(taskId: TaskId, exitCode: number): void {
    const container = this.containers.get(taskId);
    if (container?.state !== "running") return;
    Object.assign(container, { state: "exited", exitCode });
    this.#onEvent({ kind: "changed", taskId });
  }

  async volumeIdentity(name: string): Promise<string> {
    return this.volumes.get(name) ?? MISSING;
  }

  readonly folderIdentity = async (path: string): Promise<string> =>
    this.folders.get(path) ?? MISSING;

  async prepare({ task, spec, beforeCreate }: RunnableTask): Promise<Observed> {
    if (this.lacksImages) throw new TaskRejected("No such image");
    await beforeCreate?.();
    const mounts = spec.TaskTemplate?.ContainerSpec?.Mounts ?? [];
    for (const { Type, Source = "", BindOptions } of mounts) {
      if (Type !== "bind" || this.folders.has(Source)) continue;
      if (!BindOptions?.CreateMountpoint) throw new TaskRejected("bind source path does not exist");
      this.folders.set(Source, `empty:${task.id}`);
    }
    for (const { Type, Source = "", VolumeOptions } of mounts) {
      if (Type === "bind" || this.volumes.has(Source)) continue;
      const creator = VolumeOptions?.Labels?.[CREATOR_LABEL];
      this.volumes.set(
        Source,
        creator === undefined ? `created:${task.id}` : markedIdentity(creator),
      );
    }
    this.containers.set(task.id, {
      service: task.serviceName,
      image: spec.TaskTemplate?.ContainerSpec?.Image ?? "",
      mounts,
      state: "created",
      exitCode: 0,
    });
    return this.#observe(task.id) as Observed;
  }

  async start(taskId: TaskId): Promise<Observed> {
    const container = this.containers.get(taskId) as Container;
    container.state = "running";
    for (const { Source } of container.mounts) {
      const writers = [...this.containers.values()].filter(
        ({ state, service, mounts }) =>
          state === "running" &&
          service === container.service &&
          mounts.some((mount) => mount.Source === Source),
      );
      this.mostWriters = Math.max(this.mostWriters, writers.length);
    }
    return this.#observe(taskId) as Observed;
  }

  async inspect(taskId: TaskId): Promise<Observed | undefined> {
    return this.#observe(taskId);
  }

  async stop(taskId: TaskId): Promise<void> {
    await sleep(this.#clock, this.stopMs);
    const container = this.containers.get(taskId);
    if (container !== undefined) container.state = "exited";
  }

  async remove(taskId: TaskId): Promise<void> {
    this.containers.delete(taskId);
  }

  async list(): Promise<readonly Observed[]> {
    return [...this.containers.keys()].flatMap((id) => this.#observe(id) ?? []);
  }

  watch(onEvent: (event: RuntimeEvent) => void): { close(): void } {
    this.#onEvent = onEvent;
    return { close: () => {} };
  }

  describe(): never {
    throw new Error("the test describes its nodes");
  }

  async usage(): Promise<readonly never[]> {
    return [];
  }

  async *logs(): AsyncIterable<never> {}

  containerIdOf = (taskId: TaskId): string => taskId;

  #observe(taskId: TaskId): Observed | undefined {
    const container = this.containers.get(taskId);
    if (container === undefined) return undefined;
    const { state, exitCode } = container;
    const times = { startedMs: null, finishedMs: null };
    const rest = { pid: 1, health: "none", oomKilled: false, error: "", ports: [] } as const;
    const containerId = this.containerIdOf(taskId);
    return { taskId, containerId, state, exitCode, ...times, ...rest };
  }
}

/** Finds, makes and removes the engine's named volumes. */

import { setTimeout as pause } from "node:timers/promises";
import type { Task } from "../../../shared/domain/objects.ts";
import { predecessorIdOf } from "../../../shared/domain/tasks/successor.ts";
import { parseCopyName } from "../../../shared/domain/volumes/copy-names.ts";
import { parseFolderName } from "../../../shared/domain/volumes/folders.ts";
import { mountsOf } from "../../../shared/domain/volumes/kept-mounts.ts";
import { boundFolderOf, isLocalDriver } from "../../../shared/domain/volumes/local-volumes.ts";
import { isMountFailure } from "../../../shared/domain/volumes/mount-failure.ts";
import { namesOtherStorage, originalName } from "../../../shared/domain/volumes/substitutes.ts";
import {
  CREATOR_LABEL,
  createdIdentity,
  EXTERNAL,
  MISSING,
  markedIdentity,
  UNMARKED,
} from "../../../shared/domain/volumes/volume-identity.ts";
import { hostRoot } from "../../../shared/node/host-root.ts";
import { backoffMs } from "../../../shared/util/backoff.ts";
import { plainPath } from "../../../shared/util/plain-path.ts";
import { speaks } from "../../engine/address.ts";
import { type EngineClient, EngineError, jsonLines } from "../../engine/client-driver.ts";
import type { EngineEvent } from "../../engine/engine-types.ts";
import type { EngineWrites } from "../../engine/writes/engine-writes-driver.ts";
import type { NotedVolume } from "../../engine/writes/write-note.ts";
import { isSeenEmpty } from "../../paths/empty-folder-driver.ts";
import { type RunnableTask, TaskRejected } from "../runtime.ts";
import type {
  MountedVolume,
  NamedVolume,
  NewVolume,
  RuntimeVolume,
  RuntimeVolumes,
  VolumeUser,
} from "../runtime-volumes.ts";
import type { ContainerFiles } from "./container-files-driver.ts";
import { NODE_LABEL, TASK_LABEL, taskTemplate } from "./container-plan.ts";

interface EngineVolume {
  readonly Name?: string;
  readonly Driver?: string;
  readonly Options?: Readonly<Record<string, string>> | null;
  readonly Labels?: Readonly<Record<string, string>> | null;
  readonly CreatedAt?: string;
  readonly Mountpoint?: string;
}

interface ListedContainer {
  readonly Id: string;
  readonly Names?: readonly string[] | null;
  readonly State?: string;
  readonly Created?: number;
  readonly Labels?: Readonly<Record<string, string>> | null;
  readonly Mounts?: readonly ListedMount[] | null;
}

interface ListedMount {
  readonly Name?: string;
  readonly Source?: string;
  readonly Destination?: string;
  readonly RW?: boolean;
}

/** A Docker Swarm keeps the ended containers of a service that has moved to Skep. */
const SERVICE_NAME_LABEL = "com.docker.swarm.service.name";
const SWARM_TASK_LABEL = "com.docker.swarm.task.id";
/** Before Docker 23, `CreatedAt` changes with each new file at the top of the volume. */
const STABLE_TIME_SINCE = "1.42";
/** In every other state, such as paused or restarting, a container may still write. */
const ENDED = ["exited", "stopped", "dead", "removing"];
const NEVER_STARTED = ["created", "configured", "initialized"];
/** The engine answers when it has deleted all files. */
const REMOVAL_TIMEOUT_MS = 3_600_000;
const RETRY = { firstMs: 20, mostMs: 2_000 };
/** The attempts to remove a volume whose containers are on their way out take about half a minute. */
const MAX_REMOVALS = 20;

const pathOf = (name: string): string => `/volumes/${encodeURIComponent(name)}`;

/**
 * Docker's prune spares each volume that has options. These bind the volume's folder onto itself,
 * so the volume is still a plain folder, which `docker volume rm` deletes.
 */
function selfBinding(basePath: string, name: string): Readonly<Record<string, string>> {
  return { type: "none", o: "bind", device: `${basePath}/${name}/_data` };
}

function isSelfBound({ Name = "", Options }: EngineVolume): boolean {
  return Options?.["device"]?.endsWith(`/volumes/${Name}/_data`) === true && !!parseCopyName(Name);
}

function titleOf({ Id, Names }: ListedContainer): string {
  return `container ${Names?.[0]?.replace(/^\//, "") ?? Id.slice(0, 12)}`;
}

export class EngineVolumes implements RuntimeVolumes {
  readonly root: string = hostRoot();
  readonly #client: EngineClient;
  readonly #files: Pick<ContainerFiles, "rootOnHost">;
  readonly #writes: EngineWrites | undefined;

  constructor(
    client: EngineClient,
    files: Pick<ContainerFiles, "rootOnHost">,
    writes?: EngineWrites,
  ) {
    this.#client = client;
    this.#files = files;
    this.#writes = writes;
  }

  async identity(name: string, signal: AbortSignal): Promise<string> {
    return (await this.find(name, signal))?.identity ?? MISSING;
  }

  /**
   * Lets the engine mount a successor's volumes once, if one has a subpath, or options such as a
   * server or a device. Otherwise the engine finds their faults at the start, after the old task's stop.
   * @throws TaskRejected if such a volume can't be mounted
   */
  async tryMounts(runnable: RunnableTask, containerId: string, signal: AbortSignal): Promise<void> {
    if (predecessorIdOf(runnable.task) === undefined) return;
    const mounts = runnable.spec.TaskTemplate?.ContainerSpec?.Mounts ?? [];
    let mayFail = false;
    for (const { Type, Source, VolumeOptions } of mounts) {
      const volume = Type === "volume" && Source ? await this.#inspect(Source, signal) : undefined;
      if (volume === undefined) continue;
      // A plugin may give its volume to one node at a time.
      if (volume.Driver !== "local") return;
      mayFail ||= volume.Options?.["device"] !== undefined || VolumeOptions?.Subpath !== undefined;
    }
    if (!mayFail) return;
    // The engine mounts the volumes to look for a file. That it finds none is the good answer.
    const request = { query: { path: "/.skep-no-such-file" }, expected: [404] };
    try {
      await this.#client.call("GET", `/containers/${containerId}/archive`, request, signal);
    } catch (error) {
      if (!(error instanceof EngineError)) throw error;
      // The route has limits that a start does not have, such as with read-only mounts.
      if (isMountFailure(error.message)) throw new TaskRejected(error.message, { cause: error });
    }
  }

  /** Runs the call that creates a task's container, and with it the volumes that are missing. */
  async createWith<Result>(
    runnable: RunnableTask,
    create: () => Promise<Result>,
    signal: AbortSignal,
  ): Promise<Result> {
    await this.markOwned(runnable, signal);
    await this.#createShares(runnable, signal);
    const mounts = taskTemplate(runnable).ContainerSpec?.Mounts ?? [];
    const local = mounts.flatMap(({ Source: name, VolumeOptions }) => {
      const { Name: driver, Options: options = {} } = VolumeOptions?.DriverConfig ?? {};
      return name && (driver || "local") === "local" ? [{ name, options }] : [];
    });
    return this.#createDurably(local, () => this.#fillDurably(runnable, create, signal), signal);
  }

  /** Docker copies the image's files into each empty volume, and never finishes a copy that was cut. */
  async #fillDurably<Result>(
    runnable: RunnableTask,
    create: () => Promise<Result>,
    signal: AbortSignal,
  ): Promise<Result> {
    if (this.#writes === undefined) return create();
    const names: string[] = [];
    const { Mounts = [] } = taskTemplate(runnable).ContainerSpec ?? {};
    for (const { Type, Source, VolumeOptions } of Mounts) {
      if (Type !== "volume" || !Source || VolumeOptions?.NoCopy) continue;
      await this.#writes.awaitVolumes([Source], signal);
      const found = await this.#inspect(Source, signal);
      const { Name, Options } = VolumeOptions?.DriverConfig ?? {};
      const volume = found ?? { Driver: Name || "local", Options };
      if (volume.Driver !== "local" || volume.Options?.["device"] !== undefined) continue;
      if (!found || (await isSeenEmpty(this.root + found.Mountpoint))) names.push(Source);
    }
    if (names.length === 0) return create();
    return this.#writes.during({ kind: "fill", names }, create, signal);
  }

  /** The engine syncs all of a new volume but its options. */
  #createDurably<Result>(
    all: readonly NotedVolume[],
    create: () => Promise<Result>,
    signal: AbortSignal,
  ): Promise<Result> {
    const volumes = all.filter(({ options }) => Object.keys(options).length > 0);
    if (this.#writes === undefined || volumes.length === 0) return create();
    return this.#writes.during({ kind: "volumes", volumes }, create, signal);
  }

  /** Podman ignores a mount's labels, and a team's next task would refuse a volume without its mark. */
  async markOwned({ spec, volumeOwners }: RunnableTask, signal: AbortSignal): Promise<void> {
    if (volumeOwners === undefined || !(await this.#client.isPodman(signal))) return;
    for (const [at, { Source, VolumeOptions = {} }] of mountsOf(spec).entries()) {
      const { Labels: labels = {}, DriverConfig: { Name, Options: options = {} } = {} } =
        VolumeOptions;
      if (Source && volumeOwners[at] && isLocalDriver(Name, options))
        await this.create(Source, { labels, options }, signal);
    }
  }

  ignoresMountOptions(signal: AbortSignal): Promise<boolean> {
    return this.#client.isPodman(signal);
  }

  async #createShares({ spec }: RunnableTask, signal: AbortSignal): Promise<void> {
    const shares = mountsOf(spec).filter((mount) => namesOtherStorage(mount, {}));
    if (shares.length === 0 || !(await this.ignoresMountOptions(signal))) return;
    for (const { Source, VolumeOptions: { Labels: labels = {}, DriverConfig } = {} } of shares)
      if (Source)
        await this.create(Source, { labels, options: DriverConfig?.Options ?? {} }, signal);
  }

  #inspect(name: string, signal: AbortSignal): Promise<EngineVolume | undefined> {
    return this.#client.call("GET", pathOf(name), { expected: [404] }, signal);
  }

  async basePath(signal: AbortSignal): Promise<string> {
    const info = await this.#client.call<{ DockerRootDir: string }>("GET", "/info", {}, signal);
    return `${info.DockerRootDir}/volumes`;
  }

  async rootUid(signal: AbortSignal): Promise<number> {
    return (await this.#files.rootOnHost(signal))?.uid ?? 0;
  }

  async find(name: string, signal: AbortSignal): Promise<RuntimeVolume | undefined> {
    const volume = await this.#inspect(name, signal);
    return volume && (await this.#describe(volume, signal));
  }

  async lastUsedName(name: string, signal: AbortSignal): Promise<string> {
    const hasEnded = ({ State = "" }: ListedContainer): number => Number(ENDED.includes(State));
    const names = (await this.#containers(signal))
      .filter(({ Labels, State = "" }) => Labels?.[TASK_LABEL] && !NEVER_STARTED.includes(State))
      .sort((a, b) => hasEnded(a) - hasEnded(b) || (b.Created ?? 0) - (a.Created ?? 0))
      .flatMap(({ Mounts }) => Mounts ?? [])
      .map(({ Name = "" }) => Name);
    return names.find((used) => originalName(used) === name) ?? name;
  }

  async list(signal: AbortSignal): Promise<readonly NamedVolume[]> {
    type Listed = { readonly Volumes?: readonly EngineVolume[] | null };
    const { Volumes } = await this.#client.call<Listed>("GET", "/volumes", {}, signal);
    const all: NamedVolume[] = [];
    for (const volume of Volumes ?? []) {
      all.push({ name: volume.Name ?? "", ...(await this.#describe(volume, signal)) });
    }
    return all;
  }

  async followRemovals(listener: (name: string) => void, signal: AbortSignal): Promise<void> {
    // Docker says `destroy`, and Podman one of the others.
    const filters = JSON.stringify({ type: ["volume"], event: ["destroy", "remove", "prune"] });
    const request = { query: { filters }, timeoutMs: 0 };
    const events = await this.#client.stream("GET", "/events", request, signal);
    for await (const { Actor } of jsonLines<EngineEvent>(events))
      listener(Actor?.ID || (Actor?.Attributes?.["name"] ?? ""));
  }

  async #describe(given: EngineVolume, signal: AbortSignal): Promise<RuntimeVolume> {
    const volume = isSelfBound(given) ? { ...given, Options: null } : given;
    return {
      identity: await this.#identityOf(volume, signal),
      hostPath: volume.Mountpoint ?? "",
      boundPath: boundFolderOf(volume.Driver, volume.Options ?? undefined),
      labels: volume.Labels ?? {},
      options: volume.Options ?? {},
    };
  }

  async #identityOf(volume: EngineVolume, signal: AbortSignal): Promise<string> {
    if (!isLocalDriver(volume.Driver, volume.Options ?? undefined)) return EXTERNAL;
    const creator = volume.Labels?.[CREATOR_LABEL];
    if (creator !== undefined) return markedIdentity(creator);
    const createdMs = Date.parse(volume.CreatedAt ?? "");
    const isStable = speaks(await this.#client.version(signal), STABLE_TIME_SINCE);
    return isStable && Number.isFinite(createdMs) ? createdIdentity(createdMs) : UNMARKED;
  }

  async create(name: string, settings: NewVolume, signal: AbortSignal): Promise<void> {
    if ((await this.find(name, signal)) !== undefined) return;
    // Only Podman has options for a plain folder. They give an empty volume its first owner.
    let DriverOpts = settings.options;
    if (!(await this.#client.isPodman(signal)))
      DriverOpts = settings.survivesPrune ? selfBinding(await this.basePath(signal), name) : {};
    const body = { Name: name, Driver: "local", Labels: settings.labels, DriverOpts };
    const create = (): Promise<void> =>
      this.#client.call("POST", "/volumes/create", { body }, signal);
    await this.#createDurably([{ name, options: DriverOpts }], create, signal);
  }

  /**
   * A container with two volumes is removed for both at once. The engine refuses the second
   * request, and frees the volumes only after the container has left its list. So this tries again.
   */
  async remove(name: string, signal: AbortSignal): Promise<boolean> {
    const mayGo = ({ Labels, State = "" }: ListedContainer): boolean => {
      const taskId = Labels?.[TASK_LABEL] ?? Labels?.[SWARM_TASK_LABEL];
      return State === "removing" || (taskId !== undefined && ENDED.includes(State));
    };
    for (let attempt = 1; !(await this.#removeUnused(name, signal)); attempt++) {
      const mounting = (await this.#containers(signal)).filter(({ Mounts }) =>
        Mounts?.some(({ Name }) => Name === name),
      );
      if (attempt === MAX_REMOVALS || !mounting.every(mayGo)) return false;
      for (const { Id } of mounting) {
        // Another anonymous volume of the container may be one that its service has adopted.
        const request = { expected: [404, 409] };
        await this.#client.call("DELETE", `/containers/${Id}`, request, signal);
      }
      await pause(backoffMs(RETRY, attempt), undefined, { signal });
    }
    return true;
  }

  async #removeUnused(name: string, signal: AbortSignal): Promise<boolean> {
    const request = { expected: [404], timeoutMs: REMOVAL_TIMEOUT_MS };
    try {
      await this.#client.call("DELETE", pathOf(name), request, signal);
      return true;
    } catch (error) {
      if (error instanceof EngineError && error.status === 409) return false;
      throw error;
    }
  }

  async mountedBy(taskId: string, signal: AbortSignal): Promise<readonly MountedVolume[]> {
    const containers = await this.#containers(signal);
    const mounts = containers.find(({ Labels }) => Labels?.[TASK_LABEL] === taskId)?.Mounts ?? [];
    const mounted: MountedVolume[] = [];
    for (const { Name, Destination: target = "", RW } of mounts) {
      // The list of containers has no path for an anonymous volume.
      const hostPath = Name && RW ? (await this.find(Name, signal))?.hostPath : undefined;
      if (hostPath) mounted.push({ target, hostPath });
    }
    return mounted;
  }

  async users(name: string, signal: AbortSignal): Promise<readonly VolumeUser[]> {
    const hostPath = (await this.find(name, signal))?.hostPath;
    if (!hostPath) return [];
    return (await this.#containers(signal)).flatMap((container) => {
      const { Labels, State = "", Mounts } = container;
      if (ENDED.includes(State) || NEVER_STARTED.includes(State)) return [];
      // A bind mount of the volume's folder uses the volume too.
      const mounts = (Mounts ?? []).filter(
        ({ Name, Source }) => Name === name || `${Source}/`.startsWith(`${hostPath}/`),
      );
      if (mounts.length === 0) return [];
      const title = titleOf(container);
      const isTask = Labels?.[TASK_LABEL] !== undefined;
      const mayWrite = mounts.some(({ RW }) => RW !== false);
      const swarmService = isTask ? undefined : Labels?.[SERVICE_NAME_LABEL];
      return [{ title, isTask, mayWrite, ...(swarmService && { swarmService }) }];
    });
  }

  async otherNodesWriter(
    name: string,
    task: Task,
    signal: AbortSignal,
  ): Promise<VolumeUser | undefined> {
    const label = [`${SERVICE_NAME_LABEL}=${task.serviceName}`];
    const request = { query: { filters: JSON.stringify({ label }) } };
    const running = await this.#client.call<readonly ListedContainer[]>(
      "GET",
      "/containers/json",
      request,
      signal,
    );
    const path = parseFolderName(name)?.path;
    const isIt = ({ Name, Source = "" }: ListedMount): boolean =>
      path === undefined ? Name === name : plainPath(Source) === path;
    const writer = running.find(
      ({ Labels, Mounts }) =>
        Labels?.[NODE_LABEL] !== task.nodeId &&
        Mounts?.some((mount) => isIt(mount) && mount.RW !== false),
    );
    const isTask = writer?.Labels?.[TASK_LABEL] !== undefined;
    return writer && { title: titleOf(writer), isTask, mayWrite: true };
  }

  #containers(signal: AbortSignal): Promise<readonly ListedContainer[]> {
    return this.#client.call("GET", "/containers/json", { query: { all: true } }, signal);
  }
}

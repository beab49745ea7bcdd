/**
 * The interface of container runtimes; test/conformance tests them all. Calls are idempotent and
 * find containers by their task label, so an agent can restart at any time.
 */

import type { NodeDescription, Port, RuntimeName, Task } from "../../shared/domain/objects.ts";
import type { ContainerHook, Driver, NetworkSpec, ServiceSpec } from "../../shared/domain/spec.ts";
import type { LogLimit } from "../../shared/domain/specs/log-limit.ts";
import type { PullReason } from "../../shared/domain/task-reasons/container.ts";
import type { TaskReason } from "../../shared/domain/task-reasons/reason.ts";
import type { TaskError } from "../../shared/domain/task-reasons/words.ts";
import type { VolumeOwner } from "../../shared/domain/volumes/volume-identity.ts";
import type { OutputLine } from "../../shared/node/docker-frames.ts";
import type { LogRequest } from "../../shared/node/docker-query.ts";
import type { Instant } from "../../shared/util/clock.ts";
import type { NodeId, TaskId } from "../../shared/util/ids.ts";
import type { PausableTask, Resume } from "./pause/pauses.ts";
import type { RuntimeVolumes } from "./runtime-volumes.ts";

/** The cluster's `TaskDefaults`. */
export interface LogDefaults {
  readonly defaultLogDriver?: Driver | undefined;
  /** Absent: no limit. */
  readonly logLimit?: LogLimit | undefined;
}

/** Templates are already expanded. */
export interface RunnableTask extends LogDefaults {
  readonly task: Task;
  readonly spec: ServiceSpec;
  readonly registryAuth?: Uint8Array;
  /** The image of the task's earlier container, which was removed before its start. */
  readonly imageId?: string | undefined;
  /** The task gets the image of this earlier task, wherever its tag has moved (../task/kept-image.ts). */
  readonly keepsImageOf?: TaskId;
  /** That task's image, in case its container is gone. */
  readonly keptImageId?: string | undefined;
  /** The task's own id, if only the leader knows the image that fits its data, as after a move. */
  readonly movedTaskId?: TaskId;
  readonly secrets: readonly RunnableFile[];
  readonly configs: readonly RunnableFile[];
  /** The owners of teams' volumes, by the indexes of their mounts. */
  readonly volumeOwners?: Readonly<Record<number, VolumeOwner>>;
  /** The task follows one that has run, so its first health check need not wait for its interval. */
  readonly checksEarly?: true;
  /** The task is a preview's, and must not start before the node has closed its way out. */
  readonly isConfined?: true;
  /** Networks that the runtime creates itself. */
  readonly nodeLocalNetworks?: readonly NodeLocalNetwork[];
  /** Absent: the engine knows the spec's networks. */
  readonly networking?: ContainerNetworking;
  /** Called every few seconds while an image arrives. */
  readonly onProgress?: (reason: PullReason) => void;
  /** Called after a pull. Rejects if the container must not be created now. */
  readonly beforeCreate?: () => Promise<void>;
}

/** A bridge or macvlan that each node has separately. */
export interface NodeLocalNetwork {
  readonly id: string;
  readonly spec: NetworkSpec;
}

export interface ContainerNetwork {
  readonly engineNetwork: string;
  readonly ipv4?: string;
  readonly ipv6?: string;
  /** Empty: the engine chooses. */
  readonly macAddress: string;
  /** The engine's name server must forward the queries for these names, even if it knows them. */
  readonly hiddenNames?: readonly string[];
}

export interface ContainerNetworking {
  /**
   * The first is set at creation. Empty: the engine networks in the spec, or the engine's default.
   */
  readonly networks: readonly ContainerNetwork[];
  /** Empty: as in the spec, or the engine's default. */
  readonly nameServers: readonly string[];
  /** The ports of a process on the host's network. */
  readonly env: readonly string[];
  readonly hostPorts: readonly Port[];
  /** Edges connect to this address: the task's on the ingress network, or its host's. */
  readonly siteAddress?: string;
}

export interface RunnableFile {
  readonly id: string;
  readonly target: string;
  readonly uid: number;
  readonly gid: number;
  readonly mode: number;
  readonly data: Uint8Array;
}

export type HealthStatus = "none" | "starting" | "healthy" | "unhealthy";

export interface Observed {
  readonly taskId: TaskId;
  readonly containerId: string;
  readonly state: "created" | "running" | "exited";
  readonly pid: number;
  readonly health: HealthStatus;
  /** While the health is `starting`: the check's start period and one interval, if either is set. */
  readonly startPeriodMs?: number;
  /** While the health is `starting`: the time until the first check, if the engine runs none sooner. */
  readonly firstCheckMs?: number;
  readonly exitCode: number;
  readonly oomKilled: boolean;
  /**
   * Whether the engine or the machine ended after the exit. If the agent missed the exit, it
   * assumes that this stopped the container: the task fails, as interrupted.
   */
  readonly engineEndedSince?: boolean;
  /** This agent saw that somebody told the container to end. */
  readonly wasKilled?: boolean;
  /** The container has never run and never will: it is being removed, or its network is gone. */
  readonly isUnusable?: boolean;
  /** The engine has frozen the container, whose state stays `running`. */
  readonly isPaused?: boolean;
  /** The engine's id of the image. It may be absent if the spec's name allows only one image. */
  readonly imageId?: string;
  /** The container may write a volume. Only this tells of the volumes that its image asks for. */
  readonly writesVolume?: boolean;
  /** The names of the engine's volumes, by their paths in the container. */
  readonly volumeNames?: Readonly<Record<string, string>>;
  readonly error: string;
  readonly startedMs: Instant | null;
  readonly finishedMs: Instant | null;
  readonly ports: readonly Port[];
}

/** Describes a container that the engine has just created. */
export function observedOfNew(taskId: TaskId, containerId: string): Observed {
  return {
    taskId,
    containerId,
    state: "created",
    pid: 0,
    health: "none",
    exitCode: 0,
    oomKilled: false,
    error: "",
    startedMs: null,
    finishedMs: null,
    ports: [],
  };
}

/** The codes with which engines say that they could not run a command. A command may use them too. */
export function mayNotHaveRun(exitCode: number): boolean {
  return exitCode < 0 || (exitCode >= 125 && exitCode <= 128);
}

export type Exit = Pick<Observed, "exitCode" | "wasKilled">;

export type RuntimeEvent =
  /** `exit` is for a container that somebody may remove before the agent has inspected it. */
  | { readonly kind: "changed"; readonly taskId: TaskId; readonly exit?: Exit }
  | {
      readonly kind: "health";
      readonly taskId: TaskId;
      readonly status: HealthStatus;
      readonly output: string;
      readonly exitCode: number;
      /** The check may not have run, so only an inspection tells the task's health. */
      readonly isDoubtful?: true;
    }
  /** Events were lost. */
  | { readonly kind: "resync" }
  /** The engine and all containers have ended. May repeat; a "resync" follows when it is back. */
  | { readonly kind: "engine-ended" };

export interface UsageSample {
  readonly taskId: TaskId;
  readonly cpuSeconds: number;
  /** As `docker stats` shows it: with the cache of files that were read more than once. */
  readonly memoryBytes: number;
  /** Without all that the kernel can reclaim. Absent if the kernel does not tell. */
  readonly ownMemoryBytes?: number | undefined;
  /** Its pages in swap, which neither of these includes. Absent if it has none. */
  readonly swapBytes?: number;
  readonly memoryLimitBytes: number;
  readonly networkRxBytes: number;
  readonly networkTxBytes: number;
  readonly ioReadBytes: number;
  readonly ioWriteBytes: number;
  readonly pids: number;
  /** How many of its processes the kernel has killed for lack of memory. Only a cgroup tells. */
  readonly oomKills?: number;
}

export interface LogChunk extends OutputLine {
  /** The log driver's attributes, URL-encoded: `ENV=x,LABEL=y`. */
  readonly attributes?: string;
}

export function isInLog(chunk: LogChunk, request: LogRequest): boolean {
  const { sinceMs, untilMs } = request;
  const isBeforeEnd = untilMs === 0 || chunk.timestampMs <= untilMs;
  return request[chunk.stream] && chunk.timestampMs >= sinceMs && isBeforeEnd;
}

export async function lastChunks(
  count: number,
  chunks: AsyncIterable<LogChunk>,
): Promise<readonly LogChunk[]> {
  let kept: LogChunk[] = [];
  for await (const chunk of chunks) {
    kept.push(chunk);
    if (kept.length > 2 * count) kept = kept.slice(-count);
  }
  return count === 0 ? [] : kept.slice(-count);
}

/** If the step fails for good, the task gets this reason. */
export class StepFailed extends Error {
  override readonly name: string = "StepFailed";
  readonly reason: TaskReason | undefined;

  constructor(error: string | TaskError, options?: ErrorOptions) {
    super(typeof error === "string" ? error : error.err, options);
    this.reason = typeof error === "string" ? undefined : error.reason;
  }
}

/** The engine answers, but can't describe the container, as when its disk fails. */
export class Unreadable extends Error {
  override readonly name = "Unreadable";
}

/** A retry is useless, so the task is rejected. */
export class TaskRejected extends StepFailed {
  override readonly name = "TaskRejected";
}

/** The task shows this error and tries again without a limit, because a successor would lack the same. */
export class TaskWaits extends Error {
  override readonly name = "TaskWaits";
  readonly shown: TaskError;

  constructor(shown: TaskError) {
    super(shown.err);
    this.shown = shown;
  }
}

/**
 * Somebody removed the task's container, image or network, as `docker system prune` does.
 * INVARIANT: the call that throws this has not run the container.
 */
export class PartRemoved extends Error {
  override readonly name = "PartRemoved";
}

export interface Runtime {
  readonly name: RuntimeName;
  /** The caller adds the certificates. */
  describe(signal: AbortSignal): Promise<Omit<NodeDescription, "tls" | "skepVersion">>;
  /** Rejects unless the engine answers. Absent if the runtime has no engine. */
  ping?(signal: AbortSignal): Promise<void>;
  /** Returns the engine's error while it is known to be unable to start processes. */
  startFault?(): string | undefined;
  /**
   * True if the engine could start processes from then until now, as a probe outside the task
   * confirms. Otherwise a command that did not run in the task says nothing about the task.
   */
  couldStartSince?(taskId: TaskId, sinceMs: Instant, signal: AbortSignal): Promise<boolean>;
  prepare(task: RunnableTask, signal: AbortSignal): Promise<Observed>;
  /** Pulls an image that a task will need. Absent if the runtime has no images. */
  pull?(image: string, registryAuth: Uint8Array | undefined, signal: AbortSignal): Promise<void>;
  /** Does not wait for health. */
  start(taskId: TaskId, signal: AbortSignal): Promise<Observed>;
  inspect(taskId: TaskId, signal: AbortSignal): Promise<Observed | undefined>;
  /** Asks no engine, which tells of an exit only when it has closed the streams. True in doubt. */
  hasExited?(taskId: TaskId): Promise<boolean>;
  /** Sends KILL after the grace period. Resolves after the exit. */
  stop(taskId: TaskId, stopSignal: string, graceMs: number, signal: AbortSignal): Promise<void>;
  /**
   * Runs a command in the container. Returns undefined if the container does not run.
   * @param onActive is called every few seconds while the command reads or writes
   */
  exec?(
    taskId: TaskId,
    command: ContainerHook,
    signal: AbortSignal,
    onActive?: () => void,
  ): Promise<{ readonly exitCode: number; readonly output: string } | undefined>;
  /**
   * Prepares a pause of the task, which the caller carries out (pause/). Until the release, no probe
   * counts, and `stop` awaits `resume` first. Returns undefined unless the task runs unpaused.
   */
  beforePause?(
    taskId: TaskId,
    resume: Resume,
    signal: AbortSignal,
  ): Promise<PausableTask | undefined>;
  /** True if the task is paused by `beforePause`, or was at some time since then. */
  wasPausedSince?(taskId: TaskId, sinceMs: Instant): boolean;
  /** Also removes anonymous volumes, unless `keepsVolumes` is set. */
  remove(taskId: TaskId, signal: AbortSignal, keepsVolumes?: boolean): Promise<void>;
  /**
   * Leaves out other nodes that share the engine.
   * @param onSilent hears of each container that is left out because the engine hangs on it
   */
  list(
    nodeId: NodeId,
    signal: AbortSignal,
    onSilent?: (taskId: TaskId) => void,
  ): Promise<readonly Observed[]>;
  /** See shared/domain/volumes/volume-identity.ts. Absent if the runtime keeps no volumes. */
  volumeIdentity?(name: string, signal: AbortSignal): Promise<string>;
  /** The same for the source of a bind mount. Absent if the runtime's files are not this machine's. */
  readonly folderIdentity?: ((path: string, signal: AbortSignal) => Promise<string>) | undefined;
  /** Absent if the runtime keeps no volumes on this machine. */
  readonly volumes?: RuntimeVolumes | undefined;
  /** True if a program of this machine listens on one of these published ports. */
  readonly isAnyPortTaken?: (ports: readonly Port[]) => Promise<boolean>;
  /** Sends a "resync" after the engine's restart. */
  watch(onEvent: (event: RuntimeEvent) => void): { close(): void };
  usage(taskIds: readonly TaskId[], signal: AbortSignal): Promise<readonly UsageSample[]>;
  logs(taskId: TaskId, request: LogRequest, signal: AbortSignal): AsyncIterable<LogChunk>;
  /** If the log has reached its size limit, returns the time before which lines may be gone. */
  logRotatedAt?(taskId: TaskId, signal: AbortSignal): Promise<Instant | undefined>;
}

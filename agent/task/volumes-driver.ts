/**
 * Prepares a task whose volumes or folders have a home here. A runtime makes an empty one where it
 * finds none, so the task waits, and says why, until each is the one that had the data.
 */

import { isBind } from "../../shared/domain/labels/api-access.ts";
import type { FoundVolume, Task, VolumeCheck } from "../../shared/domain/objects.ts";
import type { Mount } from "../../shared/domain/spec.ts";
import { type TaskError, taskError } from "../../shared/domain/task-reasons/words.ts";
import { parseFolderName, shownName, titleOf } from "../../shared/domain/volumes/folders.ts";
import { mountsOf, withMounts } from "../../shared/domain/volumes/kept-mounts.ts";
import {
  AS_AT_HOME,
  CREATOR_LABEL,
  EXTERNAL,
  faultOf,
  foreignText,
  isForeign,
  isSameVolume,
  MISSING,
  markOf,
  type VolumeFault,
} from "../../shared/domain/volumes/volume-identity.ts";
import { sleep } from "../../shared/node/sleep.ts";
import type { Clock } from "../../shared/util/clock.ts";
import type { TaskId } from "../../shared/util/ids.ts";
import {
  type Observed,
  type RunnableTask,
  type Runtime,
  StepFailed,
  TaskRejected,
} from "../runtime/runtime.ts";

export interface VolumeHost {
  readonly runtime: Runtime;
  readonly clock: Clock;
  readonly node: { readonly hostname: string };
  /** They change when the operator forgets a home. */
  checksOf(id: TaskId): readonly VolumeCheck[];
  /** A task of this node that should have ended, and may still write the volume. */
  writerOf(id: TaskId, volume: string): Promise<TaskId | undefined>;
}

const LOOK_AGAIN_MS = 1_000;
/** Shorter, because the service is down meanwhile. */
const START_AGAIN_MS = 100;

export class TaskVolumes {
  readonly #host: VolumeHost;
  readonly #id: TaskId;
  /** For the task's status. Empty until the first look. */
  found: readonly FoundVolume[] = [];

  constructor(host: VolumeHost, id: TaskId) {
    this.#host = host;
    this.#id = id;
  }

  /** @param onReason hears each new reason to wait, and undefined when the wait is over */
  async wait(onReason: (error: TaskError | undefined) => void, signal: AbortSignal): Promise<void> {
    for (let told: string | undefined; ;) {
      const reason = (await this.#look(signal)) ?? (await this.#writerReason());
      if (reason?.err !== told) onReason(reason);
      if (reason === undefined) return;
      told = reason.err;
      await sleep(this.#host.clock, LOOK_AGAIN_MS, signal);
      signal.throwIfAborted();
    }
  }

  /**
   * For the start. An update prepares a task while the last writer runs, and the managers may take
   * that one for ended before its container is.
   * @returns false if the task ceased to be wanted while it waited
   */
  async awaitLastWriter(
    task: Task,
    isWanted: () => boolean,
    onReason: (error: TaskError) => void,
    signal: AbortSignal,
  ): Promise<boolean> {
    for (let told: string | undefined; isWanted();) {
      const own = await this.#writerReason();
      const reason = own ?? (await this.#leftoverReason(task, signal));
      if (reason === undefined) return true;
      if (reason.err !== told) onReason(reason);
      told = reason.err;
      await sleep(this.#host.clock, own ? START_AGAIN_MS : LOOK_AGAIN_MS, signal);
      signal.throwIfAborted();
    }
    return false;
  }

  /** Call `wait` first. Marks the volumes that the runtime makes, and notes what the task got. */
  async prepare(runnable: RunnableTask, signal: AbortSignal): Promise<Observed> {
    const made = new Set(this.#missing());
    // A pull may take minutes.
    const beforeCreate = async (): Promise<void> => {
      const fault = await this.#look(signal);
      if (fault !== undefined) throw new StepFailed(fault);
      for (const name of this.#missing()) made.add(name);
    };
    const marked = withMarks(runnable, this.#missing());
    const observed = await this.#host.runtime.prepare({ ...marked, beforeCreate }, signal);
    await this.#look(signal);
    this.found = this.found.map((one) => ({ ...one, isNew: made.has(one.name) }));
    return observed;
  }

  /**
   * Prepares a task again whose container was removed. A prune may have taken its volumes too, and
   * the managers decide whether the next task waits for those.
   *
   * @param before what the first container got
   * @throws TaskRejected if a volume or folder is gone or replaced, with a home or without
   */
  async remake(
    runnable: RunnableTask,
    before: readonly FoundVolume[],
    signal: AbortSignal,
  ): Promise<Observed> {
    const check = async (): Promise<void> => {
      const fault = (await this.#look(signal)) ?? (await this.#lossOf(runnable, before, signal));
      if (fault !== undefined) throw new TaskRejected(fault);
    };
    const observed = await this.#host.runtime.prepare({ ...runnable, beforeCreate: check }, signal);
    // The same prune may take a volume just before the creation, which then makes an empty one.
    await check();
    return observed;
  }

  async #lossOf(
    { spec }: RunnableTask,
    before: readonly FoundVolume[],
    signal: AbortSignal,
  ): Promise<string | undefined> {
    const { runtime, node } = this.#host;
    const removed = `the task's container was removed on ${node.hostname}`;
    for (const mount of spec.TaskTemplate?.ContainerSpec?.Mounts ?? []) {
      const { Type, Source } = mount;
      if (!Source || !(isBind(mount) || Type === "volume")) continue;
      const identity = await (isBind(mount)
        ? runtime.folderIdentity?.(Source, signal)
        : runtime.volumeIdentity?.(Source, signal));
      const kind = isBind(mount) ? "folder" : "volume";
      if (identity === MISSING) return `${removed}, and ${kind} ${Source} is gone too`;
    }
    const replaced = this.found.find(({ name, identity }) =>
      before.some((one) => one.name === name && !isSameVolume(one.identity, identity)),
    );
    return replaced && `${removed}, and ${titleOf(replaced.name)} is not the one that it had`;
  }

  #missing(): readonly string[] {
    return this.found.filter(({ identity }) => identity === MISSING).map(({ name }) => name);
  }

  /** Returns why the task must not start with what is there. */
  async #look(signal: AbortSignal): Promise<TaskError | undefined> {
    const { runtime, node } = this.#host;
    const found: FoundVolume[] = [];
    const faulty: (VolumeCheck & { readonly fault: VolumeFault })[] = [];
    for (const check of this.#host.checksOf(this.#id)) {
      const path = parseFolderName(check.name)?.path;
      const identity = await (path === undefined
        ? runtime.volumeIdentity?.(check.name, signal)
        : runtime.folderIdentity?.(path, signal));
      if (identity === undefined) continue;
      const external = identity === EXTERNAL && (await runtime.volumes?.find(check.name, signal));
      const bound = external && external.boundPath !== undefined && { isBound: true };
      found.push({ name: check.name, identity, isNew: false, ...bound });
      const fault = faultOf(check, identity);
      // The folder never was here, so the task must try the next node instead of waiting.
      if (fault !== undefined && check.identity === AS_AT_HOME) {
        throw new TaskRejected(`${titleOf(check.name)} is missing or empty on ${node.hostname}`);
      }
      if (fault !== undefined) faulty.push({ ...check, fault });
    }
    this.found = found;
    const [first] = faulty;
    if (first === undefined) return undefined;
    const { fault, advice } = first;
    const volumes = faulty.map(({ name }) => shownName(name));
    return taskError({ kind: "volume-fault", volumes, fault, hostname: node.hostname }, advice);
  }

  /**
   * A machine that has lost its data root is a new node, and no skepd ends the old one's tasks. A
   * cluster that was restored from a backup may not know that the service has gone back to a Swarm.
   */
  async #leftoverReason(task: Task, signal: AbortSignal): Promise<TaskError | undefined> {
    const { runtime, node } = this.#host;
    for (const { name, oneWriter } of this.#host.checksOf(this.#id)) {
      if (!oneWriter) continue;
      const leftover = await runtime.volumes?.otherNodesWriter?.(name, task, signal);
      if (leftover === undefined || (parseFolderName(name) && !leftover.isTask)) continue;
      return taskError({
        kind: "leftover-writer",
        volumes: [shownName(name)],
        writer: leftover.title,
        ...(leftover.isTask ? { hostname: node.hostname } : { swarmService: task.serviceName }),
      });
    }
    return undefined;
  }

  /** The managers give up a task whose node is silent for a day, but its container may run on. */
  async #writerReason(): Promise<TaskError | undefined> {
    for (const { name, oneWriter } of this.#host.checksOf(this.#id)) {
      const writer = oneWriter ? await this.#host.writerOf(this.#id, name) : undefined;
      if (writer === undefined) continue;
      return taskError({ kind: "earlier-writer", volumes: [shownName(name)], task: writer });
    }
    return undefined;
  }
}

/**
 * The managers don't know all volumes of this engine. One with a team's name may hold another
 * program's or stack's data, or bind any folder. So the task gets only the team's own.
 * @throws TaskRejected
 */
export async function withOwnedVolumes(
  runtime: Pick<Runtime, "name" | "volumeIdentity">,
  runnable: RunnableTask,
  signal: AbortSignal,
): Promise<RunnableTask> {
  // The volumes of processes have no marks, and only tasks make them.
  if (runtime.name === "process") return runnable;
  const owned: string[] = [];
  for (const [at, { Source: name }] of mountsOf(runnable.spec).entries()) {
    const team = runnable.volumeOwners?.[at];
    if (team === undefined || !name) continue;
    const identity = (await runtime.volumeIdentity?.(name, signal)) ?? MISSING;
    if (isForeign(team, identity))
      throw new TaskRejected(`this node has ${foreignText(name, team)}`);
    owned.push(name);
  }
  return withMarks(runnable, owned);
}

/** An engine gives a mount's labels to the volume only when it makes the volume. */
function withMarks(runnable: RunnableTask, names: readonly string[]): RunnableTask {
  const { spec, task, volumeOwners } = runnable;
  if (names.length === 0) return runnable;
  const mounts = mountsOf(spec).map((mount, at): Mount => {
    if (mount.Type !== "volume" || !names.includes(mount.Source ?? "")) return mount;
    const mark = markOf(task.id, volumeOwners?.[at]);
    const Labels = { ...mount.VolumeOptions?.Labels, [CREATOR_LABEL]: mark };
    return { ...mount, VolumeOptions: { ...mount.VolumeOptions, Labels } };
  });
  return { ...runnable, spec: withMounts(spec, mounts) };
}

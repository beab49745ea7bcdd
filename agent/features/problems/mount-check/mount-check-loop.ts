/** Looks now and then for running tasks' mounts that are silent or full. Without mounts it has no timer. */
import type { Mount } from "../../../../shared/domain/spec.ts";
import {
  type FaultyMount,
  MAX_MOUNT_PATH,
  MAX_MOUNT_TASKS,
} from "../../../../shared/features/problems/mounts-topic.ts";
import type { Timer } from "../../../../shared/util/clock.ts";
import { messageOf } from "../../../../shared/util/errors.ts";
import type { TaskId } from "../../../../shared/util/ids.ts";
import type { CapabilityNode } from "../../../capability/capability.ts";
import { awaitAnswer } from "../../../paths/look-driver.ts";
import type { MountState, WatchedMount } from "./mounts-driver.ts";

interface MountPorts extends Pick<CapabilityNode, "worker" | "clock" | "logger" | "signal"> {
  watchedMountsOf(pid: number, mounts: readonly Mount[]): Promise<readonly WatchedMount[]>;
  stateOf(mount: WatchedMount, signal: AbortSignal): Promise<MountState>;
  report(fault: Fault, device: string, mount: FaultyMount | undefined): void;
}

const FAULTS = ["silent", "full"] as const;
type Fault = (typeof FAULTS)[number];
type Use = WatchedMount & { readonly task: TaskId };

const PERIOD_MS = 30_000;
/** A skepd that has just started learns its tasks' processes in a moment. Each retry doubles this. */
const FIRST_RETRY_MS = 250;

export class MountCheck {
  readonly #ports: MountPorts;
  #ofTasks = new Map<TaskId, readonly WatchedMount[]>();
  /** These three are by device. One look at a time, so a dead mount holds one thread. */
  #uses: ReadonlyMap<string, readonly Use[]> = new Map();
  readonly #asked = new Set<string>();
  readonly #faults = new Map<string, MountState>();
  #timer: Timer | undefined;
  #retryMs = FIRST_RETRY_MS;

  constructor(ports: MountPorts) {
    this.#ports = ports;
  }

  start(): Promise<void> {
    const { worker, signal } = this.#ports;
    const statuses = worker.onStatus((id, { state }) => {
      if (state === "running" && !this.#ofTasks.has(id) && worker.mountsOf(id).length > 0)
        this.#passLater();
    });
    signal.addEventListener("abort", () => {
      statuses.close();
      this.#timer?.cancel();
    });
    return this.#pass();
  }

  #passLater(delayMs = PERIOD_MS): void {
    if (this.#ports.signal.aborted) return;
    this.#timer ??= this.#ports.clock.after(delayMs, () => {
      this.#timer = undefined;
      void this.#pass();
    });
  }

  async #pass(): Promise<void> {
    const ofTasks = new Map<TaskId, readonly WatchedMount[]>();
    let lacksProcess = false;
    for (const [id, { state }] of [...this.#ports.worker.statuses()]) {
      if (state !== "running") continue;
      const mounts = this.#ofTasks.get(id) ?? (await this.#find(id));
      if (mounts === undefined || mounts.length > 0) this.#passLater();
      if (mounts === undefined) lacksProcess = true;
      else ofTasks.set(id, mounts);
    }
    if (lacksProcess) this.#retrySoon();
    this.#ofTasks = ofTasks;
    const uses = [...ofTasks].flatMap(([task, all]) => all.map((one) => ({ ...one, task })));
    const before = this.#uses;
    this.#uses = Map.groupBy(uses, ({ device }) => device);
    for (const [device, state] of this.#faults) this.#tell(device, state);
    for (const [device, [use]] of this.#uses) {
      if (use !== undefined && !this.#asked.has(device)) void this.#ask(use, !before.has(device));
    }
  }

  #retrySoon(): void {
    if (this.#retryMs >= PERIOD_MS) return;
    this.#timer?.cancel();
    this.#timer = undefined;
    this.#passLater(this.#retryMs);
    this.#retryMs *= 2;
  }

  /** Undefined while the task's process is not known. */
  async #find(id: TaskId): Promise<readonly WatchedMount[] | undefined> {
    const { worker, watchedMountsOf } = this.#ports;
    const mounts = worker.mountsOf(id);
    if (mounts.length === 0) return [];
    const pid = worker.pidOf(id);
    return pid ? await watchedMountsOf(pid, mounts).catch(this.#failed) : undefined;
  }

  async #ask(use: Use, isFirst: boolean): Promise<void> {
    const { stateOf, clock, signal } = this.#ports;
    const { device, path, isServed } = use;
    this.#asked.add(device);
    // A mount counts as silent until its first answer, or a restart of skepd would end its problem.
    if (isFirst && isServed) this.#tell(device, "silent");
    const look = stateOf(use, signal).catch(this.#failed);
    await awaitAnswer(clock, path, look, (reason) => reason && this.#tell(device, "silent"));
    this.#asked.delete(device);
    // A look that has failed, as when its task has just ended, says nothing of the mount.
    const state = await look;
    if (state !== undefined || isFirst) this.#tell(device, state ?? "sound");
  }

  #tell(device: string, state: MountState): void {
    const all = state === "sound" ? [] : (this.#uses.get(device) ?? []);
    const uses = all.filter(({ isWritable }) => isWritable || state === "silent");
    const path = uses[0]?.path.slice(0, MAX_MOUNT_PATH);
    const tasks = [...new Set(uses.map(({ task }) => task))].slice(0, MAX_MOUNT_TASKS);
    if (path === undefined) this.#faults.delete(device);
    else this.#faults.set(device, state);
    for (const fault of FAULTS)
      this.#ports.report(fault, device, path && fault === state ? { path, tasks } : undefined);
  }

  readonly #failed = (error: unknown): undefined => {
    this.#ports.logger.debug({ error: messageOf(error) }, "cannot look at a task's mount");
  };
}

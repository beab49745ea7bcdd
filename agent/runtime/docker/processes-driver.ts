/** Remembers the containers' processes, to tell without the engine whether any still runs. */
import { readFile } from "node:fs/promises";
import type { TaskId } from "../../../shared/util/ids.ts";
import type { Observed, UsageSample } from "../runtime.ts";
import type { UsageFiles } from "../usage/cgroup.ts";
import { findUsageFiles, readUsage } from "../usage/cgroup-usage-driver.ts";

type ContainerProcess = Pick<Observed, "pid" | "containerId">;

export class ContainerProcesses {
  readonly #running = new Map<TaskId, ContainerProcess & { files?: UsageFiles | null }>();
  /** Stays false where the engine is on another machine, or skepd in a container of its own. */
  #areVisible = false;

  async see({ taskId, pid, containerId }: ContainerProcess & { taskId: TaskId }): Promise<void> {
    if (pid <= 0) return this.drop(taskId);
    this.#running.set(taskId, { pid, containerId });
    if (!this.#areVisible && (await runs({ pid, containerId }))) this.#areVisible = true;
  }

  drop(taskId: TaskId): void {
    this.#running.delete(taskId);
  }

  /** 0: unknown, or not running. */
  pidOf(taskId: TaskId): number {
    return this.#running.get(taskId)?.pid ?? 0;
  }

  /** Returns null if the process is unknown, has ended, or is out of skepd's sight. */
  async usageOf(taskId: TaskId): Promise<UsageSample | null> {
    const one = this.#running.get(taskId);
    if (one === undefined) return null;
    one.files ??= await findUsageFiles(one.pid, one.containerId);
    return one.files && (await readUsage(taskId, one.pid, one.files));
  }

  /** True also for a process that has not started, or that skepd can't see. */
  async hasExited(taskId: TaskId): Promise<boolean> {
    const one = this.#running.get(taskId);
    return one === undefined || !(await runs(one));
  }

  /** False in doubt, because the replacement of a task that runs would be its duplicate. */
  async haveAllEnded(): Promise<boolean> {
    for (const one of this.#running.values()) {
      if (!this.#areVisible || (await runs(one))) return false;
    }
    return true;
  }
}

/** The cgroup tells the container's process from another one with its id. */
async function runs({ pid, containerId }: ContainerProcess): Promise<boolean> {
  const cgroups = await readFile(`/proc/${pid}/cgroup`, "utf8").catch(() => "");
  return cgroups.includes(containerId);
}

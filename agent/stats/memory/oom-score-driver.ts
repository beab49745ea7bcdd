/** Makes the kernel kill the tasks without data first, without restarting them. */

import { writeFileSync } from "node:fs";
import { databaseOfImage } from "../../../shared/domain/images/databases.ts";
import type { ServiceSpec } from "../../../shared/domain/spec.ts";
import { writesData } from "../../../shared/domain/specs/writes-data.ts";
import { OOM_SCORES } from "../../../shared/node/programs/start.ts";
import type { TaskId } from "../../../shared/util/ids.ts";
import { findProcessList } from "../../runtime/usage/cgroup-usage-driver.ts";
import { readCounterOrEmpty } from "../../runtime/usage/kernel-file-driver.ts";
import type { MeasuredTask } from "../../task/worker-loop.ts";

/** The docker CLI sends the score 0 when none is set, so 0 counts as none. */
export function goesFirst(spec: ServiceSpec): boolean {
  const { Image = "", OomScoreAdj = 0 } = spec.TaskTemplate?.ContainerSpec ?? {};
  return OomScoreAdj === 0 && !writesData(spec) && databaseOfImage(Image) === undefined;
}

interface Processes {
  /** Undefined if the task keeps its score, or has no cgroup in skepd's sight. */
  readonly list: string | undefined;
  seen: ReadonlySet<string>;
}

export class OomScores {
  readonly #tasks = new Map<TaskId, Processes>();

  /** Children inherit the score, but the processes of an exec don't. So call it again and again. */
  async raise({ task, spec, containerId }: MeasuredTask, pid: number): Promise<void> {
    let known = this.#tasks.get(task.id);
    if (known === undefined) {
      // The cgroup of a process task has the task's id in its name.
      const find = async (): Promise<string | undefined> =>
        (await findProcessList(pid, containerId)) ?? (await findProcessList(pid, task.id));
      known = { list: goesFirst(spec) ? await find() : undefined, seen: new Set() };
      this.#tasks.set(task.id, known);
    }
    if (known.list === undefined) return;
    const pids = new Set(readCounterOrEmpty(known.list).split("\n").filter(Number));
    for (const one of pids.difference(known.seen)) raiseScore(one);
    known.seen = pids;
  }

  keepOnly(running: ReadonlySet<TaskId>): void {
    for (const id of this.#tasks.keys()) if (!running.has(id)) this.#tasks.delete(id);
  }
}

function raiseScore(pid: string): void {
  const path = `/proc/${pid}/oom_score_adj`;
  if (Number(readCounterOrEmpty(path)) >= OOM_SCORES.taskWithoutData) return;
  try {
    writeFileSync(path, `${OOM_SCORES.taskWithoutData}`);
  } catch {
    // The process has ended, or it is another user's and skepd runs without root.
  }
}

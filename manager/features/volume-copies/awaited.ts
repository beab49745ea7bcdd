/**
 * Keeps the advice for waiting tasks true. A prune may delete the copy that it names, or the volume
 * at a home on which the task is not placed, where no agent looks for it.
 */

import type { Task, VolumeHome } from "../../../shared/domain/objects.ts";
import { compareTaskStates, isWanted } from "../../../shared/domain/task-state.ts";
import { localVolumesOf } from "../../../shared/domain/volumes/local-volumes.ts";
import { faultOf } from "../../../shared/domain/volumes/volume-identity.ts";
import type { Instant } from "../../../shared/util/clock.ts";
import { type NodeId, specRevisionId, type TaskId } from "../../../shared/util/ids.ts";
import type { ReadTx, WriteTx } from "../../store/types.ts";
import { canAnswer } from "../../volumes/copies.ts";
import { binds } from "../../volumes/home.ts";
import { keeperOf, recordsOf } from "../../volumes/records.ts";
import { isUnderWay } from "../../volumes/under-way.ts";
import { isSameBasis, type Questions } from "./questions.ts";

const LOOK_AGAIN_MS = 10_000;

export class AwaitedVolumes {
  /** The tasks that have said why they don't start. */
  readonly #tasks = new Map<TaskId, Task>();
  /** The names of their volumes, as of the last look. True if a task with that volume has no node. */
  #names = new Map<string, boolean>();
  #lookedMs = 0;

  load(tx: ReadTx): void {
    this.#tasks.clear();
    tx.each("task", (task) => void this.put(task.id, task));
  }

  /** Returns true for the first task that waits. */
  put(id: TaskId, task: Task | undefined): boolean {
    const wasIdle = this.#tasks.size === 0;
    const waits =
      task?.status.err !== undefined &&
      isWanted(task) &&
      compareTaskStates(task.status.state, "preparing") <= 0;
    if (waits) this.#tasks.set(id, task);
    else this.#tasks.delete(id);
    return waits && wasIdle;
  }

  /** Returns the nodes that shall list their copies now. */
  look(tx: ReadTx, questions: Questions, now: Instant): readonly NodeId[] {
    const isDue = Math.abs(now - this.#lookedMs) >= LOOK_AGAIN_MS;
    if (isDue) this.#lookedMs = now;
    if (isDue || this.#tasks.size === 0) this.#names = this.#namesIn(tx);
    if (this.#tasks.size > 0) questions.wakeAt(this.#lookedMs + LOOK_AGAIN_MS);
    const names = isDue ? [...this.#names.keys()] : [];
    return names.flatMap((name) => tx.by("volumeCopy", "volume", name)).map(({ nodeId }) => nodeId);
  }

  /** Asks the homes of tasks without a node what their agents would have found. */
  check(tx: ReadTx, questions: Questions, now: Instant): readonly ((tx: WriteTx) => void)[] {
    return [...this.#names].flatMap(([name, isUnplaced]) => {
      const home = isUnplaced ? tx.get("volumeHome", name) : undefined;
      if (!binds(home) || !home.used) return [];
      const node = keeperOf(recordsOf(tx), home);
      const moves = tx.by("volumeMove", "volume", name);
      // Such a move may have taken the volume from under its name for a moment.
      if (!canAnswer(node) || moves.some((one) => isUnderWay(one) || one.step === "undoing"))
        return [];
      const basis = basisOf(tx, name);
      const asking = { basis, everyMs: LOOK_AGAIN_MS };
      const found = questions.ask(node.id, { action: "identify", volume: name }, now, asking);
      const next = found?.identity === undefined ? home : withFinding(home, found.identity);
      if (next.fault === home.fault) return [];
      return (later: WriteTx) => {
        if (isSameBasis(basisOf(later, name), basis)) later.update("volumeHome", next);
      };
    });
  }

  #namesIn(tx: ReadTx): Map<string, boolean> {
    const names = new Map<string, boolean>();
    for (const { serviceId, specVersion, slot, nodeId } of this.#tasks.values()) {
      const spec = tx.get("specRevision", specRevisionId(serviceId, specVersion))?.spec ?? {};
      for (const { name, folder } of localVolumesOf(spec, serviceId, slot))
        if (folder === undefined) names.set(name, names.get(name) === true || nodeId === "");
    }
    return names;
  }
}

function basisOf(tx: ReadTx, name: string): readonly unknown[] {
  return [tx.get("volumeHome", name), ...tx.by("volumeMove", "volume", name)];
}

export function withFinding({ fault: _, ...home }: VolumeHome, found: string): VolumeHome {
  const check = { name: home.id, mustExist: true, identity: home.identity, oneWriter: false };
  const fault = faultOf(check, found);
  return fault === undefined ? home : { ...home, fault };
}

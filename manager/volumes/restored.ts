/** Makes the volumes' records of a cluster's backup safe for nodes that have moved on since. Pure. */

import type { VolumeMove } from "../../shared/domain/objects.ts";
import { compareTaskStates, isWanted } from "../../shared/domain/task-state.ts";
import type { Instant } from "../../shared/util/clock.ts";
import type { State } from "../store/state.ts";
import { binds, forgotten, formerHome } from "./home.ts";

/** Only such a move has no order left, which could hit a copy that has become the current one. */
function isAtRest({ step, volumes }: VolumeMove): boolean {
  if (step === "failed") return true;
  return step === "keeping" && volumes.every(({ oldCopy }) => oldCopy !== undefined);
}

/** ../features/volume-copies then asks each node what it has. */
export function doubtVolumes(state: State, backupMs: Instant, atMs: Instant): void {
  for (const cluster of [...state.all("cluster")])
    state.put("cluster", Object.freeze({ ...cluster, restored: { backupMs, atMs } }));
  for (const move of [...state.all("volumeMove")])
    if (!isAtRest(move)) state.remove("volumeMove", move.id);
  for (const { fate: _, ...copy } of [...state.all("volumeCopy")])
    state.put("volumeCopy", Object.freeze(copy));
  const unused = new Set<string>();
  for (const stored of [...state.all("volumeHome")].filter(binds)) {
    const home = stored.used || stored.id.includes("/") ? stored : formerHome(stored);
    if (home !== stored) unused.add(stored.id);
    const next = home === undefined ? forgotten(stored) : { ...home, isRestored: true };
    state.put("volumeHome", Object.freeze(next));
  }
  // Such a task would make an empty volume, if the one that it made has moved away.
  for (const task of [...state.all("task")]) {
    const isEarly = isWanted(task) && compareTaskStates(task.status.state, "running") < 0;
    if (isEarly && task.volumes?.some(({ name }) => unused.has(name)))
      state.put("task", Object.freeze({ ...task, desiredState: "shutdown" }));
  }
}

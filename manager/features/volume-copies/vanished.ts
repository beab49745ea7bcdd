/** Finds the homes whose volume is gone while its services have no task, whose agent would notice. */

import type { Service, Task, VolumeHome } from "../../../shared/domain/objects.ts";
import { isTerminal, isWanted } from "../../../shared/domain/task-state.ts";
import { localVolumesOf } from "../../../shared/domain/volumes/local-volumes.ts";
import { MISSING } from "../../../shared/domain/volumes/volume-identity.ts";
import type { NodeId } from "../../../shared/util/ids.ts";
import { mountersOfNames } from "../../store/mounters.ts";
import type { ReadTx } from "../../store/types.ts";
import { binds } from "../../volumes/home.ts";
import { isUnderWay } from "../../volumes/under-way.ts";
import { withFinding } from "./awaited.ts";
import type { Holdings } from "./reconcile.ts";

const LAST_NUMBER = /\d+(?=\D*$)/;

export function mountersOf(tx: ReadTx, name: string): readonly Service[] {
  // The store's index has the names of a service's first slot.
  const slots = [1, Number(LAST_NUMBER.exec(name)?.[0].slice(0, 9) ?? 1)];
  return mountersOfNames(tx, [name, name.replace(LAST_NUMBER, "1")]).filter(({ id, spec }) =>
    slots.some((slot) => localVolumesOf(spec, id, slot).some((one) => one.name === name)),
  );
}

/** Returns the services that mount the volume, unless one of them has a task. */
export function idleMountersOf(tx: ReadTx, name: string): readonly Service[] {
  const services = mountersOf(tx, name);
  const isActive = (task: Task): boolean => isWanted(task) && !isTerminal(task.status.state);
  return services.some(({ id }) => tx.by("task", "service", id).some(isActive)) ? [] : services;
}

/** Returns the homes whose fault the node's whole list changes. */
export function changedFaults(
  tx: ReadTx,
  nodeId: NodeId,
  holdings: Holdings,
): readonly VolumeHome[] {
  return tx.by("volumeHome", "node", nodeId).flatMap((home) => {
    if (!binds(home) || !home.used || home.id.includes("/")) return [];
    const found = holdings.get(home.id)?.copies.find(({ role }) => role === "other");
    const next = withFinding(home, found?.identity ?? MISSING);
    if (next.fault === home.fault || idleMountersOf(tx, home.id).length === 0) return [];
    // Such a move may have taken the volume from under its name for a moment.
    const moves = tx.by("volumeMove", "volume", home.id);
    return moves.some((one) => isUnderWay(one) || one.step === "undoing") ? [] : next;
  });
}

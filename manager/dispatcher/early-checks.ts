/**
 * Chooses the tasks of `skep up` whose first health check need not wait for its interval: those
 * that an update, a change of node or a restore starts, and those of previews. The choice goes with
 * the assignment and is not stored.
 *
 * Other first starts are left alone, and so is a start with new storage. A database may then set
 * itself up with a temporary server, which passes an early check.
 */

import { labelOf } from "../../shared/domain/labels/label-values.ts";
import { isInStack } from "../../shared/domain/labels/service-labels.ts";
import { START_TIMEOUT_LABEL } from "../../shared/domain/labels/start-timeout.ts";
import type { Task } from "../../shared/domain/objects.ts";
import type { Mount, ServiceSpec } from "../../shared/domain/spec.ts";
import { compareTaskStates } from "../../shared/domain/task-state.ts";
import { hasRun } from "../../shared/domain/tasks/milestones.ts";
import { mountsOf } from "../../shared/domain/volumes/kept-mounts.ts";
import { cached } from "../../shared/util/cached.ts";
import { specRevisionId } from "../../shared/util/ids.ts";
import { isPreviewOwner } from "../store/previews.ts";
import type { ReadTx } from "../store/types.ts";

/** The result reads each service's tasks once, so it is valid only as long as `tx`. */
export function earlyChecksIn(tx: ReadTx): (task: Task, spec: ServiceSpec) => boolean {
  const slots = new Map<string, ReadonlyMap<number | string, readonly Task[]>>();
  return (task, spec) => {
    const { serviceId, specVersion, status } = task;
    // `docker stack deploy` sets no such label, and its tasks start as in a Swarm.
    if (labelOf(spec, START_TIMEOUT_LABEL) === undefined || !isInStack(spec)) return false;
    if (compareTaskStates(status.state, "running") >= 0) return false;
    const earlierRuns = (): readonly Task[] =>
      cached(slots, serviceId, () =>
        Map.groupBy(tx.by("task", "service", serviceId).filter(hasRun), slotOf),
      ).get(slotOf(task)) ?? [];
    const service = tx.get("service", serviceId);
    const written = mountsOf(spec).filter(isWritable);
    const hasData = ({ Source = "" }: Mount): boolean =>
      hasJustArrived(tx, Source, () => earlierRuns().length > 0);
    if (written.length > 0 && written.every(hasData)) return true;
    if (written.length === 0) {
      const hasChangedNode = earlierRuns().some(({ nodeId }) => nodeId !== task.nodeId);
      if (hasChangedNode || isPreviewOwner(tx, service?.owner)) return true;
    }
    const update = service?.updateStatus;
    if (update === undefined || update.completedMs !== undefined) return false;
    return earlierRuns().some((earlier) => {
      const then = tx.get("specRevision", specRevisionId(serviceId, earlier.specVersion))?.spec;
      return earlier.specVersion !== specVersion && then !== undefined && hasStorageOf(then, spec);
    });
  };
}

/**
 * True if a move or a restore has filled the volume, and its tasks have yet to start.
 * @param wasUsed tells whether a moved volume has been set up. A snapshot has.
 */
function hasJustArrived(tx: ReadTx, name: string, wasUsed: () => boolean): boolean {
  return tx.by("volumeMove", "volume", name).some(({ step, startedMs, volumes }) => {
    const isFresh = step === "starting" || (step === "keeping" && startedMs === undefined);
    return isFresh && (volumes.some((one) => one.name === name && one.snapshot) || wasUsed());
  });
}

function isWritable({ ReadOnly, Type }: Mount): boolean {
  return !ReadOnly && Type !== "tmpfs";
}

function slotOf({ slot, nodeId }: Task): number | string {
  return slot || nodeId;
}

function hasStorageOf(earlier: ServiceSpec, spec: ServiceSpec): boolean {
  const placeOf = ({ Source, VolumeOptions }: Mount): string =>
    `${Source} ${VolumeOptions?.Subpath ?? ""}`;
  const known = mountsOf(earlier).map(placeOf);
  return mountsOf(spec).every((mount) => !isWritable(mount) || known.includes(placeOf(mount)));
}

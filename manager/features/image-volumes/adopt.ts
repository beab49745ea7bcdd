/**
 * Names the anonymous volumes that a service's container has. The service gets a version whose spec
 * mounts them, and the task becomes a task of that version: its container is what that spec would
 * make. So nothing restarts, and homes, moves and backups see the volumes like any others.
 */

import type { SeenContainer } from "../../../shared/domain/api/stack.ts";
import type { Service, Task } from "../../../shared/domain/objects.ts";
import type { ServiceSpec } from "../../../shared/domain/spec.ts";
import { withReplicasOf } from "../../../shared/domain/specs/spec-parts.ts";
import { covers, isEngineName } from "../../../shared/domain/volumes/image-volumes.ts";
import { refuse } from "../../../shared/util/document.ts";
import { specRevisionId, type TaskId } from "../../../shared/util/ids.ts";
import { changeSince } from "../../orchestrator/dirty.ts";
import { keepRevision, withVersion } from "../../orchestrator/history.ts";
import { newMeta } from "../../store/new-meta.ts";
import type { ReadTx, WriteTx } from "../../store/types.ts";
import { homeAt, writeHome } from "../../volumes/home.ts";
import { inFirstSlot, withLastingMount } from "../../volumes/lasting-mounts.ts";

export function specOfTask(tx: ReadTx, task: Task): ServiceSpec | undefined {
  return tx.get("specRevision", specRevisionId(task.serviceId, task.specVersion))?.spec;
}

/**
 * Adopts the container's volumes at the paths that `wanted` leaves to the engine.
 * @returns the service as it is stored now
 */
export function adoptVolumes(
  tx: WriteTx,
  stored: Service,
  wanted: ServiceSpec,
  { TaskID, Volumes }: SeenContainer,
): Service {
  const task = tx.get("task", TaskID as TaskId);
  const own = task?.serviceId === stored.id ? specOfTask(tx, task) : undefined;
  // The container of a task that is being removed may be gone already, with its volumes.
  if (task === undefined || own === undefined || task.desiredState === "remove") return stored;
  const isCurrent = changeSince(stored, task, () => own) !== "task";
  // A task that has failed with another spec is not the one whose data the service would keep.
  if (!isCurrent && task.status.state !== "running" && !stored.hasUncheckedVolumes) return stored;
  const found = Object.entries(Volumes).filter(
    ([path]) => !covers(own, path) && !covers(wanted, path),
  );
  if (found.length === 0) return stored;
  let spec = isCurrent ? stored.spec : withReplicasOf(stored.spec, own);
  for (const [path, name] of found) {
    spec = withLastingMount(spec, path, task.slot === 1 ? inFirstSlot(name) : name);
  }
  const specVersion = stored.specVersion + 1;
  const id = specRevisionId(stored.id, specVersion);
  const cause = `the anonymous volume at ${found.map(([path]) => path).join(" and ")} is kept`;
  // A canary and a hold would start tasks with the previous spec, which lacks the mounts.
  const { canary, hold, ...service } = stored;
  tx.update("service", {
    ...service,
    spec,
    specVersion,
    history: withVersion(stored, specVersion),
  });
  // These come after the service, since a team's stack gets only a volume that no record has yet.
  for (const [path, name] of found) claim(tx, task, path, name);
  keepRevision(tx, { id, meta: newMeta(), serviceId: stored.id, specVersion, spec, cause });
  tx.update("task", { ...task, specVersion });
  return tx.get("service", stored.id) ?? stored;
}

/** The name comes from a node. It must not lead the service to the data of another one. */
function claim(tx: WriteTx, { nodeId }: Task, path: string, name: string): void {
  if (!isEngineName(name) || tx.get("volumeHome", name) !== undefined) {
    refuse(
      "",
      `its container has the volume ${name} at ${path}: expected an anonymous volume of its own`,
    );
  }
  const home = homeAt(name, nodeId, (id) => tx.get("node", id), undefined);
  writeHome(tx, undefined, { ...home, used: true });
}

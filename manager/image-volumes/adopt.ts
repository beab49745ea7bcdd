/**
 * Names the anonymous volumes that a service's container has. The service gets a version whose spec
 * mounts them, and the task becomes a task of that version: its container is what that spec would
 * make. So nothing restarts, and homes, moves and backups see the volumes like any others.
 */

import type { SeenContainer } from "../../shared/domain/api/stack.ts";
import type { Service, SpecRevision, Task } from "../../shared/domain/objects.ts";
import type { ServiceSpec } from "../../shared/domain/spec.ts";
import { withReplicasOf } from "../../shared/domain/specs/spec-parts.ts";
import { covers, isEngineName, isScratch } from "../../shared/domain/volumes/image-volumes.ts";
import { refuse } from "../../shared/util/document.ts";
import { specRevisionId, type TaskId } from "../../shared/util/ids.ts";
import { changeSince } from "../orchestrator/dirty.ts";
import { historyOf, isFinished, keepRevision, withVersion } from "../orchestrator/history.ts";
import { newMeta } from "../store/new-meta.ts";
import type { ReadTx, WriteTx } from "../store/types.ts";
import { homeAt, writeHome } from "../volumes/home.ts";
import { inFirstSlot, withLastingMount } from "../volumes/lasting-mounts.ts";

/** Some of a container's anonymous volumes. */
export type Found = readonly (readonly [path: string, name: string])[];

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
    ([path]) => !covers(own, path) && !covers(wanted, path) && !isScratch(wanted, path),
  );
  if (found.length === 0) return stored;
  const spec = withFound(isCurrent ? stored.spec : withReplicasOf(stored.spec, own), task, found);
  const specVersion = stored.specVersion + 1;
  // A canary and a hold would start tasks with the previous spec, which lacks the mounts.
  const { canary, hold, ...service } = stored;
  tx.update("service", {
    ...service,
    spec,
    specVersion,
    history: withVersion(stored, specVersion),
  });
  // These come after the service, since a team's stack gets only a volume that no record has yet.
  claimHomes(tx, task, found);
  keepRevision(tx, revisionOf(stored, specVersion, spec, found));
  tx.update("task", { ...task, specVersion });
  return tx.get("service", stored.id) ?? stored;
}

/**
 * Adopts volumes without a deploy, so an update that is under way goes on. If the task has an
 * earlier spec, that gets the mounts too, in a version of its own.
 * @returns the service as it is stored now
 */
export function adoptInPlace(tx: WriteTx, stored: Service, task: Task, found: Found): Service {
  const own = specOfTask(tx, task) ?? {};
  const isOwn = task.serviceId === stored.id && task.specVersion > (stored.spentVersion ?? 0);
  const isEarlier = isOwn && changeSince(stored, task, () => own) !== "none";
  const taskVersion = stored.specVersion + 1;
  const specVersion = isEarlier ? taskVersion + 1 : taskVersion;
  const earlier = withFound(own, task, found, stored);
  const spec = withFound(stored.spec, task, found, stored);
  const runsPrevious = isEarlier && (stored.canary ?? stored.hold) !== undefined;
  tx.update("service", {
    ...stored,
    spec,
    specVersion,
    history: isFinished(stored) ? withVersion(stored, specVersion) : historyOf(stored),
    ...(runsPrevious && { previousSpec: earlier, previousSpecVersion: taskVersion }),
  });
  claimHomes(tx, task, found);
  if (isEarlier) keepRevision(tx, revisionOf(stored, taskVersion, earlier, found));
  keepRevision(tx, revisionOf(stored, specVersion, spec, found));
  if (isOwn) tx.update("task", { ...task, specVersion: taskVersion });
  return tx.get("service", stored.id) ?? stored;
}

/** Gives the service a volume back. Unlike an adoption, this replaces the task. */
export function mountAgain(tx: WriteTx, stored: Service, task: Task, found: Found): void {
  const spec = withFound(stored.spec, task, found, stored);
  const specVersion = stored.specVersion + 1;
  const history = isFinished(stored) ? withVersion(stored, specVersion) : historyOf(stored);
  tx.update("service", { ...stored, spec, specVersion, history });
  keepRevision(tx, revisionOf(stored, specVersion, spec, found));
}

/** @param service given unless a command of `skep` adopts the volumes */
export function withFound(
  spec: ServiceSpec,
  { slot }: Task,
  found: Found,
  service?: Service,
): ServiceSpec {
  const isOfSkep = service === undefined || service.files !== undefined;
  return found.reduce(
    (named, [path, name]) =>
      withLastingMount(named, path, slot === 1 ? inFirstSlot(name) : name, isOfSkep),
    spec,
  );
}

function revisionOf(
  { id: serviceId }: Service,
  specVersion: number,
  spec: ServiceSpec,
  found: Found,
): SpecRevision {
  const id = specRevisionId(serviceId, specVersion);
  const cause = `the anonymous volume at ${found.map(([path]) => path).join(" and ")} is kept`;
  return { id, meta: newMeta(), serviceId, specVersion, spec, cause };
}

export function claimHomes(tx: WriteTx, task: Task, found: Found): void {
  for (const [path, name] of found) claim(tx, task, path, name);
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

/**
 * A service with more than a caller's grants is sealed, and runs no code of the caller's: not by
 * exec, and not from a secret, a config or a volume that the caller can write.
 */
import { stackOrRunsStack } from "../../../../shared/domain/labels/run-label.ts";
import { isUnreachable } from "../../../../shared/domain/nodes/node-absence.ts";
import type { Service, SpecRevision, Task } from "../../../../shared/domain/objects.ts";
import type { ServiceSpec } from "../../../../shared/domain/spec.ts";
import { isOnNode, isTerminal, isWanted } from "../../../../shared/domain/task-state.ts";
import { splitGrant } from "../../../../shared/features/access/grants.ts";
import { specRevisionId } from "../../../../shared/util/ids.ts";
import { hasUpdateEnded } from "../../../orchestrator/history.ts";
import type { ReadTx } from "../../../store/types.ts";
import { mayBeSame, mayMount } from "../../../store/volume-patterns.ts";
import { withPresentVolumes } from "../../../volumes/lasting-mounts.ts";
import { type Rights, requireRole } from "../rights.ts";
import { deny, lackedFor, owns, refuseLacking, ungranted } from "./lacking.ts";
import { needsOfService } from "./needs.ts";
import type { Need } from "./rules.ts";
import { reachedVolumes, volumesOf } from "./volumes.ts";

/** The present spec, those of stopping tasks, and during an update all that tasks have or that it may go back to. */
export function specsInEffect(tx: ReadTx, service: Service): readonly ServiceSpec[] {
  const { id, spec, previousSpec } = service;
  const hasEnded = hasUpdateEnded(service);
  // A job has no update, and its old run may go on.
  const isSettled = hasEnded && service.jobIteration === undefined && !service.schedule;
  // An update does not wait for the tasks that a scaling has stopped.
  const counts = (task: Task): boolean =>
    isSettled
      ? !isWanted(task) && isOnNode(task) && !isUnreachable(tx.get("node", task.nodeId))
      : !isTerminal(task.status.state);
  const live = tx.by("task", "service", id).filter(counts);
  const versions = new Set(live.map(({ specVersion }) => specVersion));
  return [
    spec,
    ...(previousSpec && !hasEnded ? [withPresentVolumes(previousSpec, spec)] : []),
    ...[...versions].flatMap((one) => tx.get("specRevision", specRevisionId(id, one))?.spec ?? []),
  ];
}

const kindOf = ({ grant = "" }: Need): string => splitGrant(grant)[0];

/** Ports and hosts only lead to a service. They give its code no power. */
export function isPower(need: Need): boolean {
  return !["port", "host", "label"].includes(kindOf(need));
}

export function reachesNode(need: Need): boolean {
  const isOfNode = ["path", "socket", "device", "capability", "allow"].includes(kindOf(need));
  return isOfNode || need.grant === undefined || need.grant === "network=host";
}

/**
 * Refuses to put code into a spec of this service, unless the caller has the grants for that spec.
 * A refusal says nothing of another stack's service.
 * @param what like `new data in the secret x`
 * @param counts the needs that matter in the caller's own service
 */
export function refuseFeeding(
  tx: ReadTx,
  rights: Rights,
  { spec, owner }: Pick<Service, "spec" | "owner">,
  what: string,
  counts: (need: Need) => boolean = () => true,
): void {
  if (owns(rights, owner)) {
    const lacking = lackedFor(tx, rights, spec, owner).filter(counts);
    refuseLacking(rights, lacking, `${what} would reach ${spec.Name}, which has `);
    return;
  }
  // Only its own settings count, and not whose networks, volumes and services it uses.
  const scene = { tx, spec, stack: stackOrRunsStack(spec) ?? "", isOwn: () => true };
  if (!ungranted(rights, needsOfService(scene), owner).some(reachesNode)) return;
  deny(`${what} would reach a service of another stack that has access to its node. Ask an admin`);
}

function writtenVolumes(spec: ServiceSpec): readonly string[] {
  return volumesOf(spec).flatMap(({ name, mount }) => (mount.ReadOnly ? [] : name));
}

export function sharedVolume(
  tx: ReadTx,
  spec: ServiceSpec,
  names: readonly string[],
): string | undefined {
  const mounted = reachedVolumes(tx, spec);
  return names.find((name) => mounted.some((volume) => mayBeSame(volume, name)));
}

export function requireWritable(
  tx: ReadTx,
  rights: Rights,
  volumes: readonly string[],
  except?: string,
  what = "a write to",
): void {
  if (volumes.length === 0) return;
  const revisions = mayMount(tx, "specRevision", volumes);
  const services = [
    ...mayMount(tx, "service", volumes),
    ...revisions.flatMap(({ serviceId }) => tx.get("service", serviceId) ?? []),
  ];
  const present = [...new Set(services)].flatMap((service) =>
    service.id === except ? [] : specsInEffect(tx, service).map((spec) => ({ ...service, spec })),
  );
  for (const one of [...present, ...stillStopping(tx, revisions)]) {
    const name = sharedVolume(tx, one.spec, volumes);
    if (name !== undefined) refuseFeeding(tx, rights, one, `${what} the volume ${name}`, isPower);
  }
}

/** Lists the specs of removed services whose tasks have not ended yet. */
function stillStopping(
  tx: ReadTx,
  revisions: readonly SpecRevision[],
): readonly Pick<Service, "spec" | "owner">[] {
  return revisions.flatMap(({ serviceId, specVersion, spec }) => {
    const isLive = (task: Task): boolean =>
      task.specVersion === specVersion && task.nodeId !== "" && !isTerminal(task.status.state);
    if (tx.get("service", serviceId) || !tx.by("task", "service", serviceId).some(isLive))
      return [];
    const stack = [...tx.all("ownedStack")].find(({ removedServices, removedRuns }) =>
      [removedServices, removedRuns].some((ids) => ids?.includes(serviceId)),
    );
    return { spec, ...(stack && { owner: stack.owner }) };
  });
}

/**
 * For a new spec. An engine copies the image's files into an empty volume, also a read-only one.
 * @param except the id of a service that the caller of this function judges itself
 */
export function requireFillable(
  tx: ReadTx,
  rights: Rights,
  spec: ServiceSpec,
  except: string | undefined,
): void {
  requireWritable(tx, rights, writtenVolumes(spec), except);
  const filled = volumesOf(spec).flatMap(({ name, mount }) =>
    mount.ReadOnly && !mount.VolumeOptions?.NoCopy ? name : [],
  );
  requireWritable(tx, rights, filled, except, "without the option nocopy, the image's files in");
}

/**
 * Throws PERMISSION_DENIED unless the caller may exec, copy, attach or forward in the task.
 * @param tx the whole state, because another stack's service may share a volume with the task
 */
export function requireEntry(tx: ReadTx, rights: Rights, task: Task): void {
  const what = `access to a task of ${task.serviceName}`;
  requireRole(rights, "deploy", what);
  const owner = tx.get("service", task.serviceId)?.owner;
  const spec = tx.get("specRevision", specRevisionId(task.serviceId, task.specVersion))?.spec;
  if (spec === undefined || !owns(rights, owner)) {
    deny(`the task ${task.id} is in no stack of ${rights.name}`);
  }
  refuseLacking(rights, lackedFor(tx, rights, spec, owner), `${what} is refused, because it has `);
  requireWritable(tx, rights, writtenVolumes(spec));
}

/**
 * Keeps the host name under which a replica has written its data. An engine names each container
 * after its id, and a program such as RabbitMQ looks for its files under that name.
 */

import { createHash } from "node:crypto";
import { parseEngineOptions } from "../../shared/domain/devices/engine-options.ts";
import { LABELS } from "../../shared/domain/gen/labels.ts";
import { isHostImage } from "../../shared/domain/images/host-image.ts";
import { STACK_LABEL } from "../../shared/domain/labels/service-labels.ts";
import type { KeptHostname, Task, VolumeHome } from "../../shared/domain/objects.ts";
import type { ServiceSpec } from "../../shared/domain/spec.ts";
import { migratedPlaceOf } from "../../shared/domain/specs/migration-stage.ts";
import { isPerNode } from "../../shared/domain/specs/service-mode.ts";
import { imageOf, networksOf } from "../../shared/domain/specs/spec-parts.ts";
import { isOnNode, isWanted } from "../../shared/domain/task-state.ts";
import { succeeds } from "../../shared/domain/tasks/successor.ts";
import { shortContainerId } from "../../shared/domain/tasks/task-name.ts";
import { isSame } from "../../shared/util/is-same.ts";
import type { ReadTx } from "../store/types.ts";
import { isLive } from "./current-home.ts";
import { hasRun, isAt, isReachable } from "./home.ts";
import { programOf } from "./mounts/twins.ts";
import { hasOneUser, isBorrower } from "./policy.ts";
import type { Use, VolumeView } from "./volume-view.ts";

export const HOSTNAMES_LEVEL = 8;

/** False if the task has its spec's name or its machine's, or is no replica. */
function keepsHostname(spec: ServiceSpec): boolean {
  const options = parseEngineOptions(spec.Labels?.[LABELS.engineOptions.name] ?? "{}");
  const hasMachinesName =
    isHostImage(imageOf(spec)) || networksOf(spec).includes("host") || "UTSMode" in options;
  const isReplica = !isPerNode(spec) && !spec.Mode?.ReplicatedJob && !isBorrower(spec);
  return isReplica && !hasMachinesName && !spec.TaskTemplate?.ContainerSpec?.Hostname;
}

function hostnameOfTask({ hostname, status }: Task): string | undefined {
  return hostname ?? shortContainerId(status.container?.containerId);
}

/**
 * Returns the stored names, with those of the tasks that run at the home. Of two tasks of a slot,
 * the older one counts, because the other may yet be rolled back.
 */
function hostnamesAt(view: VolumeView, home: VolumeHome): readonly KeptHostname[] {
  const stored = view.homes.get(home.id)?.hostnames ?? [];
  const ran = view
    .usesOf(home.id)
    .filter(({ task, volume }) => volume.writes && hasRun(task))
    .filter(({ task }) => isAt(home, task.nodeId, view.nodeOf));
  // An ended task may have written other data than those that a restore has brought since.
  const ended = stored.length === 0 ? ran.toReversed() : [];
  const names = new Map(stored.map((one) => [`${one.service}.${one.slot}`, one]));
  const seen = new Set<string>();
  for (const { task } of [...ended, ...ran.filter((use) => isLive(use.task))]) {
    const { serviceName: service, slot } = task;
    const spec = view.specOf(task.serviceId, task.specVersion) ?? {};
    const hostname = hostnameOfTask(task);
    if (hostname === undefined || !keepsHostname(spec)) continue;
    names.set(`${service}.${slot}`, { service, slot, program: programOf(imageOf(spec)), hostname });
    seen.add(hostname);
  }
  // A name that has passed to another replica is no longer the earlier one's.
  const isStored = new Set(stored);
  return [...names.values()].filter((one) => !isStored.has(one) || !seen.has(one.hostname));
}

/** Returns the same record if its names are up to date. */
export function withHostnames(view: VolumeView, home: VolumeHome): VolumeHome {
  const hostnames = hostnamesAt(view, home);
  const isNew = hostnames.length > 0 && !isSame(hostnames, home.hostnames);
  return isNew ? { ...home, hostnames } : home;
}

/**
 * Chooses the first of these: the name of the Swarm's container, the replica's own, that of a
 * replica whose data it takes over, and one that follows from its service and slot. The last also
 * fits a backup that is restored after the volume's record is gone.
 * @param homes those of the task's volumes, after its placement
 */
export function chooseHostname(
  view: VolumeView,
  task: Task,
  homes: readonly VolumeHome[],
): string | undefined {
  const { serviceName, slot } = task;
  const spec = view.specOf(task.serviceId, task.specVersion) ?? {};
  const written = view.volumesOf(task).flatMap((volume) => {
    const home = homes.find(({ id }) => id === volume.name);
    return volume.writes && home ? { use: { task, volume }, home } : [];
  });
  if (written.length === 0 || !keepsHostname(spec)) return undefined;
  const all = written.flatMap(({ use, home }) =>
    hostnamesAt(view, home).map((kept) => ({ use, ...kept })),
  );
  const own = all.find((one) => one.service === serviceName && one.slot === slot);
  const free = own ? [] : all.filter(({ use, service }) => isFree(view, use, service));
  // Like `_db`, which is the same in a preview and in a renamed stack.
  const inStack = serviceName.slice(spec.Labels?.[STACK_LABEL]?.length ?? 0);
  const kept =
    own ??
    free.find(
      (one) => one.slot === slot && inStack.startsWith("_") && one.service.endsWith(inStack),
    ) ??
    free.find((one) => one.program === programOf(imageOf(spec)));
  return (
    migratedPlaceOf(view.service(task.serviceId) ?? {}, slot)?.hostname ??
    kept?.hostname ??
    // It looks like an engine's name, so it suits every program that accepts those.
    createHash("sha256").update(`${serviceName}.${slot}`).digest("hex").slice(0, 12)
  );
}

/** True if no other replica of that service needs the name for this volume. */
function isFree(view: VolumeView, { task, volume }: Use, service: string): boolean {
  const mounter = view.mountersOf(volume.name).find((one) => one.service.spec.Name === service);
  if (mounter === undefined) return true;
  return service === task.serviceName && hasOneUser(mounter.service.spec, volume);
}

/** True if a task with that name may still run when this placed one starts, as with `start-first`. */
export function isHostnameInUse(tx: ReadTx, task: Task, hostname: string): boolean {
  const { volumes = [] } = task;
  const sharesVolume = (other: Task): boolean =>
    other.volumes?.some(({ name }) => volumes.some((one) => one.name === name)) === true;
  const others = [
    ...tx.by("task", "service", task.serviceId),
    ...tx.by("task", "node", task.nodeId).filter(sharesVolume),
  ];
  const waitsForEnd = task.desiredState === "ready" || volumes.some(({ oneWriter }) => oneWriter);
  return others.some((other) => {
    if (other.id === task.id || hostnameOfTask(other) !== hostname) return false;
    if (!isOnNode(other) || !isReachable(tx.get("node", other.nodeId))) return false;
    return isWanted(other) ? !succeeds(task, other) : !waitsForEnd;
  });
}

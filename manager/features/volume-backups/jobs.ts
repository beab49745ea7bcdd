/** Finds what the services' labels want backed up, and what a backup of it needs from a node. */

import { hostnameOf } from "../../../shared/domain/nodes/hostname.ts";
import type { Node, Service, Task, VolumeHome } from "../../../shared/domain/objects.ts";
import type { Mount, ServiceSpec } from "../../../shared/domain/spec.ts";
import { isHeldForMigration } from "../../../shared/domain/specs/migration-stage.ts";
import { isStopped } from "../../../shared/domain/specs/stopped.ts";
import { isOnNode } from "../../../shared/domain/task-state.ts";
import { succeeds } from "../../../shared/domain/tasks/successor.ts";
import { slotName } from "../../../shared/domain/tasks/task-name.ts";
import { parseFolderName, titleOf } from "../../../shared/domain/volumes/folders.ts";
import {
  type LocalVolume,
  localVolumesOf,
  withPlainVolumes,
} from "../../../shared/domain/volumes/local-volumes.ts";
import { foreignText, isForeign } from "../../../shared/domain/volumes/volume-identity.ts";
import type { BackupOrder } from "../../../shared/features/volume-backups/backups-topic.ts";
import { dumpsOf } from "../../../shared/features/volume-backups/dumps.ts";
import { cached } from "../../../shared/util/cached.ts";
import type { Instant } from "../../../shared/util/clock.ts";
import { refuse } from "../../../shared/util/document.ts";
import { isSame } from "../../../shared/util/is-same.ts";
import { shown, shownTask } from "../../store/shown.ts";
import type { ReadTx } from "../../store/types.ts";
import { isLive } from "../../volumes/current-home.ts";
import { binds, hasRun, isAt, isOnEveryNode, isReachable } from "../../volumes/home.ts";
import { lastBackupOf } from "../../volumes/last-backup.ts";
import { mayTouch, volumeOwnerOn } from "../../volumes/owner.ts";
import { needsHome, restoresOnLoss } from "../../volumes/policy.ts";
import { accessOf, secretsOfService } from "../../volumes/repository-access.ts";
import { isUnderWay } from "../../volumes/under-way.ts";
import { VolumeView } from "../../volumes/volume-view.ts";
import { isBound, standInHome } from "./bound.ts";
import { type BackupSettings, DEFAULT_PAUSE_MS, settingsOf } from "./labels.ts";
import { withPipefail } from "./pipefail.ts";
import { heldSeriesOf, neighboursOf, whyNoPlace } from "./place.ts";

/** The volumes of one slot that lie on one node. They are backed up together. */
export interface BackupJob {
  readonly service: Service;
  readonly settings: BackupSettings;
  readonly slot: number;
  /** The slot's task, if one is on a node. */
  readonly task: Task | undefined;
  /** For a volume that binds a folder, this has a stand-in (bound.ts). */
  readonly homes: readonly VolumeHome[];
}

/** Returns the names of a slot's volumes and folders that have a home and that the task may write. */
export function volumesToBackUp(
  { id, spec }: Pick<Service, "id" | "spec">,
  slot = 1,
): readonly string[] {
  const volumes = localVolumesOf(withPlainVolumes(spec), id, slot);
  return volumes.filter((one) => one.writes && needsHome(spec, one)).map(({ name }) => name);
}

/** Returns undefined unless the mount's data are local. */
export function volumeOfMount(
  { id, spec }: Pick<Service, "id" | "spec">,
  mount: Mount,
  slot: number,
): LocalVolume | undefined {
  const alone: ServiceSpec = { ...spec, TaskTemplate: { ContainerSpec: { Mounts: [mount] } } };
  return localVolumesOf(withPlainVolumes(alone), id, slot)[0];
}

/** A volume that several services want backed up belongs to the oldest that has run with it. */
export function jobsOf(
  tx: ReadTx,
  services: Iterable<Service> = tx.all("service"),
): readonly BackupJob[] {
  const wanting = [...services]
    .flatMap((service) => {
      const settings = settingsOf(service.spec);
      // Skep can't pause the Swarm's tasks, and they may go on with another node's volume.
      return settings === undefined || isHeldForMigration(service) ? [] : [{ service, settings }];
    })
    .sort(
      ({ service: a }, { service: b }) =>
        Number(leadsRun(b)) - Number(leadsRun(a)) ||
        a.meta.createdMs - b.meta.createdMs ||
        (a.id < b.id ? -1 : 1),
    );
  const taken = new Set<string>();
  const mountersIn = mountersAmong(wanting.map(({ service }) => service));
  return wanting.flatMap(({ service, settings }) => {
    const tasks = Map.groupBy(tx.by("task", "service", service.id), ({ slot }) => slot);
    // The only replica of a service that was scaled down may have any slot.
    const slots = [...tasks].map(([slot, some]) => ({
      slot,
      task: some.find((one) => isLive(one) && !some.some((old) => succeeds(one, old))),
    }));
    if (!tasks.has(1)) slots.push({ slot: 1, task: undefined });
    slots.sort((a, b) => Number(!a.task) - Number(!b.task) || a.slot - b.slot);
    return slots.flatMap(({ slot, task }) => {
      const names = volumesOfRun(tx, service, slot, mountersIn).filter(
        (name) => !taken.has(name) && mayTouch(tx, [service], [name]),
      );
      const homes = names.flatMap((name) => {
        const rivals = (): readonly Service[] =>
          mountersIn(slot, name).filter(
            (other) => other !== service && volumesToBackUp(other, slot).includes(name),
          );
        if (isBound(tx, service, slot, name))
          return standInHome(tx, name, tasks.get(slot) ?? [], rivals) ?? [];
        const home = tx.get("volumeHome", name);
        return binds(home) && home.used ? home : [];
      });
      for (const { id } of homes) taken.add(id);
      const byNode = Map.groupBy(homes, ({ nodeId }) => nodeId);
      return [...byNode.values()].map((some) => ({ service, settings, slot, task, homes: some }));
    });
  });
}

type MountersIn = (slot: number, name: string) => readonly Service[];

/** Finds the services whose task in a slot would mount a volume, in their given order. */
function mountersAmong(services: readonly Service[]): MountersIn {
  const slots = new Map<number, ReadonlyMap<string, readonly { service: Service }[]>>();
  const mountsIn = (slot: number) =>
    services.flatMap((service) =>
      localVolumesOf(withPlainVolumes(service.spec), service.id, slot).map(({ name }) => ({
        name,
        service,
      })),
    );
  return (slot, name) => {
    const byName = cached(slots, slot, () => Map.groupBy(mountsIn(slot), (mount) => mount.name));
    return (byName.get(name) ?? []).map(({ service }) => service);
  };
}

/**
 * An automatic restore takes all volumes of a task from one run. So the services that ask for it
 * and share volumes have one run for all of theirs, if their backups have the same settings.
 */
function volumesOfRun(
  tx: ReadTx,
  service: Service,
  slot: number,
  mountersIn: MountersIn,
): readonly string[] {
  if (!restoresOnLoss(service.spec)) return volumesToBackUp(service, slot);
  const termsOf = (one: Service): unknown => {
    const { command: _, ...settings } = settingsOf(one.spec) ?? {};
    return [settings, secretsOfService(tx, one)];
  };
  const together = new Set([service]);
  // The loop also visits what it adds to the set.
  for (const { id, spec } of together) {
    const sharers = localVolumesOf(spec, id, slot).flatMap(({ name }) => mountersIn(slot, name));
    for (const other of sharers) {
      if (together.has(other) || !restoresOnLoss(other.spec) || leadsRun(other)) continue;
      if (isSame(termsOf(other), termsOf(service))) together.add(other);
    }
  }
  // The tasks also need a volume that they only read, and that no other run saves.
  const isUnsaved = ({ name, folder }: LocalVolume): boolean =>
    folder === undefined &&
    !mountersIn(slot, name).some((other) => volumesToBackUp(other, slot).includes(name));
  const names = [...together].flatMap((one) => [
    ...volumesToBackUp(one, slot),
    ...localVolumesOf(one.spec, one.id, slot).flatMap((volume) =>
      !volume.writes && isUnsaved(volume) ? volume.name : [],
    ),
  ]);
  return [...new Set(names)];
}

/** A run has the command of one service only. */
function leadsRun({ spec }: Service): boolean {
  return restoresOnLoss(spec) && settingsOf(spec)?.command !== undefined;
}

/** True if the job's runs count for `skep.backup.restore`, because no task writes during their last pass. */
export function isStill({ service, settings }: BackupJob): boolean {
  return restoresOnLoss(service.spec) && settings.pauseMs > 0;
}

export function findJob(tx: ReadTx, name: string): BackupJob | undefined {
  return jobsOf(tx).find(({ homes }) => homes.some(({ id }) => id === name));
}

/** Nodes that share an engine share its volumes, but only the task's own node can pause it. */
export function nodeOf(tx: ReadTx, { task, homes: [home] }: BackupJob): Node | undefined {
  if (home === undefined) return undefined;
  const isThere = task !== undefined && isAt(home, task.nodeId, (id) => tx.get("node", id));
  return tx.get("node", isThere ? task.nodeId : home.nodeId);
}

/** Says why no backup can begin at present. The schedule waits for the end of such a reason. */
export function obstacleOf(tx: ReadTx, job: BackupJob): string | undefined {
  for (const { id } of job.homes) {
    if (tx.by("volumeMove", "volume", id).some(isUnderWay)) {
      return `${titleOf(id)} is being moved or restored`;
    }
  }
  const { id, spec } = job.service;
  const mayWrite = (task: Task): boolean =>
    isOnNode(task) && isReachable(tx.get("node", task.nodeId));
  if (isStopped(job.service) && tx.by("task", "service", id).some(mayWrite))
    return `${shown(tx, "service", spec.Name)} is still stopping`;
  return homeObstacle(tx, job);
}

/** Says why no backup can go on. A move is no such reason, because it waits for the backup. */
export function homeObstacle(tx: ReadTx, job: BackupJob): string | undefined {
  const node = nodeOf(tx, job);
  if (node === undefined) return `its home ${job.homes[0]?.hostname} was removed`;
  return node.status.state === "down" ? `its home ${hostnameOf(node)} is down` : undefined;
}

/** The snapshot of an outdated copy would count as the newest one, and push out those with newer data. */
function refuseOutdated(tx: ReadTx, { service, task, homes }: BackupJob): void {
  const deny = (why: string): never => refuse("", why, "FAILED_PRECONDITION");
  for (const home of homes) {
    const title = titleOf(home.id);
    const team = service.owner === undefined ? undefined : volumeOwnerOn(tx, home.id, home.nodeId);
    if (team && !home.isBound && isForeign(team, home.identity))
      deny(`${home.hostname} has ${foreignText(home.id, team)}`);
    const rival = tx.by("volumeCopy", "volume", home.id).find(({ isDisputed }) => isDisputed);
    if (rival !== undefined) {
      const remedy = "Choose one first; `skep volume ls` says how";
      deny(`${rival.hostname} has a copy of ${title} that may be newer. ${remedy}`);
    }
    const node = task && hasRun(task) ? tx.get("node", task.nodeId) : undefined;
    if (task === undefined || node === undefined || isOnEveryNode(home)) continue;
    if (isAt(home, node.id, (id) => tx.get("node", id))) continue;
    const away = `${shownTask(tx, task, slotName(task))} runs on ${hostnameOf(node)} with other data than ${title} has at its home`;
    deny(`${away}, ${home.hostname}. Run all services of the volume on one node`);
  }
}

/** Throws a ClusterError if a secret is missing or faulty, or a home may lack the newest data. */
export function orderOf(tx: ReadTx, job: BackupJob): BackupOrder {
  refuseOutdated(tx, job);
  const { service, settings, slot, homes } = job;
  // No task could run the command. A one-off run may write the files, so the backup pauses that.
  const argv = isStopped(service) ? undefined : settings.command;
  const mayPause = argv !== settings.command || isAtRest(tx, job);
  const pauseMs = settings.pauseMs || (mayPause ? DEFAULT_PAUSE_MS : 0);
  const secrets = secretsOfService(tx, service);
  const closed = whyNoPlace(tx, secrets, service.owner);
  if (closed !== undefined) refuse("", closed, "FAILED_PRECONDITION");
  const isScheduled = homes.every(({ id }) => tx.get("volumeBackup", id)?.run?.isManual === false);
  return {
    action: "back-up",
    volumes: homes.map((home) => {
      const { id: name, identity, series = "" } = home;
      const record = tx.get("volumeBackup", name);
      const last = lastBackupOf(home, record);
      const held = heldSeriesOf(tx, name, secrets);
      const neighbours = held === undefined ? neighboursOf(tx, name, secrets, home.nodeId) : [];
      return {
        name,
        identity,
        series,
        access: accessOf(tx, secrets, name),
        hasBackup: held === series && last !== undefined,
        ...(held && { heldSeries: held }),
        ...(neighbours.length > 0 && { neighbours }),
        ...(record?.acceptedSnapshot && { acceptedSnapshot: record.acceptedSnapshot }),
        ...(argv !== undefined && { dumps: dumpsOf(argv, targetsOf(job, name)) }),
        deadHosts: homesLostSince(tx, name, last?.endedMs ?? 0),
      };
    }),
    keep: settings.keep,
    ...(isScheduled && { isScheduled }),
    ...(settings.maxRepackMiB && { maxRepackMiB: settings.maxRepackMiB }),
    ...(settings.skipsUnchanged && { skipsUnchanged: true }),
    ...(job.task && { taskId: job.task.id }),
    pauseMs,
    ...(argv !== undefined && { command: { ...withPipefail(argv), serviceId: service.id, slot } }),
  };
}

/** True if a pause would hold no task that runs now. Only a node knows who writes a folder. */
function isAtRest(tx: ReadTx, { service, homes }: BackupJob): boolean {
  if (!isStopped(service) || homes.some((one) => one.isBound || parseFolderName(one.id)))
    return false;
  const view = VolumeView.of(tx);
  return !homes.some(({ id }) =>
    view.usesOf(id).some((use) => use.volume.writes && isLive(use.task)),
  );
}

function targetsOf({ service, slot }: BackupJob, name: string): Parameters<typeof dumpsOf>[1] {
  return (service.spec.TaskTemplate?.ContainerSpec?.Mounts ?? [])
    .filter((mount) => volumeOfMount(service, mount, slot)?.name === name)
    .map(({ Target = "", VolumeOptions }) => [Target, VolumeOptions?.Subpath ?? ""]);
}

/** Returns the names of the homes that restores have replaced, and that have not come back. */
function homesLostSince(tx: ReadTx, name: string, sinceMs: Instant): readonly string[] {
  return (
    tx
      .by("volumeMove", "volume", name)
      .filter(({ isSourceLost, isDryRun }) => isSourceLost && !isDryRun)
      // After an automatic restore the node may only be cut off, and still work in the repository.
      .filter(({ loss, sourceId }) => loss === undefined || tx.get("node", sourceId) === undefined)
      .filter(
        ({ meta, sourceId }) => meta.createdMs > sinceMs && !isReachable(tx.get("node", sourceId)),
      )
      .map(({ sourceHostname }) => sourceHostname)
  );
}

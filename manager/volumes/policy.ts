/**
 * Says which of a service's volumes have a home, and what follows from that.
 *
 * | `skep.volume`   | waits for the home  | one writer          |
 * |-----------------|---------------------|---------------------|
 * | none            | as the cluster says | as the cluster says |
 * | `home`          | yes                 | yes                 |
 * | `follow`        | yes                 | yes                 |
 * | `anywhere`      | no                  | as the cluster says |
 * | `shared`        | as the cluster says | no                  |
 * | `shared,follow` | yes                 | no                  |
 *
 * A folder that a deploy has placed, or that the node makes, waits for its home whatever the
 * cluster says. A plain folder (ties.ts) waits as the cluster says, and so does a written one that
 * other nodes may have too.
 *
 * A service with `skep.backup.restore`, or with lasting mounts (../features/image-volumes) that are
 * not the docker CLI's, has the policy `home` whatever the cluster says.
 */

import { labelOf } from "../../shared/domain/labels/label-values.ts";
import { runOf } from "../../shared/domain/labels/run-label.ts";
import { ownerOfStep } from "../../shared/domain/labels/step-label.ts";
import type { ServiceSpec } from "../../shared/domain/spec.ts";
import { hasOneTask } from "../../shared/domain/specs/replica-range.ts";
import { isPerNode } from "../../shared/domain/specs/service-mode.ts";
import {
  firstNameOf,
  hasLastingMounts,
  insistsOnLastingMounts,
  isLasting,
  isSingleReplica,
} from "../../shared/domain/volumes/image-volumes.ts";
import { mountsOf } from "../../shared/domain/volumes/kept-mounts.ts";
import { type LocalVolume, localVolumesOf } from "../../shared/domain/volumes/local-volumes.ts";
import { sharesHome } from "../../shared/domain/volumes/shared-home.ts";
import type { Described } from "../../shared/domain/volumes/storage.ts";
import type { ReadTx } from "../store/types.ts";
import { RESTORE_LABEL, VOLUME_LABEL } from "./labels.ts";

export function clusterWaits(tx: Pick<ReadTx, "all">): boolean {
  const [cluster] = tx.all("cluster");
  return cluster?.waitsForVolumes === true;
}

/**
 * The tasks of global services each use their node's volume, and so do replicas unless they share
 * a home (sharing.ts). A folder that the deploy saw on one node keeps all replicas there, also if
 * they only read it.
 */
export function needsHome(spec: ServiceSpec, volume: LocalVolume): boolean {
  const { folder, writes } = volume;
  if (isPerNode(spec)) return false;
  const isOnOneNode = hasOneUser(spec, volume) || sharesHome(spec);
  if (folder?.Node !== undefined) return folder.Found !== true || isOnOneNode;
  return isOnOneNode && (folder === undefined || writes);
}

/** True if one task of the service at a time uses the volume. */
export function hasOneUser(spec: ServiceSpec, volume: LocalVolume): boolean {
  return volume.perSlot || hasOneTask(spec);
}

/** The volumes of the service's first slot that have a home, or get one. */
export function homedVolumesOf({ id, spec }: Described): readonly LocalVolume[] {
  return localVolumesOf(spec, id, 1).filter((volume) => needsHome(spec, volume));
}

export function restoresOnLoss(spec: ServiceSpec): boolean {
  return labelOf(spec, RESTORE_LABEL) !== undefined;
}

/** True for a one-off run or a step of `pre_start`, which mounts the volumes of its service. */
export function isBorrower(spec: ServiceSpec): boolean {
  return runOf(spec) !== undefined || ownerOfStep(spec) !== undefined;
}

/** True if the service's label says that several of its tasks may write a storage at once. */
export function allowsSeveralWriters(spec: ServiceSpec): boolean {
  const label = labelOf(spec, VOLUME_LABEL);
  return label === "shared" || label === "shared,follow";
}

export function asksToFollow(spec: ServiceSpec): boolean {
  const label = labelOf(spec, VOLUME_LABEL);
  return label === "follow" || label === "shared,follow";
}

function impliesHome(spec: ServiceSpec): boolean {
  return insistsOnLastingMounts(spec) || restoresOnLoss(spec);
}

/** @param byDefault `Cluster.waitsForVolumes` */
export function waitsForHome(spec: ServiceSpec, byDefault: boolean): boolean {
  const label = labelOf(spec, VOLUME_LABEL);
  return (
    label === "home" ||
    asksToFollow(spec) ||
    ((byDefault || impliesHome(spec)) && label !== "anywhere")
  );
}

/** Like `waitsForHome`, but for one of the service's volumes or folders. */
export function waitsFor(spec: ServiceSpec, volume: LocalVolume, byDefault: boolean): boolean {
  const { folder, writes } = volume;
  // Another node's folder has the same content only while no task writes it.
  if (folder?.Found) return waitsForHome(spec, writes && byDefault);
  return waitsForHome(spec, byDefault || (folder !== undefined && !folder.isPlain));
}

export function forbidsSecondWriter(spec: ServiceSpec, byDefault: boolean): boolean {
  const label = labelOf(spec, VOLUME_LABEL);
  return (
    label === "home" ||
    label === "follow" ||
    ((byDefault || impliesHome(spec)) && !allowsSeveralWriters(spec))
  );
}

/** Whether a slot's next task may start only when the last one has ended. */
export function hasOneWriter(service: Described, byDefault: boolean): boolean {
  return (
    forbidsSecondWriter(service.spec, byDefault) &&
    homedVolumesOf(service).some((volume) => volume.writes && hasOneUser(service.spec, volume))
  );
}

/**
 * True if the service's volumes move with it, and they can: folders do not move. Lasting mounts do
 * that without a label, unless a volume that the user has named keeps the service on its node.
 */
export function hasFollowingVolumes(service: Described): boolean {
  const { spec } = service;
  const label = labelOf(spec, VOLUME_LABEL);
  if (label === "home" || label === "anywhere") return false;
  if (!asksToFollow(spec)) {
    if (!hasLastingMounts(spec) || !isSingleReplica(spec)) return false;
    const lasting = mountsOf(spec).filter(isLasting).map(firstNameOf);
    if (!homedVolumesOf(service).every(({ name }) => lasting.includes(name))) return false;
  }
  const volumes = homedVolumesOf(service);
  return volumes.length > 0 && volumes.every(({ folder }) => folder === undefined);
}

/** Whether a rebalance must leave the service's tasks where they are. */
export function staysAtHome(service: Described, byDefault: boolean): boolean {
  return homedVolumesOf(service).some(
    (volume) => byDefault || waitsFor(service.spec, volume, byDefault),
  );
}

/**
 * Says which of a service's volumes have a home, and what follows from that.
 *
 * | `skep.volume` | waits for the home  | one writer          |
 * |---------------|---------------------|---------------------|
 * | none          | as the cluster says | as the cluster says |
 * | `home`        | yes                 | yes                 |
 * | `anywhere`    | no                  | as the cluster says |
 * | `shared`      | as the cluster says | no                  |
 */
import { labelOf } from "../../shared/domain/label-values.ts";
import { type LocalVolume, localVolumesOf } from "../../shared/domain/local-volumes.ts";
import type { Service } from "../../shared/domain/objects.ts";
import { DEFAULTS, type ServiceSpec } from "../../shared/domain/spec.ts";
import type { ReadTx } from "../store/types.ts";
import { VOLUME_LABEL } from "./labels.ts";

type Described = Pick<Service, "id" | "spec">;

export function clusterWaits(tx: Pick<ReadTx, "all">): boolean {
  const [cluster] = tx.all("cluster");
  return cluster?.waitsForVolumes === true;
}

/** Replicas that share a name, and the tasks of global services, each use their node's volume. */
export function needsHome({ Mode: mode }: ServiceSpec, volume: LocalVolume): boolean {
  if (mode?.Global !== undefined || mode?.GlobalJob !== undefined) return false;
  const atOnce =
    mode?.ReplicatedJob === undefined
      ? (mode?.Replicated?.Replicas ?? DEFAULTS.replicated.Replicas)
      : (mode.ReplicatedJob.MaxConcurrent ?? DEFAULTS.job.MaxConcurrent);
  return volume.perSlot || atOnce <= 1;
}

/** The volumes of the service's first slot that have a home, or get one. */
export function homedVolumesOf({ id, spec }: Described): readonly LocalVolume[] {
  return localVolumesOf(spec, id, 1).filter((volume) => needsHome(spec, volume));
}

/** @param byDefault `Cluster.waitsForVolumes` */
export function waitsForHome(spec: ServiceSpec, byDefault: boolean): boolean {
  const label = labelOf(spec, VOLUME_LABEL);
  return label === "home" || (byDefault && label !== "anywhere");
}

export function forbidsSecondWriter(spec: ServiceSpec, byDefault: boolean): boolean {
  const label = labelOf(spec, VOLUME_LABEL);
  return label === "home" || (byDefault && label !== "shared");
}

/** Whether a slot's next task may start only when the last one has ended. */
export function hasOneWriter(service: Described, byDefault: boolean): boolean {
  return (
    forbidsSecondWriter(service.spec, byDefault) &&
    homedVolumesOf(service).some(({ writes }) => writes)
  );
}

/** Whether a rebalance must leave the service's tasks where they are. */
export function staysAtHome(service: Described, byDefault: boolean): boolean {
  const isInForce = byDefault || waitsForHome(service.spec, byDefault);
  return isInForce && homedVolumesOf(service).length > 0;
}

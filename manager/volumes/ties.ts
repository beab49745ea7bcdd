/**
 * Says which plain folders *tie* a service. A plain folder has no home until its node finds data in
 * it (../features/volumes/ties-loop.ts). From then on it counts like any other folder with a home,
 * also when it is emptied, until the operator forgets it. A service that does not wait for homes
 * treats its plain folders as Swarm does.
 */

import type { VolumeHome } from "../../shared/domain/objects.ts";
import type { ServiceSpec } from "../../shared/domain/spec.ts";
import type { LocalVolume } from "../../shared/domain/volumes/local-volumes.ts";
import { localDataOf, plainFoldersOf } from "../../shared/domain/volumes/plain-folders.ts";
import type { Described } from "../../shared/domain/volumes/storage.ts";
import type { ReadTx } from "../store/types.ts";
import { binds, isOnEveryNode } from "./home.ts";
import {
  clusterWaits,
  forbidsSecondWriter,
  hasOneUser,
  hasOneWriter,
  needsHome,
  waitsFor,
  waitsForHome,
} from "./policy.ts";

export interface TieFacts {
  /** `Cluster.waitsForVolumes`. */
  readonly waitsForVolumes: boolean;
  readonly homes?: Pick<ReadonlyMap<string, VolumeHome>, "get">;
}

export function tieFactsOf(tx: Pick<ReadTx, "all" | "get">): TieFacts {
  const homes = { get: (name: string) => tx.get("volumeHome", name) };
  return { waitsForVolumes: clusterWaits(tx), homes };
}

/** False for a plain folder that does not tie the service. */
export function isTracked(spec: ServiceSpec, volume: LocalVolume, facts: TieFacts): boolean {
  if (!volume.folder?.isPlain) return true;
  return binds(facts.homes?.get(volume.name)) && waitsForHome(spec, facts.waitsForVolumes);
}

/** Returns a slot's local volumes and folders, with the plain folders that tie it. */
export function trackedVolumesOf(
  { id, spec }: Described,
  slot: number,
  facts: TieFacts,
): readonly LocalVolume[] {
  return localDataOf(spec, id, slot).filter((volume) => isTracked(spec, volume, facts));
}

/** Returns the plain folders that keep the service's first slot on their node. */
export function tiedFoldersOf({ id, spec }: Described, facts: TieFacts): readonly LocalVolume[] {
  return plainFoldersOf(spec, id, 1).filter(
    (volume) => isTracked(spec, volume, facts) && !isOnEveryNode(facts.homes?.get(volume.name)),
  );
}

/** True if the service's task waits for a node that is down, because its data are there. */
export function waitsForData(service: Described, facts: TieFacts): boolean {
  const { spec } = service;
  return trackedVolumesOf(service, 1, facts).some(
    (volume) => needsHome(spec, volume) && waitsFor(spec, volume, facts.waitsForVolumes),
  );
}

/** Like `hasOneWriter`, but it also counts the plain folders that tie the service. */
export function writesAlone(service: Described, facts: TieFacts): boolean {
  const { spec } = service;
  if (hasOneWriter(service, facts.waitsForVolumes)) return true;
  return (
    forbidsSecondWriter(spec, facts.waitsForVolumes) &&
    trackedVolumesOf(service, 1, facts).some((one) => one.folder?.isPlain && hasOneUser(spec, one))
  );
}

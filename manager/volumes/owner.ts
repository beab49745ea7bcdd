/**
 * Says which of the volumes with a team's name are the team's. Those that Skep makes while the team
 * has the name always are, because their identity has the owner. The record names the others:
 *
 * | the record                       | the other volumes that are the team's                        |
 * |----------------------------------|--------------------------------------------------------------|
 * | of a login's claim               | none, except what Skep has made on the nodes that it names   |
 * | of a hand-over or an admin's use | any, until it is bound: then the home's, and what Skep made  |
 *
 * A replica's volume has no home. Where it may lack the mark, the record names its node.
 */

import { claimedIdentities } from "../../shared/domain/migration/volumes.ts";
import type { OwnedVolume, Service, Task, VolumeHome } from "../../shared/domain/objects.ts";
import type { ServiceSpec } from "../../shared/domain/spec.ts";
import { mountsOf } from "../../shared/domain/volumes/kept-mounts.ts";
import { localVolumesOf } from "../../shared/domain/volumes/local-volumes.ts";
import {
  ANY_MARKED,
  isForeign,
  NO_VOLUME,
  type VolumeOwner,
} from "../../shared/domain/volumes/volume-identity.ts";
import { type NodeId, specRevisionId } from "../../shared/util/ids.ts";
import { ownerOfVolume, stackOfOwner } from "../store/owners.ts";
import type { ReadTx, WriteTx } from "../store/types.ts";
import { mayBeSame, patternOf, recordOfVolume } from "../store/volume-patterns.ts";
import { binds } from "./home.ts";
import { clusterWaits, needsHome, waitsForHome } from "./policy.ts";

const MAX_IDENTITIES = 100;
const SLOT = /\{\{\s*\.Task\.Slot\s*\}\}/g;

function isOpen({ isNew, identities }: OwnedVolume): boolean {
  return !isNew && identities === undefined;
}

/**
 * Returns the names under which a task's volumes have their records, by the indexes of the mounts.
 * A slot's volume may have had a record of its own before the template got one.
 */
export function recordNamesOf(tx: ReadTx, { slot }: Task, spec: ServiceSpec): readonly string[] {
  return mountsOf(spec).map(({ Type, Source = "" }) => {
    if (Type !== "volume") return "";
    const [all = "", own = ""] = [Source, Source.replace(SLOT, `${slot}`)].map((one) =>
      patternOf(one, spec.Name),
    );
    const record = recordOfVolume(tx, all);
    return record && (record.hasOptions || record.owner !== recordOfVolume(tx, own)?.owner)
      ? all
      : own;
  });
}

/** Returns undefined if no team has the name, or if its options say where its data are. */
export function volumeOwnerOn(tx: ReadTx, name: string, nodeId: NodeId): VolumeOwner | undefined {
  const record = recordOfVolume(tx, name);
  const stack = record && !record.hasOptions ? stackOfOwner(tx, record.owner) : undefined;
  if (record === undefined || stack === undefined) return undefined;
  const atHome = tx.get("volumeHome", name)?.identity || NO_VOLUME;
  const { owner, isNew, olderNodeIds } = record;
  const identities = claimedIdentities(record, atHome) ?? [""];
  const older = olderNodeIds?.includes(nodeId) ? [isNew ? ANY_MARKED : ""] : [];
  return { stack, owner, identities: [...older, ...identities] };
}

/** Returns the fields of the record for a name that a login claims. */
export function newClaim(): Pick<OwnedVolume, "isNew" | "identities"> {
  return { isNew: true, identities: [NO_VOLUME] };
}

/**
 * For a hand-over of a volume that the team has already. Unless the home has lost its volume, the
 * admin means that of another node, which must stay the team's when the record is bound again.
 */
export function vouchedNodes(tx: ReadTx, name: string): Pick<OwnedVolume, "olderNodeIds"> {
  const home = tx.get("volumeHome", name);
  const isLost = home !== undefined && (!binds(home) || home.fault !== undefined);
  const others = [...tx.all("node")].flatMap(({ id }) => (id === home?.nodeId ? [] : id));
  return isLost || others.length === 0 ? {} : { olderNodeIds: others };
}

/** A team keeps the volumes of its replicas that lack its mark, while the record stands for any. */
export function noteUnmarked(tx: WriteTx, task: Task): void {
  const { nodeId, serviceId, specVersion, volumes = [] } = task;
  if (!tx.get("service", serviceId)?.owner || tx.get("node", nodeId) === undefined) return;
  const { spec = {} } = tx.get("specRevision", specRevisionId(serviceId, specVersion)) ?? {};
  for (const name of recordNamesOf(tx, task, spec)) {
    const record = recordOfVolume(tx, name);
    if (record === undefined || !isOpen(record)) continue;
    const { olderNodeIds = [] } = record;
    const isHomed =
      volumes.some((one) => one.name === name) || tx.get("volumeHome", name)?.nodeId === nodeId;
    if (isHomed || olderNodeIds.includes(nodeId)) continue;
    tx.update("ownedVolume", { ...record, olderNodeIds: [...olderNodeIds, nodeId] });
  }
}

/**
 * Notes that the home's volume is its team's. A record that stands for any volume is bound to that
 * one, unless a task may need another node's.
 */
export function bindOwner(tx: WriteTx, home: VolumeHome): void {
  const { id, nodeId, identity } = home;
  const [record, team] = [recordOfVolume(tx, id), volumeOwnerOn(tx, id, nodeId)];
  if (record === undefined || team === undefined || identity === "") return;
  const mayLeave = ({ id: serviceId, spec }: Service): boolean =>
    localVolumesOf(spec, serviceId, 1).some(
      (one) => one.name === id && !(needsHome(spec, one) && waitsForHome(spec, clusterWaits(tx))),
    );
  if (
    isOpen(record)
      ? record.id !== id || [...tx.all("service")].some(mayLeave)
      : !isForeign(team, identity)
  )
    return;
  const [first = ANY_MARKED, ...others] = record.identities ?? [];
  const identities = [first, ...others.slice(-MAX_IDENTITIES), identity];
  tx.update("ownedVolume", { ...record, identities });
}

/**
 * True if Skep may move or back up these volumes because of these services of one stack. What a
 * login has set up reaches no further than `skep volume move` and `backup` would take that login.
 */
export function mayTouch(
  tx: ReadTx,
  services: readonly Service[],
  names: readonly string[],
): boolean {
  const isConfined = (name: string): boolean =>
    services.some(({ confined = [] }) => confined.some((one) => mayBeSame(one, name)));
  const isGiven = (name: string): boolean =>
    services.some(({ spec }) =>
      mountsOf(spec).some(({ Source = "" }) => mayBeSame(patternOf(Source, spec.Name) ?? "", name)),
    );
  const foreign = names.filter((name) => ownerOfVolume(tx, name) !== services[0]?.owner);
  return !names.some(isConfined) || foreign.every((name) => isGiven(name) && !isConfined(name));
}

/** Says which stored objects a limited caller's write may create, change or remove. */

import { foreignText, isForeign } from "../../../../shared/domain/volumes/volume-identity.ts";
import type { NodeId, ServiceId } from "../../../../shared/util/ids.ts";
import { differsInClaimsOnly } from "../../../protections/claims.ts";
import { ownerOfVolume } from "../../../store/owners.ts";
import { KINDS } from "../../../store/schema.ts";
import { onlyCluster } from "../../../store/the-cluster.ts";
import type { TableName, Tables } from "../../../store/types.ts";
import { volumeOwnerOn } from "../../../volumes/owner.ts";
import { deny, owns } from "../needs/lacking.ts";
import type { Guard } from "./guard.ts";

const never = (): boolean => false;

function byOwner({ owner }: { readonly owner?: string }, { rights }: Guard): boolean {
  return owns(rights, owner);
}

function byService({ serviceId }: { readonly serviceId?: string }, guard: Guard): boolean {
  return byOwner(guard.tx.get("service", (serviceId ?? "") as ServiceId) ?? {}, guard);
}

function hasVolume({ tx, rights }: Guard, name: string): boolean {
  return owns(rights, ownerOfVolume(tx, name));
}

/**
 * A node may have somebody else's volume of the name. A team must not read it, by a backup or a
 * move, and must not delete it.
 * @param identity of the volume on the node; empty if that is unknown
 */
function hasVolumeThere(guard: Guard, name: string, nodeId: NodeId, identity: string): boolean {
  if (!hasVolume(guard, name)) return false;
  const team = volumeOwnerOn(guard.tx, name, nodeId);
  if (team === undefined || team.identities.includes("")) return true;
  if (identity !== "" && !isForeign(team, identity)) return true;
  const list = "`skep volume ls`";
  const unlisted = `listed no such volume (${list} makes the nodes list their volumes again), or has `;
  return deny(`that node has ${identity === "" ? unlisted : ""}${foreignText(name, team)}`);
}

const MAY_WRITE: {
  readonly [T in TableName]: (object: Tables[T], guard: Guard, isCreated: boolean) => boolean;
} = {
  service: byOwner,
  network: byOwner,
  secret: byOwner,
  config: byOwner,
  task: byService,
  specRevision: byService,
  stackVersion: ({ stack }, guard) => byOwner(guard.tx.get("ownedStack", stack) ?? {}, guard),
  ownedStack: (stack, guard, isCreated) => !isCreated && byOwner(stack, guard),
  stackOrigin: ({ id }, guard) => byOwner(guard.tx.get("ownedStack", id) ?? {}, guard),
  stackVariables: ({ id }, guard) => byOwner(guard.tx.get("ownedStack", id) ?? {}, guard),
  uploadedImage: byOwner,
  // Only a deploy's word of what it has found creates a home on a node.
  volumeHome: ({ id, nodeId }, guard, isCreated) =>
    isCreated && nodeId !== "" ? hasVolumeThere(guard, id, nodeId, "") : hasVolume(guard, id),
  volumeCopy: ({ volume, role, nodeId, identity, fate }, guard) =>
    role === "other" && fate === "delete"
      ? hasVolumeThere(guard, volume, nodeId, identity)
      : hasVolume(guard, volume),
  volumeMove: ({ volumes, sourceId, targetId }, guard, isCreated) =>
    volumes.every(({ name, identity, copy }) => {
      if (isCreated && copy?.name === name)
        return hasVolumeThere(guard, name, targetId, copy.identity);
      return isCreated && identity
        ? hasVolumeThere(guard, name, sourceId, identity)
        : hasVolume(guard, name);
    }),
  volumeBackup: (record, guard) => hasVolume(guard, record.id) || byService(record, guard),
  // The removal of a service writes it, under that service's name.
  lastingVolume: () => true,
  // It follows from a write of its service or its volume, which has passed this check.
  mountRecord: () => true,
  // The request's stack was checked. Its command may push the oldest one of any stack out.
  stackCommand: () => true,
  // The request to drop a claim was checked.
  cluster: (cluster, { tx }) => differsInClaimsOnly(cluster, onlyCluster(tx)),
  node: never,
  hostCertificate: never,
  receiver: never,
  backupDrill: never,
  backupRepository: never,
  clusterBackup: never,
  access: never,
  previewSettings: never,
  ownedVolume: never,
  auditRecord: never,
  nodeMemory: never,
  serviceMemory: never,
};

export function requireWritableObject<T extends TableName>(
  guard: Guard,
  table: T,
  object: Tables[T],
  isCreated = false,
): void {
  if (MAY_WRITE[table](object, guard, isCreated)) return;
  deny(`that would change ${KINDS[table].noun} outside the stacks of ${guard.rights.name}`);
}

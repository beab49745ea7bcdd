/** Says which stored objects a limited caller's write may create, change or remove. */
import { isMarked } from "../../../../shared/domain/volumes/volume-identity.ts";
import type { ServiceId } from "../../../../shared/util/ids.ts";
import { ownerOfVolume } from "../../../store/owners.ts";
import { KINDS } from "../../../store/schema.ts";
import type { TableName, Tables } from "../../../store/types.ts";
import { recordOfVolume } from "../../../store/volume-patterns.ts";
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
 * A node may have a volume of the name that somebody made by hand. A team must not read it, by a
 * backup or a move, and must not delete it.
 * @param identity of the volume on a node; empty if that is unknown
 */
function hasVolumeThere(guard: Guard, name: string, identity: string): boolean {
  const record = recordOfVolume(guard.tx, name);
  if (record?.isNew !== true || isMarked(identity)) return hasVolume(guard, name);
  const stack = guard.rights.owners.get(record.owner);
  return (
    stack !== undefined &&
    deny(
      `Skep has not made the volume ${name} of that node. An admin gives it to the stack with: skep access hand-over ${stack} --volume ${name}`,
    )
  );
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
  uploadedImage: byOwner,
  // Only a deploy's word of what it has found creates a home.
  volumeHome: ({ id }, guard, isCreated) =>
    isCreated ? hasVolumeThere(guard, id, "") : hasVolume(guard, id),
  volumeCopy: ({ volume, role, identity, fate }, guard) =>
    role === "other" && fate === "delete"
      ? hasVolumeThere(guard, volume, identity)
      : hasVolume(guard, volume),
  volumeMove: ({ volumes }, guard, isCreated) =>
    volumes.every(({ name, copy }) =>
      isCreated && copy?.name === name
        ? hasVolumeThere(guard, name, copy.identity)
        : hasVolume(guard, name),
    ),
  volumeBackup: (record, guard) => hasVolume(guard, record.id) || byService(record, guard),
  // The removal of a service writes it, under that service's name.
  lastingVolume: () => true,
  // It follows from a write of its service or its volume, which has passed this check.
  mountRecord: () => true,
  // The request's stack was checked. Its command may push the oldest one of any stack out.
  stackCommand: () => true,
  node: never,
  cluster: never,
  volume: never,
  hostCertificate: never,
  receiver: never,
  backupDrill: never,
  backupRepository: never,
  clusterBackup: never,
  access: never,
  ownedVolume: never,
  auditRecord: never,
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

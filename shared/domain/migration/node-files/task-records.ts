/** Migrates the records of a node's `tasks.jsonl`. */

import { stackOrRunsStack } from "../../labels/run-label.ts";
import type { TaskStatus } from "../../objects.ts";
import type { ServiceSpec } from "../../spec.ts";
import { ANY_MARKED, type VolumeOwner } from "../../volumes/volume-identity.ts";
import { withTaskReason } from "../reasons.ts";

interface StoredSpec {
  readonly id: string;
  readonly spec: ServiceSpec;
  /** 0.1.0 stored no node-local networks. */
  readonly networks?: readonly unknown[];
  /**
   * A leader of 0.4.0 named no owners for a team's volumes, only the indexes of the mounts that may
   * get nothing but a volume which Skep has made.
   */
  readonly newVolumeMounts?: readonly number[];
}

type MountOwners = Readonly<Record<number, VolumeOwner>>;

interface StoredRecord {
  readonly kind: string;
  readonly spec?: StoredSpec;
  readonly status?: TaskStatus;
  readonly assigned?: { readonly specRevision: string; readonly volumeOwners?: MountOwners };
}

/** @param stored in the file's order, which has each spec before its tasks */
export function migrateTaskRecords<T extends StoredRecord>(stored: readonly T[]): T[] {
  const ownersBySpec = new Map<string, MountOwners>();
  return stored.map(withReason).map((record) => {
    if (record.spec !== undefined) {
      const { networks = [], newVolumeMounts: guarded, ...rest } = record.spec;
      if (guarded !== undefined) ownersBySpec.set(rest.id, ownersOf(rest.spec, guarded));
      return { ...record, spec: { ...rest, networks } };
    }
    const volumeOwners = record.assigned && ownersBySpec.get(record.assigned.specRevision);
    return volumeOwners ? { ...record, assigned: { volumeOwners, ...record.assigned } } : record;
  });
}

/** Until 0.4.0, a status had only its text. */
function withReason<T extends StoredRecord>(record: T): T {
  const { status } = record;
  return status === undefined ? record : withTaskReason({ ...record, status });
}

function ownersOf(spec: ServiceSpec, mounts: readonly number[]): MountOwners {
  const team = { stack: stackOrRunsStack(spec) ?? "STACK", owner: "", identities: [ANY_MARKED] };
  return Object.fromEntries(mounts.map((at) => [at, team]));
}

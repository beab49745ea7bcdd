/** Turns an object that any release has stored into today's shape. */

import type {
  Cluster,
  MountRecord,
  Node,
  Secret,
  Service,
  SpecRevision,
  StackCommand,
  StackVersion,
  Task,
  VolumeMove,
} from "../objects.ts";
import { fromSharedHomeLabel } from "../volumes/shared-home.ts";
import {
  withClaims,
  withOwnSpec,
  withRotation,
  withServiceSpecs,
  withSource,
  withStackSpecs,
  withWritersAndPin,
} from "./disguises.ts";
import {
  withNodeReasons,
  withRevisionOrigin,
  withStackOrigin,
  withTaskReason,
  withUnmetConditions,
  withUpdateReason,
} from "./reasons.ts";
import { withoutDiscarding } from "./volumes.ts";

/**
 * Returns the same object if nothing in it is old, and otherwise a copy with the same `meta`.
 * README.md has the other rules.
 */
type Step<T> = (object: T) => T;

/** The kinds that have steps, by the names of their tables. */
interface Migrated {
  readonly cluster: Cluster;
  readonly mountRecord: MountRecord;
  readonly node: Node;
  readonly secret: Secret;
  readonly service: Service;
  readonly specRevision: SpecRevision;
  readonly stackCommand: StackCommand;
  readonly stackVersion: StackVersion;
  readonly task: Task;
  readonly volumeMove: VolumeMove;
}

/** In the order in which they run. */
const STEPS: { readonly [K in keyof Migrated]: readonly Step<Migrated[K]>[] } = {
  cluster: [withClaims],

  mountRecord: [withWritersAndPin],

  node: [withNodeReasons],

  secret: [withRotation],

  service: [
    withUpdateReason,
    withUnmetConditions,
    (service) => withServiceSpecs(service, fromSharedHomeLabel),
  ],

  specRevision: [withRevisionOrigin, (revision) => withOwnSpec(revision, fromSharedHomeLabel)],

  stackCommand: [withSource],

  stackVersion: [withStackOrigin, (version) => withStackSpecs(version, fromSharedHomeLabel)],

  task: [withTaskReason],

  volumeMove: [withoutDiscarding],
};

/** @param table the object's kind, as the store names it */
export function migrateObject<T>(table: string, stored: T): T {
  const steps = STEPS[table as keyof Migrated] as readonly unknown[] | undefined;
  if (steps === undefined) return stored;
  let object = stored;
  for (const step of steps) object = (step as Step<T>)(object);
  return object;
}

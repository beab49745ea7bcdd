/** Turns an object that any release has stored into today's shape. */

import type { Node, Service, SpecRevision, StackVersion, Task, VolumeMove } from "../objects.ts";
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
  readonly node: Node;
  readonly service: Service;
  readonly specRevision: SpecRevision;
  readonly stackVersion: StackVersion;
  readonly task: Task;
  readonly volumeMove: VolumeMove;
}

/** In the order in which they run. */
const STEPS: { readonly [K in keyof Migrated]: readonly Step<Migrated[K]>[] } = {
  node: [withNodeReasons],

  service: [withUpdateReason, withUnmetConditions],

  specRevision: [withRevisionOrigin],

  stackVersion: [withStackOrigin],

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

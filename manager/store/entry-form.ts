/** Checks quickly whether a log entry looks like a StoreBatch, and whether this build knows it. */
import { everyField } from "../../proto/wire-fields.ts";
import { FEATURE_LEVEL } from "../../shared/domain/feature-level.ts";
import { SKEP_VERSION } from "../../shared/domain/version.ts";
import { batchOf, raisedLevel } from "./entry-level.ts";
import { TABLE_NAMES } from "./schema.ts";

/** StoreBatch.actions. */
const ACTIONS = 1;
/** The last StoreAction that holds a StoreObject, and the last that this version knows. */
const LAST_WITH_OBJECT = 2;
const LAST_ACTION = 4;
/** StoreObject numbers its kinds from 1, and leaves out one reserved number. */
const LAST_KIND = TABLE_NAMES.length + 1;

/**
 * Accepts later versions' fields. Deeper errors show when the entry is applied, on all managers
 * alike.
 */
export function isStoreBatch(entry: Uint8Array): boolean {
  const bytes = batchOf(entry);
  return everyAction(
    bytes,
    (action, from, to) => action > LAST_ACTION || everyField(bytes, from, to, () => true),
  );
}

/**
 * Says what a later release wrote into the entry; undefined if there is nothing. No manager may
 * skip such an entry, because managers of that release apply it.
 */
export function whyLater(entry: Uint8Array): string | undefined {
  const level = raisedLevel(entry);
  if (level > FEATURE_LEVEL) return needsLevel(level);
  const bytes = batchOf(entry);
  let unknown: string | undefined;
  const isKnownKind = (kind: number): boolean => {
    if (kind > LAST_KIND) unknown = `an object of kind ${kind}`;
    return true;
  };
  const isIntact = everyAction(bytes, (action, from, to) => {
    if (action > LAST_ACTION) unknown = `an action of kind ${action}`;
    return action > LAST_WITH_OBJECT || everyField(bytes, from, to, isKnownKind);
  });
  if (!isIntact || unknown === undefined) return undefined;
  return `has ${unknown}, which Skep ${SKEP_VERSION} does not know: upgrade this manager`;
}

/** Continues the name of an entry or an image. */
export function needsLevel(level: number): string {
  const own = `this is Skep ${SKEP_VERSION} (level ${FEATURE_LEVEL})`;
  return `needs feature level ${level}, and ${own}: upgrade this manager`;
}

function everyAction(
  bytes: Uint8Array,
  visit: (action: number, from: number, to: number) => boolean,
): boolean {
  return everyField(
    bytes,
    0,
    bytes.length,
    (field, from, to) => field !== ACTIONS || everyField(bytes, from, to, visit),
  );
}

/**
 * Migrates decoded objects, and remembers what was stored.
 *
 * INVARIANT: an object is encoded as it was stored, until a write replaces it. So managers of two
 * releases make equal snapshots of equal logs, and one that goes back holds what the others hold.
 */
import { migrateObject } from "../../shared/domain/migration/stored-objects.ts";
import type { TableName } from "./types.ts";

/** Has only the objects that the migration has changed. */
const storedForms = new WeakMap<object, object>();

export function migrated<T extends object>(table: TableName, stored: T): T {
  const object = migrateObject(table, stored);
  if (object !== stored) storedForms.set(object, stored);
  return object;
}

export function asStored<T extends object>(object: T): T {
  return (storedForms.get(object) as T | undefined) ?? object;
}

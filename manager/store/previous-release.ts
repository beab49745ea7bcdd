/**
 * For 0.6.0: it knows the reasons of nodes and services only as sentences. Nobody asks for a
 * reason, so storing one must not raise the level in use and end the way back. Below level 7 the
 * store therefore writes only the sentence, from which the migration reads the reason again.
 */
import type { TableName, Tables } from "./types.ts";

const TYPED_REASONS_LEVEL = 7;

const WITHOUT_REASONS: { readonly [T in TableName]?: (object: Tables[T]) => Tables[T] } = {
  node: ({ status: { reason, sickness, witness, ...status }, ...node }) => ({ ...node, status }),
  service: ({ unmet, hold, updateStatus, ...service }) => ({
    ...service,
    ...(hold && { hold: without(hold, "unmet") }),
    ...(updateStatus && { updateStatus: without(updateStatus, "reason") }),
  }),
  specRevision: (revision) => without(revision, "origin"),
  stackVersion: (version) => without(version, "origin"),
};

/** @param level the level in use */
export function storable<T extends TableName>(
  table: T,
  object: Tables[T],
  level: number,
): Tables[T] {
  return level >= TYPED_REASONS_LEVEL ? object : (WITHOUT_REASONS[table]?.(object) ?? object);
}

function without<T, Key extends keyof T>(object: T, key: Key): Omit<T, Key> {
  const { [key]: _, ...rest } = object;
  return rest;
}

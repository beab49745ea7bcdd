/**
 * Hashes a state as a snapshot would store it: by ranges of ids, by objects, or by their fields.
 * The generators yield undefined after each small step, so that the caller can pause.
 */
import { createHash, type Hash } from "node:crypto";
import { skep } from "../../proto/messages.ts";
import { slotName } from "../../shared/domain/tasks/task-name.ts";
import { encodeStoreObject, type Row, TABLE_NAMES, tableNamed } from "../store/schema.ts";
import type { FrozenTx, TableName, Tables } from "../store/types.ts";
import type { Digest, ObjectFacts } from "./messages.ts";

type AnyObject = Tables[TableName];

/** Some 1,300 ranges for a large table. */
const PREFIX_LENGTH = 2;
/** In base64: 132 bits. */
const HASH_LENGTH = 22;

interface Range {
  readonly key: string;
  readonly table: TableName;
  readonly objects: readonly AnyObject[];
}

/**
 * The hashes of one manager's ranges. A write gives an object a version above all earlier ones, so
 * a range with the same size and the same newest version is unchanged. That does not hold across
 * a snapshot from another manager.
 */
export type RangeCache = Map<string, { readonly stamp: string; readonly hash: string }>;

function keyOf(table: TableName, id: string): string {
  return `${table}/${id}`;
}

export function parseKey(key: string): { readonly table: TableName; readonly id: string } {
  const slash = key.indexOf("/");
  return { table: tableNamed(key.slice(0, slash)), id: key.slice(slash + 1) };
}

/** Reads and fills the cache. */
export function* hashRanges(state: FrozenTx, cache: RangeCache): Iterable<Digest | undefined> {
  for (const { key, table, objects } of rangesOf(state)) {
    const newest = objects.reduce((most, { meta }) => Math.max(most, meta.versionIndex), 0);
    const stamp = `${objects.length} ${newest}`;
    let known = cache.get(key);
    if (known?.stamp !== stamp) {
      const hash = createHash("sha256");
      for (const object of objects) {
        hash.update(bytesOf(table, object));
        yield;
      }
      known = { stamp, hash: textOf(hash) };
      cache.set(key, known);
    }
    yield { key, hash: known.hash };
  }
}

export function* hashObjects(
  state: FrozenTx,
  ranges: ReadonlySet<string>,
): Iterable<Digest | undefined> {
  for (const { key, table, objects } of rangesOf(state)) {
    yield;
    if (!ranges.has(key)) continue;
    for (const object of objects) {
      yield { key: keyOf(table, object.id), hash: hashOf(bytesOf(table, object)) };
    }
  }
}

/** Tells what differs without an object's contents. Leaves out objects that do not exist. */
export function* describeObjects(state: FrozenTx, keys: readonly string[]): Iterable<ObjectFacts> {
  for (const key of keys) {
    const { table, id } = parseKey(key);
    const object = state.get(table, id);
    if (object === undefined) continue;
    const fields = Object.entries(wireOf(table, object)[table] ?? {}).map(([name, value]) => ({
      key: name.replace(/Json$/, ""),
      hash: hashOf(value instanceof Uint8Array ? value : JSON.stringify(value)),
    }));
    const name = nameOf({ table, object } as Row);
    yield { key, name, versionIndex: object.meta.versionIndex, fields };
  }
}

export function bytesOf(table: TableName, object: AnyObject): Uint8Array {
  return skep.v1.StoreObject.encode(wireOf(table, object)).finish();
}

function wireOf(table: TableName, object: AnyObject): skep.v1.StoreObject.$Properties {
  const wire = encodeStoreObject(table, object);
  // The only map of a stored object. Protobuf does not define the order of its entries.
  const description = wire.node?.description;
  if (description?.engineLabels) {
    const labels = Object.entries(description.engineLabels);
    description.engineLabels = Object.fromEntries(labels.sort(([a], [b]) => (a < b ? -1 : 1)));
  }
  return wire;
}

function* rangesOf(state: FrozenTx): Iterable<Range> {
  for (const table of TABLE_NAMES) {
    let prefix = "";
    let objects: AnyObject[] = [];
    const range = (): Range => ({ key: keyOf(table, prefix.toWellFormed()), table, objects });
    for (const object of state.all(table)) {
      const next = object.id.slice(0, PREFIX_LENGTH);
      if (next !== prefix && objects.length > 0) {
        yield range();
        objects = [];
      }
      prefix = next;
      objects.push(object);
    }
    if (objects.length > 0) yield range();
  }
}

function nameOf({ table, object }: Row): string {
  if (table === "task") return slotName(object);
  if (table === "node") return object.description?.hostname ?? "";
  return "spec" in object && "Name" in object.spec ? String(object.spec.Name ?? "") : "";
}

function hashOf(value: Uint8Array | string): string {
  return textOf(createHash("sha256").update(value));
}

function textOf(hash: Hash): string {
  return hash.digest("base64").slice(0, HASH_LENGTH);
}

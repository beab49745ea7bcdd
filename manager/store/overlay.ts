/**
 * A writable view: the committed state plus this batch's changes. An error in a closure undoes only
 * that closure's changes.
 *
 * INVARIANT: an object written here has a unique negative version, so that clients can't match it
 * and outdated copies are refused. It gets its real version when the entry is applied.
 */

import { notFound } from "../../shared/domain/api/refusals.ts";
import { FEATURE_LEVEL } from "../../shared/domain/feature-level.ts";
import { copyTask } from "../../shared/domain/gen/objects.ts";
import type { Meta, Task } from "../../shared/domain/objects.ts";
import { ClusterError } from "../../shared/util/errors.ts";
import { encodeUpdate } from "./actions.ts";
import { aboveLevel } from "./cluster-level.ts";
import type { DraftPosition, EntryDraft } from "./entry-draft.ts";
import { asStored } from "./migrated.ts";
import { type FeaturesByTable, newFeature } from "./new-feature.ts";
import { storable } from "./previous-release.ts";
import { encodeStoreObject, TABLE_NAMES } from "./schema.ts";
import type { State } from "./state.ts";
import { TableIndexes } from "./table-indexes.ts";
import type { Change, IdOf, Indexes, TableName, Tables, WriteTx } from "./types.ts";

export class WriteTooLarge extends ClusterError {
  constructor(bytes: number, maxBytes: number) {
    super("INVALID_ARGUMENT", `a write of ${bytes} bytes: expected at most ${maxBytes}`, {
      reason: { kind: "too-large" },
    });
  }
}

type AnyObject = Tables[TableName];

interface Layer {
  /** Null for a removed object. */
  readonly written: Map<string, AnyObject | null>;
  /** Built by the first lookup, because most batches only write. */
  indexes: TableIndexes | undefined;
  added: number;
}

/** The state before a write. */
interface Undo {
  readonly table: TableName;
  readonly added: -1 | 0 | 1;
  readonly id: string;
  readonly written: AnyObject | null | undefined;
}

interface Savepoint {
  readonly mark: DraftPosition;
  readonly level: number;
  /** The length of the list of undos. */
  readonly writes: number;
}

export class OverlayTx implements WriteTx {
  readonly nowMs: number;
  readonly #base: State;
  readonly #nextPendingVersion: () => number;
  readonly #layers: Readonly<Record<TableName, Layer>>;
  readonly #entry: EntryDraft;
  readonly #features: FeaturesByTable;
  #undo: Undo[] = [];
  #level: number;
  #maxBytes = 0;

  constructor(
    base: State,
    entry: EntryDraft,
    nowMs: number,
    nextPendingVersion: () => number,
    features: FeaturesByTable,
  ) {
    this.#features = features;
    this.#level = base.level;
    this.#base = base;
    this.#entry = entry;
    this.nowMs = nowMs;
    this.#nextPendingVersion = nextPendingVersion;
    this.#layers = Object.fromEntries(
      TABLE_NAMES.map((name) => [name, { written: new Map(), indexes: undefined, added: 0 }]),
    ) as unknown as Readonly<Record<TableName, Layer>>;
  }

  get index(): number {
    return this.#base.index;
  }

  get level(): number {
    return this.#level;
  }

  /** Undoes the closure's changes if it throws. */
  run<R>(write: (tx: WriteTx) => R, maxBytes: number): R {
    this.#undo = [];
    this.#maxBytes = maxBytes;
    return this.rehearse(
      () => write(this),
      () => true,
    );
  }

  rehearse<R>(write: () => R, isGood?: (result: R) => boolean): R {
    const start = { mark: this.#entry.mark(), level: this.#level, writes: this.#undo.length };
    let stays = false;
    try {
      const result = write();
      const bytes = this.#entry.bytes - start.mark.bytes;
      if (bytes > this.#maxBytes) throw new WriteTooLarge(bytes, this.#maxBytes);
      stays = isGood?.(result) ?? false;
      return result;
    } finally {
      if (!stays) this.#rewind(start);
    }
  }

  #rewind({ mark, level, writes }: Savepoint): void {
    this.#entry.rewind(mark);
    this.#level = level;
    for (const { table, id, written, added } of this.#undo.splice(writes).reverse()) {
      this.#layers[table].added -= added;
      this.#set(table, id, written);
    }
  }

  changes(): readonly Change[] {
    const seen = new Set<string>();
    return this.#undo.flatMap(({ table, id, written }) => {
      if (seen.has(`${table} ${id}`)) return [];
      seen.add(`${table} ${id}`);
      const before = written === undefined ? this.#base.get(table, id) : (written ?? undefined);
      const after = this.get(table, id);
      const kind = before === undefined ? "create" : after === undefined ? "remove" : "update";
      return before === after ? [] : ({ table, kind, before, after } as Change);
    });
  }

  get<T extends TableName>(table: T, id: IdOf<T>): Tables[T] | undefined {
    const written = this.#layers[table].written.get(id);
    if (written === undefined) return this.#base.get(table, id);
    return (written ?? undefined) as Tables[T] | undefined;
  }

  all<T extends TableName>(table: T): Iterable<Tables[T]> {
    const { written } = this.#layers[table];
    if (written.size === 0) return this.#base.all(table);
    const kept = [...this.#base.all(table)].filter((object) => !written.has(object.id));
    return mergeById(kept, present<Tables[T]>(written.values()));
  }

  each<T extends TableName>(table: T, visit: (object: Tables[T]) => void): void {
    const { written } = this.#layers[table];
    this.#base.each(table, (object) => {
      if (!written.has(object.id)) visit(object);
    });
    for (const object of written.values()) if (object !== null) visit(object as Tables[T]);
  }

  by<T extends TableName>(table: T, index: Indexes[T], key: string): readonly Tables[T][] {
    const layer = this.#layers[table];
    const { written } = layer;
    const base = this.#base.by(table, index, key);
    if (written.size === 0) return base;
    layer.indexes ??= indexed(table, written.values());
    const over = present<Tables[T]>(layer.indexes.ids(index, key).map((id) => written.get(id)));
    return mergeById(
      base.filter((object) => !written.has(object.id)),
      over,
    );
  }

  byIdPrefix<T extends TableName>(table: T, prefix: string, limit: number): readonly Tables[T][] {
    const { written } = this.#layers[table];
    // This many of them may be outdated by written objects.
    const base = this.#base.byIdPrefix(table, prefix, limit + written.size);
    if (written.size === 0) return base;
    const over = present<Tables[T]>(written.values()).filter(({ id }) => id.startsWith(prefix));
    const kept = base.filter((object) => !written.has(object.id));
    return mergeById(kept, over).slice(0, limit);
  }

  hides(): boolean {
    return false;
  }

  count(table: TableName): number {
    return this.#base.count(table) + this.#layers[table].added;
  }

  create<T extends TableName>(table: T, object: Tables[T]): void {
    if (this.get(table, object.id as IdOf<T>) !== undefined) {
      throw new ClusterError("ALREADY_EXISTS", `${table} ${object.id} already exists`);
    }
    const created = withMeta<T>(table, object, this.#meta(this.nowMs));
    this.#entry.add({ create: encodeStoreObject(table, this.#admit(table, undefined, created)) });
    this.#write(table, object.id, created, 1);
  }

  update<T extends TableName>(table: T, object: Tables[T]): void {
    const before = this.get(table, object.id as IdOf<T>);
    if (before === undefined) throw notFound(table, object.id);
    if (before.meta.versionIndex !== object.meta.versionIndex) {
      throw new ClusterError("UNKNOWN", "update out of sequence", {
        reason: { kind: "out-of-sequence" },
      });
    }
    const after = withMeta<T>(table, object, this.#meta(before.meta.createdMs));
    this.#entry.add(encodeUpdate(table, before, this.#admit(table, before, after)));
    this.#write(table, object.id, after, 0);
  }

  remove(table: TableName, id: string): void {
    if (this.get(table, id as IdOf<typeof table>) === undefined) throw notFound(table, id);
    this.#entry.add({ remove: { table, id } });
    this.#write(table, id, null, -1);
  }

  raiseLevel(): void {
    this.#level = FEATURE_LEVEL;
  }

  /** Throws if the write needs a higher level than the cluster has. Returns what the log gets. */
  #admit<T extends TableName>(
    table: T,
    before: Tables[T] | undefined,
    after: Tables[T],
  ): Tables[T] {
    const stored = storable(table, after, this.#level);
    const feature = newFeature(this.#features[table], before, stored, this.#level);
    if (feature !== undefined) throw aboveLevel(this, feature);
    return stored;
  }

  rewrite(table: TableName, id: string): void {
    const object = this.get(table, id);
    if (object === undefined) {
      this.#entry.add({ remove: { table, id } });
      return;
    }
    const meta = { ...object.meta, versionIndex: this.#nextPendingVersion() };
    const stored = storable(table, asStored(object), this.#level);
    this.#entry.add({ update: encodeStoreObject(table, withMeta(table, stored, meta)) });
    this.#write(table, id, withMeta(table, object, meta), 0);
  }

  #meta(createdMs: number): Meta {
    return { versionIndex: this.#nextPendingVersion(), createdMs, updatedMs: this.nowMs };
  }

  #write(table: TableName, id: string, written: AnyObject | null, added: -1 | 0 | 1): void {
    const layer = this.#layers[table];
    this.#undo.push({ table, id, written: layer.written.get(id), added });
    layer.added += added;
    this.#set(table, id, written);
  }

  #set(table: TableName, id: string, written: AnyObject | null | undefined): void {
    const layer = this.#layers[table];
    layer.indexes?.replace(layer.written.get(id) ?? undefined, written ?? undefined);
    if (written === undefined) layer.written.delete(id);
    else layer.written.set(id, written);
  }
}

/** Most writes are a task's. `copyTask` gives all tasks one shape in V8, which a spread does not. */
function withMeta<T extends TableName>(table: T, object: Tables[T], meta: Meta): Tables[T] {
  const copy = table === "task" ? copyTask(object as Task) : { ...object, meta };
  copy.meta = meta;
  return Object.freeze(copy) as unknown as Tables[T];
}

function indexed(table: TableName, objects: Iterable<AnyObject | null>): TableIndexes {
  const indexes = new TableIndexes(table);
  for (const object of objects) indexes.replace(undefined, object ?? undefined);
  return indexes;
}

function present<O extends AnyObject>(objects: Iterable<AnyObject | null | undefined>): O[] {
  const found: O[] = [];
  for (const object of objects) if (object) found.push(object as O);
  return found.sort((a, b) => (a.id < b.id ? -1 : a.id > b.id ? 1 : 0));
}

/** Merges sorted lists without common ids. */
function mergeById<O extends AnyObject>(a: readonly O[], b: readonly O[]): O[] {
  if (b.length === 0) return a as O[];
  const merged: O[] = [];
  let at = 0;
  for (const object of b) {
    for (let next = a[at]; next !== undefined && next.id < object.id; next = a[++at]) {
      merged.push(next);
    }
    merged.push(object);
  }
  for (let next = a[at]; next !== undefined; next = a[++at]) merged.push(next);
  return merged;
}

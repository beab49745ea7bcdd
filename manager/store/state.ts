/** The committed state at one Raft index. Only log entries change it. No I/O, no clock. */
import { BucketTable, type FrozenTable } from "./bucket-table.ts";
import { type Row, TABLE_NAMES } from "./schema.ts";
import { TableIndexes } from "./table-indexes.ts";
import type { FrozenTx, IdOf, Indexes, ReadTx, TableName, Tables } from "./types.ts";

type AnyObject = Tables[TableName];

interface TableState {
  readonly objects: BucketTable<AnyObject>;
  readonly indexes: TableIndexes;
}

export class State implements ReadTx {
  index = 0;
  level = 0;
  readonly #tables: Readonly<Record<TableName, TableState>>;

  constructor() {
    const tables = TABLE_NAMES.map((name): [TableName, TableState] => [
      name,
      { objects: new BucketTable(), indexes: new TableIndexes(name) },
    ]);
    this.#tables = Object.fromEntries(tables) as Record<TableName, TableState>;
  }

  get<T extends TableName>(table: T, id: IdOf<T>): Tables[T] | undefined {
    return this.#tables[table].objects.get(id) as Tables[T] | undefined;
  }

  all<T extends TableName>(table: T): Iterable<Tables[T]> {
    return this.#tables[table].objects.all() as Iterable<Tables[T]>;
  }

  each<T extends TableName>(table: T, visit: (object: Tables[T]) => void): void {
    this.#tables[table].objects.each(visit as (object: AnyObject) => void);
  }

  by<T extends TableName>(table: T, index: Indexes[T], key: string): readonly Tables[T][] {
    const { objects, indexes } = this.#tables[table];
    const found: Tables[T][] = [];
    for (const id of indexes.ids(index, key)) {
      const object = objects.get(id);
      if (object !== undefined) found.push(object as Tables[T]);
    }
    return found;
  }

  byIdPrefix<T extends TableName>(table: T, prefix: string, limit: number): readonly Tables[T][] {
    return this.#tables[table].objects.byPrefix(prefix, limit) as Tables[T][];
  }

  hides(): boolean {
    return false;
  }

  count(table: TableName): number {
    return this.#tables[table].objects.size;
  }

  /** Returns the previous object. Throws before any change if an index can't read the object. */
  put<T extends TableName>(table: T, object: Tables[T]): Tables[T] | undefined {
    const { objects, indexes } = this.#tables[table];
    const before = objects.get(object.id);
    indexes.replace(before, object);
    objects.put(object);
    return before as Tables[T] | undefined;
  }

  putRow(row: Row): void {
    this.put(row.table, row.object as never);
  }

  remove<T extends TableName>(table: T, id: string): Tables[T] | undefined {
    const { objects, indexes } = this.#tables[table];
    const before = objects.remove(id);
    indexes.replace(before, undefined);
    return before as Tables[T] | undefined;
  }

  freeze(): FrozenTx {
    const tables = Object.fromEntries(
      TABLE_NAMES.map((name) => [name, this.#tables[name].objects.freeze()]),
    ) as { readonly [T in TableName]: FrozenTable<Tables[T]> };
    return {
      level: this.level,
      get: (table, id) => tables[table].get(id),
      all: (table) => tables[table].all(),
    };
  }

  /** For tests. */
  indexEntries<T extends TableName>(
    table: T,
    index: Indexes[T],
  ): Iterable<readonly [string, readonly string[]]> {
    return this.#tables[table].indexes.entries(index);
  }
}

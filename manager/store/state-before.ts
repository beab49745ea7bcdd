/** Shows a transaction the state that it began with. */

import { cached } from "../../shared/util/cached.ts";
import { TableIndexes } from "./table-indexes.ts";
import type { Change, ReadTx, TableName, Tables } from "./types.ts";

type AnyObject = Tables[TableName];

/** @param changes all that `tx` has written */
export function stateBefore(tx: ReadTx, changes: readonly Change[]): ReadTx {
  const earlier = new Map<TableName, Map<string, AnyObject | undefined>>();
  for (const { table, before, after } of changes)
    cached(earlier, table, () => new Map()).set((before ?? after).id, before);
  const indexes = new Map<TableName, TableIndexes>();
  const indexesOf = (table: TableName): TableIndexes =>
    cached(indexes, table, () => {
      const made = new TableIndexes(table);
      for (const object of earlier.get(table)?.values() ?? []) made.replace(undefined, object);
      return made;
    });
  /** Replaces the changed objects among `now` by the earlier ones with these ids. */
  const undone = <T extends TableName>(
    table: T,
    now: Iterable<Tables[T]>,
    ids: Iterable<string> = earlier.get(table)?.keys() ?? [],
  ): Tables[T][] => {
    const changed = earlier.get(table) as Map<string, Tables[T] | undefined> | undefined;
    if (changed === undefined) return [...now];
    const kept = [...now].filter(({ id }) => !changed.has(id));
    const restored = [...ids].flatMap((id) => changed.get(id) ?? []) as Tables[T][];
    return [...kept, ...restored].sort((a, b) => (a.id < b.id ? -1 : 1));
  };
  const all: ReadTx["all"] = (table) => undone(table, tx.all(table));
  return {
    index: tx.index,
    level: tx.level,
    get: (table, id) =>
      earlier.get(table)?.has(id) ? (earlier.get(table)?.get(id) as never) : tx.get(table, id),
    all,
    each: (table, visit) => undone(table, tx.all(table)).forEach(visit),
    by: (table, index, key) =>
      undone(table, tx.by(table, index, key), indexesOf(table).ids(index, key)),
    byIdPrefix: (table, prefix, limit) =>
      [...all(table)].filter(({ id }) => id.startsWith(prefix)).slice(0, limit),
    count: (table) => [...all(table)].length,
    hides: (table, key) => tx.hides(table, key),
  };
}

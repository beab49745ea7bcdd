/** Remembers what changed objects were like when the log began. */
import { TABLE_NAMES } from "../../store/schema.ts";
import type { Change, TableName, Tables } from "../../store/types.ts";

type Known = { readonly [T in TableName]: Map<string, Tables[T] | undefined> };

export class ChangeLog {
  readonly #before = Object.fromEntries(TABLE_NAMES.map((name) => [name, new Map()])) as Known;

  note({ table, before, after }: Change): void {
    const id = (before ?? after)?.id ?? "";
    const known: Map<string, unknown> = this.#before[table];
    if (!known.has(id)) known.set(id, before);
  }

  /** By id; undefined for objects that did not exist. */
  of<T extends TableName>(table: T): ReadonlyMap<string, Tables[T] | undefined> {
    return this.#before[table];
  }
}

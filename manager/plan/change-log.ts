/** Remembers what changed objects were like when the log began. */
import type { Change, TableName, Tables } from "../store/types.ts";

type Known = { readonly [T in TableName]: Map<string, Tables[T] | undefined> };

export class ChangeLog {
  readonly #before: Known = {
    node: new Map(),
    service: new Map(),
    task: new Map(),
    network: new Map(),
    cluster: new Map(),
    secret: new Map(),
    config: new Map(),
    specRevision: new Map(),
    volume: new Map(),
    volumeHome: new Map(),
  };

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

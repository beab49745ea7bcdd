/**
 * Gives the state at an index that is chosen later. Managers apply an entry at different moments,
 * so each freezes its state and notes the changes, until all have said where they are.
 */
import { invariant } from "../../shared/util/errors.ts";
import type { ChangeBatch, FrozenTx, TableName, Tables } from "../store/types.ts";

type AnyObject = Tables[TableName];
/** By id; undefined for a removed object. */
type Written = ReadonlyMap<string, AnyObject | undefined>;

const NOTHING: Written = new Map();

export class HeldState {
  /** Of the frozen state. */
  readonly index: number;
  readonly #frozen: FrozenTx;
  readonly #batches: ChangeBatch[] = [];

  constructor(frozen: FrozenTx, index: number) {
    this.#frozen = frozen;
    this.index = index;
  }

  note(batch: ChangeBatch): void {
    this.#batches.push(batch);
  }

  /**
   * The caller must have noted every batch up to `index`. Undefined if a snapshot has replaced the
   * state, because a snapshot leaps over entries.
   */
  at(index: number): FrozenTx | undefined {
    invariant(index >= this.index, `index ${index} lies before the held state`);
    if (this.#batches.some(({ reset }) => reset)) return undefined;
    const tables = new Map<TableName, Map<string, AnyObject | undefined>>();
    for (const batch of this.#batches) {
      if (batch.index > index) break;
      for (const change of batch.changes) {
        const written = tables.get(change.table) ?? new Map();
        tables.set(change.table, written.set((change.after ?? change.before).id, change.after));
      }
    }
    return overlaid(this.#frozen, tables);
  }
}

function overlaid(frozen: FrozenTx, tables: ReadonlyMap<TableName, Written>): FrozenTx {
  return {
    level: frozen.level,
    get: (table, id) => {
      const written = tables.get(table);
      return written?.has(id) ? (written.get(id) as never) : frozen.get(table, id);
    },
    all: (table) => merged(frozen.all(table), tables.get(table) ?? NOTHING) as Iterable<never>,
  };
}

function* merged(objects: Iterable<AnyObject>, written: Written): Iterable<AnyObject> {
  const added = [...written.keys()].sort().flatMap((id) => written.get(id) ?? []);
  let at = 0;
  for (const object of objects) {
    for (let next = added[at]; next !== undefined && next.id < object.id; next = added[++at]) {
      yield next;
    }
    if (!written.has(object.id)) yield object;
  }
  yield* added.slice(at);
}

/** Builds the cluster's state from a stream of `LiveLine`s, and tracks which objects changed. */
import {
  applyChanges,
  emptyMaps,
  LIVE_TABLES,
  type LiveMaps,
  liveMaps,
} from "../shared/features/live/live-tables.ts";
import type { LiveChanges, LiveState, LiveTables } from "../shared/features/live/protocol.ts";

/** The ids of the objects that were set or removed, for each table. */
export type ChangedIds = { readonly [T in keyof LiveTables]: Set<string> };

export class LiveObjects {
  #tables: LiveMaps = emptyMaps();
  #changed: ChangedIds = none();

  get tables(): LiveMaps {
    return this.#tables;
  }

  /** Returns the ids that changed since the last call. */
  takeChanged(): ChangedIds {
    const changed = this.#changed;
    this.#changed = none();
    return changed;
  }

  replace(state: LiveState): void {
    const before = this.#tables;
    this.#tables = liveMaps(state);
    for (const table of LIVE_TABLES) {
      for (const id of before[table].keys()) this.#changed[table].add(id);
      for (const id of this.#tables[table].keys()) this.#changed[table].add(id);
    }
  }

  apply(changes: LiveChanges): void {
    applyChanges(this.#tables, changes);
    for (const table of LIVE_TABLES) {
      for (const { id } of changes.set?.[table] ?? []) this.#changed[table].add(id);
      for (const id of changes.removed?.[table] ?? []) this.#changed[table].add(id);
    }
  }
}

function none(): ChangedIds {
  return { nodes: new Set(), services: new Set(), tasks: new Set() };
}

/** Merges changes, so that readers get each object once. */
import { LIVE_TABLES } from "../../../shared/features/live/live-tables.ts";
import type { LiveChanges, LiveTables, Patch } from "../../../shared/features/live/protocol.ts";

type AnyPatch = Patch<{ readonly id: string }>;
type Table = keyof LiveTables;

export class ChangeGroup {
  #set: Record<Table, Map<string, AnyPatch>> = emptyTables(() => new Map());
  #removed: Record<Table, Set<string>> = emptyTables(() => new Set());

  get isEmpty(): boolean {
    return LIVE_TABLES.every((table) => this.#set[table].size + this.#removed[table].size === 0);
  }

  add({ set = {}, removed = {} }: LiveChanges): void {
    for (const table of LIVE_TABLES) {
      const patches = this.#set[table];
      for (const patch of set[table] ?? []) {
        patches.set(patch.id, { ...patches.get(patch.id), ...patch });
      }
      for (const id of removed[table] ?? []) {
        patches.delete(id);
        this.#removed[table].add(id);
      }
    }
  }

  take(): LiveChanges {
    const set: Partial<Record<Table, AnyPatch[]>> = {};
    const removed: Partial<Record<Table, string[]>> = {};
    for (const table of LIVE_TABLES) {
      if (this.#set[table].size > 0) set[table] = [...this.#set[table].values()];
      if (this.#removed[table].size > 0) removed[table] = [...this.#removed[table]];
    }
    this.#set = emptyTables(() => new Map());
    this.#removed = emptyTables(() => new Set());
    return {
      ...(Object.keys(set).length > 0 && { set }),
      ...(Object.keys(removed).length > 0 && { removed }),
    } as LiveChanges;
  }
}

function emptyTables<T>(make: () => T): Record<Table, T> {
  return { nodes: make(), services: make(), tasks: make() };
}

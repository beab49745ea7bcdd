/** A live state to which changes are applied, for the manager's history and the web page. */
import type { LiveChanges, LiveState, LiveTables, Patch } from "./protocol.ts";

export type LiveMaps = { readonly [T in keyof LiveTables]: Map<string, LiveTables[T]> };

export const LIVE_TABLES = ["nodes", "services", "tasks"] as const;

export function liveMaps(state: LiveState): LiveMaps {
  const byId = <T extends { readonly id: string }>(objects: readonly T[]): Map<string, T> =>
    new Map(objects.map((object) => [object.id, object]));
  return { nodes: byId(state.nodes), services: byId(state.services), tasks: byId(state.tasks) };
}

export function emptyMaps(): LiveMaps {
  return { nodes: new Map(), services: new Map(), tasks: new Map() };
}

/** Applying the same changes again changes nothing. */
export function applyChanges(maps: LiveMaps, { set = {}, removed = {} }: LiveChanges): void {
  for (const table of LIVE_TABLES) {
    const objects = maps[table] as Map<string, { readonly id: string }>;
    for (const patch of set[table] ?? []) {
      objects.set(patch.id, patched(objects.get(patch.id), patch as Patch<{ id: string }>));
    }
    for (const id of removed[table] ?? []) objects.delete(id);
  }
}

/** Without `before`, the patch is the whole object. */
export function patched<T extends { readonly id: string }>(
  before: T | undefined,
  patch: Patch<T>,
): T {
  const after: Record<string, unknown> = { ...before, ...patch };
  for (const name in patch) if (after[name] === null) delete after[name];
  return after as T;
}

export function liveState(maps: LiveMaps): LiveState {
  const sorted = <T extends { readonly id: string }>(objects: Map<string, T>): readonly T[] =>
    [...objects.values()].sort((a, b) => (a.id < b.id ? -1 : 1));
  return {
    nodes: sorted(maps.nodes),
    services: sorted(maps.services),
    tasks: sorted(maps.tasks),
  };
}

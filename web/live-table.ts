/** Holds a table of the cluster as signals, so that a change redraws only the object's readers. */
import { batch, computed, type ReadonlySignal, type Signal, signal } from "@preact/signals";
import { cached } from "../shared/util/cached.ts";

type Identified = { readonly id: string };

/** Ids of the objects that share a key, such as the tasks of a node. */
class Group {
  readonly members = new Set<string>();
  readonly ids: Signal<readonly string[]> = signal([]);
}

export class LiveTable<T extends Identified> {
  /** A removed object's signal becomes undefined, for those that still read it. */
  readonly #objects = new Map<string, Signal<T | undefined>>();
  readonly #groups: ReadonlyMap<keyof T, Map<unknown, Group>>;
  /** Increases whenever objects are added or removed. */
  readonly #membership = signal(0);
  readonly #changes = signal(0);
  /** Lists all objects. The signal changes whenever any object does, once for each `change`. */
  readonly all: ReadonlySignal<readonly T[]> = computed(() => {
    this.#changes.value;
    return this.peekAll();
  });
  readonly ids: ReadonlySignal<readonly string[]> = computed(() => {
    this.#membership.value;
    return [...this.#objects.keys()];
  });

  constructor(keys: readonly (keyof T)[] = []) {
    this.#groups = new Map(keys.map((key) => [key, new Map()]));
  }

  get(id: string): T | undefined {
    const found = this.#objects.get(id);
    if (found === undefined) this.#membership.value; // Notifies the caller if the id appears.
    return found?.value;
  }

  peek(id: string): T | undefined {
    return this.#objects.get(id)?.peek();
  }

  peekAll(): readonly T[] {
    return Array.from(this.#objects.values(), (object) => object.peek()).filter(
      (object) => object !== undefined,
    );
  }

  /** Returns the ids of the objects whose `key` has this value, such as the tasks of a node. */
  idsWith(key: keyof T, value: unknown): readonly string[] {
    return this.#group(key, value).ids.value;
  }

  /** Returns the objects whose `key` has this value, and subscribes the caller to each of them. */
  with(key: keyof T, value: unknown): readonly T[] {
    return this.idsWith(key, value)
      .map((id) => this.get(id))
      .filter((object) => object !== undefined);
  }

  /**
   * Sets the given objects, and removes those whose value is undefined. It subscribes to no signal,
   * so that an effect may call it.
   */
  change(changes: ReadonlyMap<string, T | undefined>): void {
    if (changes.size === 0) return;
    const touched = new Set<Group>();
    let hasChanged = false;
    let membership = false;
    batch(() => {
      for (const [id, next] of changes) {
        const shown = this.#objects.get(id);
        const before = shown?.peek();
        // A full state repeats objects that the table already has.
        if (sameValue(before, next)) continue;
        this.#regroup(id, before, next, touched);
        if (shown === undefined) this.#objects.set(id, signal(next));
        else shown.value = next;
        if (next === undefined) this.#objects.delete(id);
        hasChanged = true;
        membership ||= next === undefined || shown === undefined;
      }
      for (const group of touched) group.ids.value = [...group.members];
      if (membership) this.#membership.value = this.#membership.peek() + 1;
      if (hasChanged) this.#changes.value = this.#changes.peek() + 1;
    });
  }

  #regroup(id: string, before: T | undefined, next: T | undefined, touched: Set<Group>): void {
    for (const key of this.#groups.keys()) {
      if (before !== undefined && next !== undefined && before[key] === next[key]) continue;
      if (before !== undefined) {
        const group = this.#group(key, before[key]);
        group.members.delete(id);
        touched.add(group);
      }
      if (next !== undefined) {
        const group = this.#group(key, next[key]);
        group.members.add(id);
        touched.add(group);
      }
    }
  }

  #group(key: keyof T, value: unknown): Group {
    const groups = this.#groups.get(key);
    if (groups === undefined) throw new Error(`the table has no index by ${String(key)}`);
    return cached(groups, value, () => new Group());
  }
}

/** Compares JSON values; the order of fields does not matter. */
export function sameValue(a: unknown, b: unknown): boolean {
  if (a === b) return true;
  if (typeof a !== "object" || typeof b !== "object" || a === null || b === null) return false;
  const fields = Object.keys(a);
  return (
    fields.length === Object.keys(b).length &&
    fields.every((field) =>
      sameValue((a as Record<string, unknown>)[field], (b as Record<string, unknown>)[field]),
    )
  );
}

/** Finds what differs between the managers' answers. */
import type { Difference, Digest, ObjectFacts, Variant } from "./messages.ts";
import { parseKey } from "./state-hash.ts";

/** Collects digests in parts of any size, since a million objects may be compared. */
export class Tally {
  readonly #managers: number;
  /** The first hash of each key, and how many managers gave it. */
  readonly #seen = new Map<string, { readonly hash: string; count: number }>();

  constructor(managers: number) {
    this.#managers = managers;
  }

  add(digests: readonly Digest[]): void {
    for (const { key, hash } of digests) {
      const seen = this.#seen.get(key) ?? { hash, count: 0 };
      if (seen.hash === hash) seen.count++;
      if (seen.count === this.#managers) this.#seen.delete(key);
      else this.#seen.set(key, seen);
    }
  }

  /** The keys that a manager lacks, or for which it gave another hash. */
  differing(): string[] {
    return [...this.#seen.keys()];
  }
}

/** Tasks come last, because they are many and follow from the other objects. */
export function keysToShow(keys: readonly string[], limit: number): string[] {
  const isTask = (key: string): boolean => key.startsWith("task/");
  const others = keys.filter((key) => !isTask(key)).sort();
  return [...others, ...keys.filter(isTask).slice(0, limit).sort()].slice(0, limit);
}

export interface Described {
  readonly nodeId: string;
  readonly objects: readonly ObjectFacts[];
}

/** Groups the managers by the variant that they hold, the largest group first. */
export function differenceOf(key: string, managers: readonly Described[]): Difference {
  const groups = new Map<string, { readonly facts: ObjectFacts | undefined; nodeIds: string[] }>();
  for (const { nodeId, objects } of managers) {
    const facts = objects.find((one) => one.key === key);
    const variant = facts?.fields.map((field) => `${field.key} ${field.hash}`).join() ?? "";
    const group = groups.get(variant) ?? { facts, nodeIds: [] };
    group.nodeIds.push(nodeId);
    groups.set(variant, group);
  }
  const present = [...groups.values()].flatMap(({ facts }) => facts ?? []);
  const names = new Set(present.flatMap(({ fields }) => fields.map((field) => field.key)));
  const fields = [...names].filter(
    (name) => new Set(present.map((facts) => hashIn(facts, name))).size > 1,
  );
  const variants = [...groups.values()].map(
    ({ facts, nodeIds }): Variant => ({
      nodeIds,
      missing: facts === undefined,
      versionIndex: facts?.versionIndex ?? 0,
      lacks: facts === undefined ? [] : fields.filter((name) => hashIn(facts, name) === undefined),
    }),
  );
  variants.sort((a, b) => b.nodeIds.length - a.nodeIds.length);
  const { table, id } = parseKey(key);
  return { kind: table, id, name: present[0]?.name ?? "", fields, variants };
}

function hashIn({ fields }: ObjectFacts, name: string): string | undefined {
  return fields.find((field) => field.key === name)?.hash;
}

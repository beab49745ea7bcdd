/**
 * Writes many senders' items in one closure. If one is refused, writes each separately, so that it
 * does not affect the others.
 */
import { ClusterError } from "../../shared/util/errors.ts";
import type { Store, WriteTx } from "./types.ts";

export interface Refused<T> {
  readonly item: T;
  readonly error: unknown;
}

/** Temporary errors, not an item's fault. */
const PASSING: ReadonlySet<string> = new Set([
  "ABORTED",
  "CANCELLED",
  "DEADLINE_EXCEEDED",
  "RESOURCE_EXHAUSTED",
  "UNAVAILABLE",
]);

/**
 * Resolves with the refused items; rejects on temporary errors. `write` may run several times per
 * item.
 */
export async function updateEach<T>(
  store: Pick<Store, "update">,
  items: readonly T[],
  write: (tx: WriteTx, item: T) => void,
  signal: AbortSignal,
  overtakes = false,
): Promise<readonly Refused<T>[]> {
  try {
    await store.update(
      (tx) => {
        for (const item of items) write(tx, item);
      },
      signal,
      overtakes,
    );
    return [];
  } catch (error) {
    if (isPassing(error)) throw error;
    const [item] = items;
    if (items.length === 1 && item !== undefined) return [{ item, error }];
  }
  // These closures share an entry, so this costs only one more commit.
  const outcomes = await Promise.all(items.map((item) => updateEach(store, [item], write, signal)));
  return outcomes.flat();
}

function isPassing(error: unknown): boolean {
  return error instanceof ClusterError && PASSING.has(error.code);
}

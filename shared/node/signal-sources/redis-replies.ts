/** Reads the replies of a Redis server, which may be anything. */

export type Call = (command: string, ...args: readonly (string | number)[]) => Promise<unknown>;

export function listIn(reply: unknown): readonly unknown[] {
  if (Array.isArray(reply)) return reply;
  throw new Error("the answer is not from Redis: check the address");
}

/** Reads a reply of alternating names and values. */
export function fieldsOf(reply: unknown): ReadonlyMap<unknown, unknown> {
  const items = listIn(reply);
  return new Map(items.flatMap((name, at) => (at % 2 === 0 ? [[name, items[at + 1]]] : [])));
}

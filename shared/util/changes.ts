/**
 * Lists what differs between two sets of named values. Whoever describes a change of a spec turns
 * both specs into such sets, and words the result.
 */

export interface Change<Value> {
  readonly name: string;
  /** Each side is undefined if it lacks the name. */
  readonly from: Value | undefined;
  readonly to: Value | undefined;
}

type Named<Value> = Iterable<readonly [name: string, value: Value]>;

/** @param first is the side whose names come first, in its own order; the other's names follow */
export function changesBetween<Value>(
  before: Named<Value>,
  after: Named<Value>,
  isSame: (change: Change<Value>) => boolean,
  first: "before" | "after" = "before",
): readonly Change<Value>[] {
  const [old, next] = [new Map(before), new Map(after)];
  const sides = first === "before" ? [old, next] : [next, old];
  return [...new Set(sides.flatMap((side) => [...side.keys()]))]
    .map((name) => ({ name, from: old.get(name), to: next.get(name) }))
    .filter((change) => !isSame(change));
}

/** Reads the moves, the copies and the teams' claims of volumes as any release stored them. */
import type { Node, OwnedVolume, VolumeCopy, VolumeMove } from "../objects.ts";
import { ANY_MARKED } from "../volumes/volume-identity.ts";

/**
 * Up to 0.4.0 a move ended with a step that deleted its old copies. Such a move now keeps those
 * that are left, and they get records like all other copies.
 */
export function withoutDiscarding(move: VolumeMove): VolumeMove {
  const step: string = move.step;
  return step === "discarding" ? { ...move, step: "keeping" } : move;
}

/**
 * Returns the records of one node that repeat another, which 0.4.0 wrote for a machine that joined
 * again. Their orders would replace each other for ever. A record with a decision or a dispute
 * stays.
 */
export function repeatedCopies(copies: readonly VolumeCopy[]): ReadonlySet<VolumeCopy> {
  const rank = ({ fate, isDisputed }: VolumeCopy): number => (isDisputed ? 0 : fate ? 1 : 2);
  const sorted = copies.toSorted((a, b) => rank(a) - rank(b));
  const alike = Map.groupBy(
    sorted,
    ({ volume, name, identity }) => `${volume} ${name} ${identity}`,
  );
  return new Set([...alike.values()].flatMap((records) => records.slice(1)));
}

/**
 * 0.4.0 marked no volume with its owner, and its claims list no identities. Such a claim stands for
 * the home's volume, and for all that Skep has made.
 * @param atHome the identity of the home's volume
 */
export function claimedIdentities(
  { isNew, identities }: OwnedVolume,
  atHome: string,
): readonly string[] | undefined {
  return identities ?? (isNew ? [ANY_MARKED, atHome] : undefined);
}

/** Up to 0.6.0 a node told nobody of the data in a plain bind mount or in an anonymous volume. */
export function hasReportedData({ description }: Node): boolean {
  return !/^0\.[0-6]\./.test(description?.skepVersion ?? "");
}

/**
 * A feature level names what a build of Skep understands: stored kinds, their fields, and labels.
 * Each release that adds one of those raises the level.
 */
import type { Node } from "./domain/objects.ts";

/** The level of this build. */
export const FEATURE_LEVEL = 3;
/** The level of 0.2.0, and of every node that reports none. */
export const BASE_LEVEL = 2;

/** The first release of each level above the base, oldest first. */
const RELEASES = [{ major: 0, minor: 3, level: 3 }] as const;

/**
 * Reads the level from the node's version, because managers of 0.2.0 store that field and would
 * drop a new one.
 */
export function levelOf({ description }: Pick<Node, "description">): number {
  const [major = 0, minor = 0] = (description?.skepVersion ?? "").split(".").map(Number);
  const reached = RELEASES.filter(
    (one) => major > one.major || (major === one.major && minor >= one.minor),
  );
  return reached.at(-1)?.level ?? BASE_LEVEL;
}

/** Says whether a node may go from its version of Skep to another one. */
import { compareNames } from "../../../../shared/util/compare-names.ts";

export type VersionStep = "same" | "next" | "down" | "skip";

const VERSION = /^(\d+)\.(\d+)\.(\d+)(?:-([\w.-]+))?(?:\+[\w.-]+)?$/;

/** Returns undefined if one of the texts is no version. */
export function stepBetween(from: string, to: string): VersionStep | undefined {
  const [a, b] = [VERSION.exec(from), VERSION.exec(to)];
  if (a === null || b === null) return undefined;
  const [major = 0, minor = 0, patch = 0] = [1, 2, 3].map((at) => Number(b[at]) - Number(a[at]));
  const order = major || minor || patch || compareCandidates(b[4], a[4]);
  if (order <= 0) return order === 0 ? "same" : "down";
  // Which release was a major version's last is unknown here. An agent that is too old is refused.
  const isNext = major === 0 ? minor <= 1 : major === 1 && Number(b[2]) === 0;
  return isNext ? "next" : "skip";
}

/** A release comes after its candidates. */
function compareCandidates(a: string | undefined, b: string | undefined): number {
  if (a === undefined || b === undefined) return Number(a === undefined) - Number(b === undefined);
  return compareNames(a, b);
}

/** Like "0.7" for "0.6.2". */
export function seriesAfter(version: string): string {
  const [major, minor] = version.split(".");
  return `${major}.${Number(minor) + 1}`;
}

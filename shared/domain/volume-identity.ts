/**
 * An identity tells a volume from a later one of the same name. The home's agent reports it with
 * the first task that runs, and checks it for each later one.
 *
 * - `task:ID`: Skep made the volume for this task, and marked it with a label.
 * - `created:MS`: somebody else made it, at this time.
 * - `unmarked`: somebody else made it, and the node does not know when.
 * - `external`: somebody made it with a plugin or with mount options, so it needs no home.
 */
import type { VolumeCheck } from "./objects.ts";

export const MISSING = "";
export const UNMARKED = "unmarked";
export const EXTERNAL = "external";
export const CREATOR_LABEL = "skep.created-for";
const MARKED = "task:";

export function markedIdentity(taskId: string): string {
  return `${MARKED}${taskId}`;
}

export function createdIdentity(createdMs: number): string {
  return `created:${Math.floor(createdMs)}`;
}

/** @param expected empty if any volume of the name will do */
export function isSameVolume(expected: string, found: string): boolean {
  if (found === MISSING) return false;
  if (expected === "" || expected === found) return true;
  // A newer engine knows the time of a volume that was unmarked before.
  const both = [expected, found];
  return both.includes(UNMARKED) && !both.some((one) => one.startsWith(MARKED));
}

export type VolumeFault = "missing" | "replaced";

export function faultOf(check: VolumeCheck, found: string): VolumeFault | undefined {
  if (!check.mustExist || isSameVolume(check.identity, found)) return undefined;
  return found === MISSING ? "missing" : "replaced";
}

/** Why a task does not start, and the ways out. */
export function faultText(name: string, fault: string, hostname: string): string {
  const forget = `\`skep volume forget ${name}\``;
  return fault === "missing"
    ? `volume ${name} is gone from ${hostname}. Bring it back, or start on an empty one with ${forget}`
    : `volume ${name} on ${hostname} is not the one that had the data. Bring that one back, or start on this one with ${forget}`;
}

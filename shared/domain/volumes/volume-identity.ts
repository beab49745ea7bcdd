/**
 * An identity tells a volume from a later one of the same name. The home's agent reports it with
 * the first task that runs, and checks it for each later one.
 *
 * - `task:ID`: Skep made the volume for this task, and marked it with a label.
 * - `task:ID.OWNER`: likewise, while its name belonged to this team.
 * - `created:MS`: somebody else made it, at this time.
 * - `unmarked`: somebody else made it, and the node does not know when.
 * - `external`: somebody made it with a plugin or with mount options, so it needs no home.
 *
 * A folder has one of these, or is `unmarked` if skepd may not look at it:
 *
 * - `empty:BIRTH`, `filled:BIRTH`: it lies on this machine, without or with content.
 * - `shared`: it lies on a network's file system, or is a socket or a device.
 */

import { sh } from "../../util/command-line.ts";
import type { VolumeCheck } from "../objects.ts";
import type { PathReport } from "./path-report.ts";

export const MISSING = "";
export const UNMARKED = "unmarked";
export const EXTERNAL = "external";
export const CREATOR_LABEL = "skep.created-for";
export const SHARED = "shared";
/** Only in a check: the task has left its home, and needs a node that has the folder too. */
export const AS_AT_HOME = "as-at-home";
/** Only among an owner's identities: every volume that Skep has made, and no volume. */
export const ANY_MARKED = "task:*";
export const NO_VOLUME = "task:none";
const MARKED = "task:";
const EMPTY = "empty:";
const FILLED = "filled:";

export function folderIdentity({ Kind, HasContent, IsShared }: PathReport, birth: string): string {
  if (Kind === "missing") return MISSING;
  if (Kind === "unknown") return UNMARKED;
  if (Kind === "other" || IsShared) return SHARED;
  return `${HasContent ? FILLED : EMPTY}${birth}`;
}

export function isFilled(identity: string): boolean {
  return identity.startsWith(FILLED);
}

/** What to expect of a folder on another node: content, unless it is the very folder that was empty. */
export function expectedElsewhere(identity: string): string {
  return identity === "" || identity === UNMARKED ? FILLED : identity;
}

export function markedIdentity(taskId: string): string {
  return `${MARKED}${taskId}`;
}

export function isMarked(identity: string): boolean {
  return identity.startsWith(MARKED);
}

/** False for a volume that a move or a restore has filled: a transfer's id has a dash. */
export function isMadeByTask(identity: string): boolean {
  return /^task:[^.-]+(\.|$)/.test(identity);
}

/** Returns what tells a folder from a later one at its path, if the identity has that. */
export function birthIn(identity: string): string | undefined {
  const kind = [EMPTY, FILLED].find((one) => identity.startsWith(one));
  return kind && identity.slice(kind.length);
}

export function createdIdentity(createdMs: number): string {
  return `created:${Math.floor(createdMs)}`;
}

/** @param expected empty if any volume of the name will do */
export function isSameVolume(expected: string, found: string): boolean {
  if (found === MISSING) return false;
  if (expected === "" || expected === found) return true;
  // People replace folders, as with a backup or a checkout. Only an empty one has lost the data.
  if (found === SHARED || found.startsWith(FILLED)) return true;
  if (found.startsWith(EMPTY)) return [UNMARKED, found.replace(EMPTY, FILLED)].includes(expected);
  // A newer engine knows the time of a volume that was unmarked before.
  const both = [expected, found];
  return both.includes(UNMARKED) && !both.some(isMarked);
}

/** Tells a team's volume from any other one of that name. */
export interface VolumeOwner {
  readonly stack: string;
  readonly owner: string;
  /** The volumes that are the team's without its mark. An empty one stands for any. */
  readonly identities: readonly string[];
}

/** Returns the value of `CREATOR_LABEL` for a volume that a task or a transfer makes. */
export function markOf(id: string, team: VolumeOwner | undefined): string {
  return team?.owner ? `${id}.${team.owner}` : id;
}

/** True if the name is a team's, and the volume that has it is not. */
export function isForeign(team: VolumeOwner | undefined, found: string): boolean {
  if (team === undefined || found === MISSING || found.endsWith(`.${team.owner}`)) return false;
  if (isMarked(found) && team.identities.includes(ANY_MARKED)) return false;
  return !team.identities.some((one) => isSameVolume(one, found));
}

export function foreignText(name: string, { stack }: VolumeOwner): string {
  const handOver = sh`skep access hand-over ${stack} --volume ${name}`;
  return `a volume ${name} that Skep has not made for ${stack}. An admin gives it to the stack with: ${handOver}`;
}

export type VolumeFault = "missing" | "replaced";

export function faultOf(check: VolumeCheck, found: string): VolumeFault | undefined {
  if (!check.mustExist || isSameVolume(check.identity, found)) return undefined;
  return found === MISSING ? "missing" : "replaced";
}

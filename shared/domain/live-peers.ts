/**
 * A build runs beside nodes of the previous release, and of no older one. A version that is only
 * stored says nothing about that, because a whole cluster may be stopped and then upgraded.
 */
import { plainLine } from "../util/plain-text.ts";
import { BASE_LEVEL, levelOfVersion, releaseOf } from "./feature-level.ts";
import { SKEP_VERSION } from "./version.ts";

export const PREVIOUS_RELEASE: string = releaseOf(BASE_LEVEL);

/** A node that names no version is too old as well. */
export function isTooOld(version: string): boolean {
  return levelOfVersion(version) < BASE_LEVEL;
}

/** Says that a node is too old, and which step to take. */
export function tooOldText(name: string, version: string): string {
  const runs = version === "" ? `a Skep before ${PREVIOUS_RELEASE}` : `Skep ${version}`;
  return (
    `${name} runs ${runs}, and Skep ${SKEP_VERSION} works only with ${PREVIOUS_RELEASE} or later. ` +
    `Upgrade every node to ${PREVIOUS_RELEASE} first, one release at a time, or stop skepd on ` +
    `all nodes and install ${SKEP_VERSION} on each`
  );
}

const MAX_VERSION_CHARACTERS = 64;

/** Makes the version that a node claims fit to be stored and shown. */
export function parseVersion(claimed: string): string {
  return plainLine(claimed, MAX_VERSION_CHARACTERS);
}

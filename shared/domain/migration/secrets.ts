/** Tells the rotations of secrets that 0.6.0 has made. */

import type { Secret, SpecRevision } from "../objects.ts";
import { filesOf } from "../specs/spec-parts.ts";

/**
 * That release's `skep secret set` left no mark. But only then did the leader give the stack's own
 * services the new data as `new-files`, in the write that last changed the replaced version.
 * @param revisions of the stack's services that use a version of the secret
 */
export function hasUnmarkedRotation(
  { replacedBy, meta }: Secret,
  revisions: readonly SpecRevision[],
): boolean {
  return revisions
    .filter((one) => one.origin === "new-files" && one.meta.versionIndex === meta.versionIndex)
    .some(({ spec }) => filesOf(spec).some(({ id }) => id === replacedBy));
}

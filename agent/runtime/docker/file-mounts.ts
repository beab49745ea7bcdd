/** Adds a task's secrets and configs to the mounts of its create request. */

import { cleanPath } from "../../../shared/util/plain-path.ts";
import { TaskRejected } from "../runtime.ts";

/** A secret or config on the host. */
export interface PlacedFile {
  readonly hostPath: string;
  readonly target: string;
}

interface EngineMount {
  readonly Type?: string;
  readonly Target?: string;
}

export interface FileMounts {
  readonly Mounts: readonly object[];
  readonly Binds?: readonly string[];
}

/** The container's /dev is in memory, so a mount point there changes no layer and no volume. */
const LABELLED_FOLDER = "/dev/.skep-files";

/**
 * Only an entry of `Binds` can ask the engine for the container's SELinux label. `Z` gives the
 * label that no other container has, which is right because each task has its own copy of a file.
 *
 * @param mounts the spec's own
 */
export function withFileMounts(
  mounts: readonly EngineMount[],
  files: readonly PlacedFile[],
  labelsFiles: boolean,
): FileMounts {
  // The engine refuses two mounts at one path. In Swarm a config hides a secret, and a bind both.
  const byTarget = new Map(files.map((file) => [cleanPath(file.target), file]));
  for (const { Type, Target = "" } of mounts) {
    if (Type === "bind") byTarget.delete(cleanPath(Target));
  }
  const shown = [...byTarget.values()];
  if (!labelsFiles) return { Mounts: [...mounts, ...shown.map(mountOf)] };
  // `Binds` can't name a path with a colon. Such a file gets its label at a second path.
  const hasColon = ({ target }: PlacedFile): boolean => target.includes(":");
  return {
    Mounts: [...mounts, ...shown.filter(hasColon).map(mountOf)],
    Binds: shown.map((file, index) =>
      labelledBind(file.hostPath, hasColon(file) ? `${LABELLED_FOLDER}/${index}` : file.target),
    ),
  };
}

function mountOf({ hostPath, target }: PlacedFile): object {
  return { Type: "bind", Source: hostPath, Target: target, ReadOnly: true };
}

function labelledBind(hostPath: string, target: string): string {
  if (!hostPath.includes(":")) return `${hostPath}:${target}:ro,Z`;
  throw new TaskRejected(
    `the engine cannot give "${hostPath}" an SELinux label; expected an --exec-root without a colon`,
  );
}

/** Looks at a user's path, and waits for one that does not answer. */
import { realpath } from "node:fs/promises";
import { silentPathText } from "../../shared/domain/silent-path.ts";
import { followLinks } from "../../shared/node/host-root.ts";
import { type SeenPath, seePath } from "../../shared/node/look-at-path.ts";
import type { Clock } from "../../shared/util/clock.ts";
import { type PathJob, pathJob } from "./jobs-driver.ts";

/** `root` precedes each path of the host; see shared/node/host-root.ts. */
interface HostPath {
  readonly root: string;
  readonly path: string;
}

export const lookAt: PathJob<HostPath, SeenPath> = pathJob("look", ({ root, path }: HostPath) =>
  seePath(root, path),
);

/** Follows the links as the host would. The result begins with `root`. */
export async function reach(root: string, path: string, signal?: AbortSignal): Promise<string> {
  return root === "" ? path : root + (await linksOf({ root, path }, signal));
}

const linksOf = pathJob("links", ({ root, path }: HostPath) => followLinks(root, path));

export const realPathOf: PathJob<string, string> = pathJob("real path", (path: string) =>
  realpath(path),
);

/** A disk that spins up, or an automount, takes a moment. */
const SILENT_MS = 3_000;

/**
 * Resolves when the look has ended, also with an error: that is an answer too, and whoever uses
 * the path next reports it.
 *
 * @param onWait hears why the wait is long, and then undefined at its end
 */
export async function awaitAnswer(
  clock: Clock,
  path: string,
  look: Promise<unknown>,
  onWait: (reason: string | undefined) => void,
): Promise<void> {
  let isTold = false;
  const timer = clock.after(SILENT_MS, () => {
    isTold = true;
    onWait(silentPathText(path));
  });
  await Promise.allSettled([look]);
  timer.cancel();
  if (isTold) onWait(undefined);
}

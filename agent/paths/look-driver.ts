/** Looks at a user's path, and waits for one that does not answer. */
import { readFile, realpath } from "node:fs/promises";
import { silentPathText } from "../../shared/domain/nodes/silent-path.ts";
import { type InnerMount, mountsInside } from "../../shared/domain/volumes/mount-table.ts";
import { followLinks, hostRoot } from "../../shared/node/host-root.ts";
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

/** Finds what the host has mounted below the folder, which is as skepd reaches it. */
export async function findMountsInside(
  path: string,
  signal?: AbortSignal,
): Promise<readonly InnerMount[]> {
  const root = hostRoot();
  // In a container, the path has no links, and leads through the host's first process.
  const [pid, folder] =
    root !== "" && path.startsWith(root)
      ? ["1", path.slice(root.length)]
      : ["self", await realPathOf(path, signal)];
  return mountsInside(await readFile(`/proc/${pid}/mountinfo`, "utf8"), folder);
}

/** A disk that spins up, or an automount, takes a moment. */
const HALF_SILENCE_MS = 1_500;

const ping = pathJob("ping", async (_: undefined) => {});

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
  let [isOver, isTold] = [false, false];
  const tell = (): void => {
    isTold = true;
    onWait(silentPathText(path));
  };
  // On a busy machine the helper may take seconds to start, which is no fault of the path.
  let timer = clock.after(HALF_SILENCE_MS, () => {
    void Promise.allSettled([ping(undefined)]).then(() => {
      if (!isOver) timer = clock.after(HALF_SILENCE_MS, tell);
    });
  });
  await Promise.allSettled([look]);
  isOver = true;
  timer.cancel();
  if (isTold) onWait(undefined);
}

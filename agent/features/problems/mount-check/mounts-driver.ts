/**
 * Finds a task's mounts that have a server, and asks that server. It goes through the task's own
 * root: that wakes no automounter of the host, and finds a dead mount that the host has replaced.
 */
import { readFile, statfs } from "node:fs/promises";
import { constants } from "node:os";
import type { Mount } from "../../../../shared/domain/spec.ts";
import { hasServer, mountAround, pointOf } from "../../../../shared/domain/volumes/mount-table.ts";
import { hostRoot } from "../../../../shared/node/host-root.ts";
import { type PathJob, pathJob } from "../../../paths/jobs-driver.ts";

export interface ServedMount {
  readonly device: string;
  /** See `SilentMount`. */
  readonly path: string;
  /** The path by which skepd reaches the task's own mount. */
  readonly entrance: string;
}

/** Reads only the kernel's tables, so it does not hang. */
export async function servedMountsOf(
  pid: number,
  mounts: readonly Mount[],
): Promise<readonly ServedMount[]> {
  const ofTask = await readFile(`/proc/${pid}/mountinfo`, "utf8");
  const served = mounts
    .map(({ Source, Target = "" }) => ({
      source: Source || Target,
      ...mountAround(ofTask, Target),
    }))
    .filter(({ point, type }) => point !== "/" && hasServer(type));
  if (served.length === 0) return [];
  const ofHost = await readFile(`/proc/${hostRoot() === "" ? "self" : 1}/mountinfo`, "utf8");
  return served.map(({ device, point, source }) => ({
    device,
    path: pointOf(ofHost, device, source) ?? source,
    entrance: `/proc/${pid}/root${point}`,
  }));
}

const { ENOTCONN, ECONNABORTED, ECONNREFUSED, EHOSTUNREACH, ESTALE, ETIMEDOUT, EIO } =
  constants.errno;
/** Node.js has no constant for this one, which SMB gives. */
const EHOSTDOWN = 112;
/** A soft mount, or FUSE without its program, fails instead of hanging. */
const NO_SERVER: ReadonlySet<number> = new Set([
  ...[ENOTCONN, ECONNABORTED, ECONNREFUSED, EHOSTUNREACH, EHOSTDOWN],
  ...[ESTALE, ETIMEDOUT, EIO],
]);

/** The kernel answers `stat` from its cache, but passes `statfs` on. That reads no file. */
export const answers: PathJob<string, boolean> = pathJob("ask a mount", async (path: string) => {
  try {
    await statfs(path);
    return true;
  } catch (error) {
    if (NO_SERVER.has(-((error as NodeJS.ErrnoException).errno ?? 0))) return false;
    throw error;
  }
});

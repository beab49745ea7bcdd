/** Fills a staging area from a snapshot. ../../volumes then makes it the volume. */
import { chmod, lstat, readdir, rename, rm, utimes } from "node:fs/promises";
import { join } from "node:path";
import { shortSnapshotId } from "../../../shared/features/volume-backups/backups-topic.ts";
import { outputOf } from "../../../shared/node/programs/run.ts";
import { type PathJob, pathJob } from "../../paths/jobs-driver.ts";
import { NO_SETTINGS } from "../../runtime/runtime-volumes.ts";
import type { FillerOf } from "../../volumes/filler.ts";
import { Restic, ResticError, type ResticHost } from "./restic-driver.ts";
import { parseMessage } from "./restic-output.ts";

/** The versions of restic that brought `restore --sparse`, and its progress as JSON. */
const SPARSE_SINCE = 15;
const PROGRESS_SINCE = 16;
const STALLED_MS = 15 * 60_000;
/** This bounds a restore by a restic that prints no progress. */
const SILENT_MS = 24 * 3_600_000;

export function snapshotFiller(host: ResticHost): FillerOf<"snapshot"> {
  return {
    async probe({ snapshot: { id, access } }, signal) {
      const { finished } = await (await Restic.open(host, access)).list(signal);
      const found = finished.find((one) => one.id === id);
      if (found !== undefined) return { bytes: found.bytes };
      throw new ResticError(`the repository has no snapshot ${shortSnapshotId(id)}`);
    },

    async fill({ from: { snapshot }, order, staging, onProgress }, signal) {
      const restic = await Restic.open(host, snapshot.access);
      await clear(staging.path);
      const target = join(staging.path, `.skep-restore-${order.transferId}`);
      const onBytes = (bytes: number): void => onProgress({ bytes });
      await restoreSnapshot(restic, { id: snapshot.id, target, onBytes }, signal);
      // Without the signal, so that no later step of the transfer begins beside this one.
      await unwrap([target, staging.path]);
      return { bytes: snapshot.bytes, settings: NO_SETTINGS };
    },
  };
}

export interface SnapshotRestore {
  readonly id: string;
  readonly target: string;
  readonly flags?: readonly string[];
  readonly onBytes?: (bytes: number) => void;
}

export function restoreSnapshot(
  restic: Restic,
  { id, target, flags = [], onBytes }: SnapshotRestore,
  signal: AbortSignal,
): Promise<void> {
  let done = -1;
  const onLine = (line: string): boolean => {
    const bytes = parseMessage(line)?.bytes_restored;
    if (bytes === undefined || bytes === done) return false;
    done = bytes;
    onBytes?.(bytes);
    return true;
  };
  const sparse = restic.version >= SPARSE_SINCE ? ["--sparse"] : [];
  // restic says nothing while it reads the files back.
  const isSilent = restic.version < PROGRESS_SINCE || flags.includes("--verify");
  // Without a lock, read-only keys are enough, and a dead home's lock is no obstacle.
  const args = ["restore", "--json", "--no-lock", ...sparse, ...flags, "--target", target, id];
  return restic.run(args, { patienceMs: isSilent ? SILENT_MS : STALLED_MS, onLine }, signal);
}

/** A file's name is any bytes. */
const clear = pathJob("clear a staging area", async (folder: string) => {
  for (const name of await readdir(folder, "buffer"))
    await rm(below(folder, name), { recursive: true });
});

function below(folder: string, name: Buffer): Buffer {
  return Buffer.concat([Buffer.from(`${folder}/`), name]);
}

/** A snapshot holds the volume's folder. The staging area takes its content and its attributes. */
export const unwrap: PathJob<readonly [string, string], void> = pathJob(
  "unwrap a snapshot",
  async ([target, staging]: readonly [string, string], signal) => {
    const [name = "", ...others] = await readdir(target);
    const folder = join(target, name);
    const stats = await lstat(folder);
    if (name === "" || others.length > 0 || !stats.isDirectory()) {
      throw new ResticError("the snapshot does not hold the folder of a volume");
    }
    await chmod(folder, stats.mode | 0o700);
    for (const entry of await readdir(folder, "buffer")) {
      await rename(below(folder, entry), below(staging, entry));
    }
    // Node.js can't copy extended attributes and ACLs.
    await outputOf(["cp", "--archive", "--no-target-directory", "--", folder, staging], { signal });
    await rm(target, { recursive: true });
    await chmod(staging, stats.mode);
    await utimes(staging, stats.atime, stats.mtime);
  },
);

/**
 * Restores a lost node's folder at the same path on this machine.
 *
 * INVARIANT: it replaces and deletes nothing but its own staging folder. A note in skepd's data root
 * says when that holds the whole snapshot, so that the work goes on after a crash.
 */
import { createHash } from "node:crypto";
import { mkdir, readdir, rename, rm } from "node:fs/promises";
import { basename, dirname, join, relative } from "node:path";
import { shownName } from "../../../../shared/domain/volumes/folders.ts";
import {
  type Snapshot,
  shortSnapshotId,
} from "../../../../shared/features/volume-backups/backups-topic.ts";
import type { RepositoryAccess } from "../../../../shared/features/volume-backups/repository.ts";
import { hostRoot } from "../../../../shared/node/host-root.ts";
import { sh } from "../../../../shared/util/command-line.ts";
import { isInFolder } from "../../../../shared/util/plain-path.ts";
import { formatBytes } from "../../../../shared/util/size.ts";
import { type PathJob, pathJob } from "../../../paths/jobs-driver.ts";
import { reach } from "../../../paths/look-driver.ts";
import { fileSystemOf, flush, HOST_DISK } from "../../../volumes/folder-driver.ts";
import { refusal } from "../../../volumes/volume-store-driver.ts";
import { Restic, type ResticHost } from "../../volume-backups/restic-driver.ts";
import { restoreSnapshot, unwrap } from "../../volume-backups/restore-driver.ts";

export interface FolderRestore {
  /** Of the awaited volume or folder. Several may have one path. */
  readonly name: string;
  readonly path: string;
  readonly access: RepositoryAccess;
  readonly snapshot: Pick<Snapshot, "id" | "bytes">;
  /** The folder with the notes of this recovery. */
  readonly notes: string;
  /** The nodes that had the folder. Another node's folder of the same path has other data. */
  readonly origin: string;
  /** Folders inside that get their own snapshots. */
  readonly without: readonly string[];
}

interface Note {
  readonly snapshot: string;
  readonly origin: string;
  readonly staging: string;
}

const STAGING = ".skep-recover";

/** Undefined for a missing path. A file counts as a folder that has itself. */
const entriesOf = pathJob("list a folder", async (path: string) => {
  try {
    return await readdir(path);
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code !== "ENOENT" && code !== "ENOTDIR") throw error;
    return code === "ENOENT" ? undefined : [basename(path)];
  }
});

export const removeTree: PathJob<string, void> = pathJob("remove a tree", (path: string) =>
  rm(path, { recursive: true, force: true }),
);

/** Only root may enter it, because it gets other people's files. */
export const makeScratch: PathJob<string, void> = pathJob(
  "make scratch space",
  async (path: string) => {
    await rm(path, { recursive: true, force: true });
    await mkdir(path, { mode: 0o700 });
  },
);

const move = pathJob("rename", ([from, to]: readonly [string, string]) => rename(from, to));

export async function restoreFolder(
  host: ResticHost,
  job: FolderRestore,
  signal: AbortSignal,
): Promise<void> {
  const { path, origin, snapshot } = job;
  const place = await reach(hostRoot(), path, signal);
  const key = createHash("sha256").update(path).digest("hex");
  const noteFile = join(job.notes, key);
  let note: Note | undefined =
    JSON.parse((await HOST_DISK.readText(noteFile)) ?? "null") ?? undefined;
  if (note !== undefined && note.origin !== origin) {
    const remedy = "Join another machine as a manager, and run `skep -H ssh://MACHINE recover`";
    throw refusal(`${path} on this machine holds the folder of another node. ${remedy}`);
  }
  // Also the snapshot of another service with this path has other files.
  const earlier = note?.snapshot;
  if (note?.snapshot !== snapshot.id) note = undefined;
  const entries = await entriesOf(place, signal);
  const hasFiles = entries?.some((one) => one !== STAGING && one !== "lost+found") === true;
  const isStaged = note !== undefined && ((await entriesOf(note.staging, signal)) ?? []).length > 0;
  if (note === undefined && hasFiles) {
    // A path would stand for the home of the service that has got its files too.
    const name = earlier === undefined ? shownName(job.name) : job.name;
    const forget = `continue with them: \`${sh`skep volume forget ${name}`}\``;
    const what =
      earlier === undefined
        ? `which may be newer than the backup. Move them away, or ${forget}`
        : `from snapshot ${shortSnapshotId(earlier)}, and another service may run on them. Stop it and move them away, or ${forget}`;
    throw refusal(`${path} has files on this machine, ${what}`);
  }
  if (note === undefined || !(isStaged || hasFiles)) {
    await HOST_DISK.removeFile(noteFile);
    // A folder that exists may be a mount point, which no rename can replace.
    const staging = entries
      ? join(place, STAGING)
      : join(dirname(place), `${STAGING}-${key.slice(0, 12)}`);
    await fill(host, job, staging, signal);
    note = { snapshot: snapshot.id, origin, staging };
    await HOST_DISK.writeText(noteFile, JSON.stringify(note));
  }
  const [inner] = (await entriesOf(note.staging)) ?? [];
  // Without the signal, so that no later call begins beside these steps.
  if (inner !== undefined && note.staging === join(place, STAGING))
    await unwrap([note.staging, place]);
  else if (inner !== undefined) await move([join(note.staging, inner), place]);
  await removeTree(note.staging);
  await flush(place, signal);
}

async function fill(
  host: ResticHost,
  job: FolderRestore,
  target: string,
  signal: AbortSignal,
): Promise<void> {
  const { path, access, snapshot, without } = job;
  const restic = await Restic.open(host, access);
  await HOST_DISK.makeFolder(dirname(target));
  await makeScratch(target);
  try {
    const { freeBytes } = await fileSystemOf(target, signal);
    if (freeBytes < snapshot.bytes) {
      const sizes = `${formatBytes(snapshot.bytes)} are needed, and ${formatBytes(freeBytes)} are free`;
      throw refusal(`${path} has too little disk space: ${sizes}`);
    }
    // A snapshot has the folder at its top.
    const flags = without
      .filter((inner) => isInFolder(inner, path))
      .flatMap((inner) => ["--exclude", `/*/${relative(path, inner).replace(/[\\*?[]/g, "\\$&")}`]);
    await restoreSnapshot(restic, { id: snapshot.id, target, flags }, signal);
    await flush(target, signal);
  } catch (error) {
    await removeTree(target);
    throw error;
  }
}

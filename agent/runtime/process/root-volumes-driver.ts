/**
 * Hands a volume that belongs to root to the task that mounts it. Root has the files that a service
 * wrote while its tasks ran as root.
 */
import { chownSync, existsSync, mkdirSync, statSync, writeFileSync } from "node:fs";
import { readdir, rm } from "node:fs/promises";
import { basename, dirname, join } from "node:path";
import { messageOf } from "../../../shared/util/errors.ts";
import { TaskRejected } from "../runtime.ts";
import { handOver } from "./hand-over-driver.ts";
import type { Launch } from "./launch.ts";
import { isTaskFolderName } from "./shim/shim-protocol.ts";
import { readDocument } from "./task-folder-driver.ts";

/** For each volume's path, the users that this node's other tasks mount it as. */
export type VolumeUsers = ReadonlyMap<string, ReadonlySet<number>>;

/** Exists during a handover, so that the next task finishes one that a crash has interrupted. */
const markOf = (volume: string): string => join(dirname(volume), ".handover", basename(volume));

export const ownerOf = (path: string): number | undefined =>
  statSync(path, { throwIfNoEntry: false })?.uid;

/** Reads the tasks' folders only if one of the volumes may need a handover. */
export async function volumeUsers(volumes: readonly string[], tasks: string): Promise<VolumeUsers> {
  const due = volumes.filter((volume) => ownerOf(volume) === 0 || existsSync(markOf(volume)));
  const users = new Map(due.map((volume) => [volume, new Set<number>()]));
  if (users.size === 0 || !existsSync(tasks)) return users;
  for (const name of (await readdir(tasks)).filter(isTaskFolderName)) {
    const launch = await readDocument(join(tasks, name), "launch.json");
    if (!launch?.user) continue;
    for (const { source } of launch.mounts) users.get(source)?.add(launch.user.uid);
  }
  return users;
}

/**
 * Gives the task the volumes' own folders at once, so that the next replica gets the same user.
 *
 * @param namesUser the service has a `--user`
 */
export function claimVolumes(launch: Launch, namesUser: boolean, users: VolumeUsers): void {
  const { user, mounts } = launch;
  if (user === null || user.uid === 0) return;
  for (const { source, options } of mounts) {
    const others = users.get(source);
    if (others === undefined || ownerOf(source) !== 0) continue;
    // A reader gets the files only if it has read them as root, and no service asks to be root there.
    if (options.split(",").includes("ro") && (namesUser || others.has(0))) continue;
    mkdirSync(dirname(markOf(source)), { recursive: true });
    writeFileSync(markOf(source), "", { flush: true });
    chownSync(source, user.uid, user.gid);
  }
}

/** Gives each claimed volume's files to the owner of its folder. */
export async function finishClaims(users: VolumeUsers, signal: AbortSignal): Promise<void> {
  for (const [volume, others] of users) {
    if (!existsSync(markOf(volume))) continue;
    const { uid, gid } = statSync(volume);
    // Root needs no ownership.
    const keepers = new Set([...others].filter((other) => other !== 0));
    try {
      if (uid !== 0) await handOver(volume, { uid, gid, keepers }, signal);
    } catch (error) {
      signal.throwIfAborted();
      const message = `cannot give the files of volume ${volume} to user ${uid}: ${messageOf(error)}`;
      throw new TaskRejected(message, { cause: error });
    }
    await rm(markOf(volume), { force: true });
  }
}

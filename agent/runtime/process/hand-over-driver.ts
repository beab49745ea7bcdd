/**
 * Gives the files of a volume to a task's user.
 *
 * INVARIANT: no file outside the volume changes. The volume's content is hostile, and a running task
 * may replace a folder by a link at any moment, so each file is opened once, without following
 * links, and used by its descriptor from then on.
 */
import type { BigIntStats } from "node:fs";
import { chown, constants, type FileHandle, open, readdir } from "node:fs/promises";
import { unlessMissing } from "../../../shared/node/optional-files.ts";

export interface HandOver {
  readonly uid: number;
  readonly gid: number;
  /** Other users of the volume, who keep their files. */
  readonly keepers: ReadonlySet<number>;
}

/** Opens a file of any kind without reading it. Node.js lacks this constant of Linux. */
const O_PATH = 0o10000000;

export async function handOver(volume: string, to: HandOver, signal: AbortSignal): Promise<void> {
  // The operator may have moved the volume and left a link. No task can change that path.
  await using top = await open(volume, O_PATH);
  const { dev } = await top.stat({ bigint: true });
  const namesSeen = new Map<string, bigint>();

  /** A file with hard links is inside once the walk has met all of its names. */
  function isInside(stats: BigIntStats): boolean {
    if (stats.isDirectory() || stats.nlink <= 1n) return true;
    // A rename changes the time, so a name that a task moves ahead of the walk counts only once.
    const key = `${stats.ino} ${stats.ctimeNs}`;
    const seen = (namesSeen.get(key) ?? 0n) + 1n;
    namesSeen.set(key, seen);
    return seen === stats.nlink;
  }

  async function visit(file: FileHandle): Promise<void> {
    signal.throwIfAborted();
    const stats = await file.stat({ bigint: true });
    // A device's file would give the task that device.
    if (stats.dev !== dev || stats.isBlockDevice() || stats.isCharacterDevice()) return;
    const path = `/proc/self/fd/${file.fd}`;
    const { uid, gid, keepers } = to;
    const owner = Number(stats.uid);
    if (owner !== uid && !keepers.has(owner) && isInside(stats)) await chown(path, uid, gid);
    if (!stats.isDirectory()) return;
    // As bytes, because a name need not be UTF-8.
    for (const name of await readdir(path, "buffer")) {
      await using child = await openIfAny(Buffer.concat([Buffer.from(`${path}/`), name]));
      if (child !== undefined) await visit(child);
    }
  }

  await visit(top);
}

async function openIfAny(path: Buffer): Promise<FileHandle | undefined> {
  return await open(path, O_PATH | constants.O_NOFOLLOW).catch(unlessMissing); // a task removed it
}

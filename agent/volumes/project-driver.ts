/**
 * Finds the project around a bind mount's source, and what git has of its files. It reads git's
 * index itself, because `git` would run the repository's filters as root.
 */
import { createHash } from "node:crypto";
import type { Stats } from "node:fs";
import { constants, open, readdir, readlink, stat } from "node:fs/promises";
import { dirname, join, resolve } from "node:path";
import { unlessGone } from "./measure-driver.ts";
import { isComposeFile } from "./supplied.ts";

export interface Project {
  /** The folder of the Compose files, or else of the git checkout. */
  readonly folder: string;
  /** By the file's absolute path. */
  readonly index: ReadonlyMap<string, IndexEntry>;
}

interface IndexEntry {
  readonly ctimeMs: number;
  readonly size: number;
  readonly hash: string;
}

const MAX_READ_BYTES = 32 << 20;

/** @param root precedes each path of the host */
export async function findProject(root: string, path: string): Promise<Project | undefined> {
  let project: string | undefined;
  for (let folder = path; folder !== "/"; folder = dirname(folder)) {
    const names = (await readdir(root + folder).catch(unlessGone)) ?? [];
    if (names.some(isComposeFile)) project ??= folder;
    // A repository that is the mount itself may be a container's work.
    if (names.includes(".git") && (project !== undefined || folder !== path))
      return { folder: project ?? folder, index: await readIndex(root, folder) };
  }
  return project === undefined ? undefined : { folder: project, index: new Map() };
}

async function readIndex(root: string, checkout: string): Promise<Project["index"]> {
  let git = join(checkout, ".git");
  if ((await stat(root + git)).isFile()) {
    const link = /^gitdir: (.*)/.exec(String(await readSmallFile(root + git)));
    git = resolve(checkout, link?.[1] ?? ".git");
  }
  const bytes = await readSmallFile(`${root}${git}/index`);
  return bytes === undefined ? new Map() : parseIndex(bytes, checkout);
}

/** Reads the versions 2 and 3 of gitformat-index(5). Any other index gives no entries. */
function parseIndex(bytes: Buffer, checkout: string): Project["index"] {
  const entries = new Map<string, IndexEntry>();
  if (bytes.length < 12 || ![2, 3].includes(bytes.readUInt32BE(4))) return entries;
  let at = 12;
  for (let left = bytes.readUInt32BE(8); left > 0 && at + 64 < bytes.length; left--) {
    const hasExtendedFlags = (bytes.readUInt16BE(at + 60) & 0x4000) !== 0;
    const nameAt = at + (hasExtendedFlags ? 64 : 62);
    const end = bytes.indexOf(0, nameAt);
    if (end < 0) break;
    entries.set(`${checkout}/${bytes.toString("utf8", nameAt, end)}`, {
      ctimeMs: bytes.readUInt32BE(at) * 1e3 + bytes.readUInt32BE(at + 4) / 1e6,
      size: bytes.readUInt32BE(at + 36),
      hash: bytes.toString("hex", at + 40, at + 60),
    });
    // Zeros pad each entry to a multiple of eight bytes.
    at += (end - at + 8) & ~7;
  }
  return entries;
}

export async function matchesIndex(
  entry: IndexEntry | undefined,
  file: string,
  stats: Stats,
): Promise<boolean> {
  if (entry?.size !== stats.size) return false;
  // This also covers the files that git converts, such as those of LFS.
  if (entry.ctimeMs === stats.ctimeMs) return true;
  const bytes = await (stats.isSymbolicLink() ? readlink(file, "buffer") : readSmallFile(file));
  const hash = bytes && createHash("sha1").update(`blob ${bytes.length}\0`).update(bytes);
  return hash?.digest("hex") === entry.hash;
}

/** A container may put a pipe or a link in the file's place at any time. */
async function readSmallFile(path: string): Promise<Buffer | undefined> {
  const flags = constants.O_RDONLY | constants.O_NONBLOCK | constants.O_NOFOLLOW;
  await using file = await open(path, flags).catch(unlessGone);
  const stats = await file?.stat();
  return stats?.isFile() && stats.size <= MAX_READ_BYTES ? await file?.readFile() : undefined;
}

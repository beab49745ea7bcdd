/**
 * Protects folders at guessable paths, such as /tmp/skep-local-0, which another user could create
 * first.
 */
import { lstatSync, mkdirSync, realpathSync, type Stats, statSync } from "node:fs";
import { basename, dirname, join, resolve } from "node:path";
import { ClusterError } from "../util/errors.ts";

const GROUP_WRITES = 0o020;
const OTHERS_WRITE = 0o002;
const STICKY = 0o1000;

/**
 * @returns its path without symbolic links
 * @throws PERMISSION_DENIED if another user can change its content
 */
export function makeOwnFolder(path: string, mode: number): string {
  mkdirSync(dirname(resolve(path)), { recursive: true });
  const folder = realPathOf(path);
  try {
    mkdirSync(folder, { mode });
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== "EEXIST") throw error;
  }
  requireOwn(folder, lstatSync(folder));
  return folder;
}

export function findOwnFolder(path: string): string | undefined {
  if (lstatSync(path, { throwIfNoEntry: false }) === undefined) return undefined;
  const folder = realPathOf(path);
  requireOwn(folder, lstatSync(folder));
  return folder;
}

/** Only the last part must not be a link: a parent's owner could replace the folder anyway. */
function realPathOf(path: string): string {
  const absolute = resolve(path);
  return join(realpathSync(dirname(absolute)), basename(absolute));
}

function requireOwn(folder: string, found: Stats): void {
  if (!found.isDirectory()) refuse(folder, "is not a directory");
  if (found.uid !== userId()) refuse(folder, `belongs to user ${found.uid}, not to ${userId()}`);
  if (othersMayWrite(found)) refuse(folder, "can be written to by other users");
  for (let above = dirname(folder); ; above = dirname(above)) {
    requireSafeAbove(folder, above);
    if (above === dirname(above)) return;
  }
}

/** A user who may rename entries of `above` could replace the folder. */
function requireSafeAbove(folder: string, above: string): void {
  const found = statSync(above);
  const { uid, mode } = found;
  if (uid !== userId() && uid !== systemId()) {
    refuse(folder, `is below ${above}, which user ${uid} owns`);
  }
  if (othersMayWrite(found) && (mode & STICKY) === 0) {
    refuse(folder, `is below ${above}, which other users can write to`);
  }
}

/** Most distributions give each user a private group, which may write. */
function othersMayWrite({ mode, gid }: Stats): boolean {
  return (mode & OTHERS_WRITE) !== 0 || ((mode & GROUP_WRITES) !== 0 && gid !== process.getgid?.());
}

/** Differs from 0 in a user namespace. */
function systemId(): number {
  return statSync("/").uid;
}

function userId(): number {
  return process.getuid?.() ?? 0;
}

function refuse(folder: string, problem: string): never {
  const remedy = "remove it, or choose another folder";
  throw new ClusterError("PERMISSION_DENIED", `${folder} ${problem}: ${remedy}`);
}

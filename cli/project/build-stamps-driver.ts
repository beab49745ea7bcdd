/**
 * Takes the stamps of all files that a builder can see. A stamp has the inode's time of change,
 * which every write, rename and chmod advances, and which no program can set. So two equal readings
 * prove that nothing was edited in between, not even for a moment. Digests of the contents would
 * miss an edit that a build has read and that was then undone.
 */

import { createHash } from "node:crypto";
import { type BigIntStats, existsSync, lstatSync, readdirSync, statSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { readInputFile } from "../../shared/node/input-file.ts";
import { dockerfileOf, ifUnreadable } from "./build-sources-driver.ts";
import { type IgnoreRules, parseIgnoreFile } from "./dockerfile.ts";
import type { Build } from "./read/model.ts";

/** A larger context is left to the builder, because a reading would delay each build noticeably. */
const MAX_FILES = 20_000;
/** Kernels date files by a clock that ticks at least every 10 ms. */
export const TICK_MS = 20;
/** FAT has the coarsest times. */
const COARSE_TICK_MS = 2_000;
const OPTIONS = { bigint: true, throwIfNoEntry: false } as const;

type Stamp = readonly [path: string, stats: BigIntStats | undefined];

/**
 * Returns undefined if not all files can be read, or if one is so new that another edit could leave
 * its stamp as it is.
 * @param others more files that the build depends on
 */
export function digestOfStamps(build: Build, others: readonly string[]): string | undefined {
  const beganMs = Date.now();
  try {
    const stamps = readStamps(build, others);
    if (stamps === undefined || stamps.some((stamp) => mayBeSince(stamp, beganMs)))
      return undefined;
    const hash = createHash("sha256");
    for (const [path, stats] of stamps) {
      const { dev, ino, mode, size, mtimeNs, ctimeNs } = stats ?? {};
      hash.update(`${[path, dev, ino, mode, size, mtimeNs, ctimeNs]}\0`);
    }
    return hash.digest("hex");
  } catch (error) {
    return ifUnreadable(error as NodeJS.ErrnoException);
  }
}

/** True if one of the files or folders may have changed since that time. */
export function mayHaveChanged(paths: readonly string[], sinceMs: number): boolean {
  return paths.flatMap(stampsOfNamed).some((stamp) => mayBeSince(stamp, sinceMs));
}

function mayBeSince([, stats]: Stamp, sinceMs: number): boolean {
  if (stats === undefined) return false;
  const isCoarse = stats.ctimeNs % 10_000_000n === 0n;
  return Number(stats.ctimeMs) + (isCoarse ? COARSE_TICK_MS : TICK_MS) > sinceMs;
}

/** A named path is read through its links, so those count too. */
function stampsOfNamed(path: string): readonly Stamp[] {
  const stamps: Stamp[] = [[path, statSync(path, OPTIONS)]];
  for (let part = resolve(path); part !== dirname(part); part = dirname(part)) {
    const stats = lstatSync(part, OPTIONS);
    if (stats?.isSymbolicLink()) stamps.push([part, stats]);
  }
  return stamps;
}

/** Each stamp is taken before its file or folder is read. A folder's stamp tells of files that came and went. */
function readStamps(build: Build, others: readonly string[]): readonly Stamp[] | undefined {
  const { context = "." } = build;
  const dockerfile = dockerfileOf(build);
  const [general, special] = [join(context, ".dockerignore"), `${dockerfile}.dockerignore`];
  const stamps = [context, dockerfile, general, special, ...others].flatMap(stampsOfNamed);
  // BuildKit prefers the Dockerfile's own list, and the legacy builder does not know it.
  const lists = [general, ...[special].filter(existsSync)].map(rulesIn);
  const folders = [""];
  for (const folder of folders) {
    for (const name of readdirSync(join(context, folder)).sort()) {
      const path = join(folder, name);
      const isIgnored = lists.every((rules) => rules.ignores(path));
      if (isIgnored && !lists.some((rules) => rules.mayKeepBelow(path))) continue;
      const stats = lstatSync(join(context, path), { bigint: true });
      if (stats.isDirectory()) folders.push(path);
      else if (isIgnored) continue;
      if (stamps.push([path, stats]) > MAX_FILES) return undefined;
    }
  }
  return stamps;
}

function rulesIn(file: string): IgnoreRules {
  return parseIgnoreFile(existsSync(file) ? readInputFile(file).toString() : "");
}

/** Finds the files that a program has copied from its image into a volume, as WordPress does at its first start. */
import { lstat, opendir } from "node:fs/promises";
import { basename, join, relative } from "node:path";
import { digestOfFile, type Files } from "./volume-files-driver.ts";

/** Of a larger volume, only this many files are compared. */
const MAX_FILES = 50_000;

/** Returns those of an image's files whose size passes the test. */
export type ReadImage = (isWanted: (size: number) => boolean) => Promise<Files | undefined>;

export interface CopiedFiles {
  /** By their paths in the volume. */
  readonly files: Files;
  /** True if the next image has replaced one of them. */
  readonly isOutdated: boolean;
}

export async function findCopiedFiles(
  folder: string,
  earlier: ReadImage,
  next: ReadImage,
  signal: AbortSignal,
): Promise<CopiedFiles> {
  const sizes = await sizesIn(folder);
  const [inVolume, inBoth] = [new Set(sizes.values()), new Set<number>()];
  const originals = await earlier((size) => inVolume.has(size) && Boolean(inBoth.add(size)));
  const byDigest = Map.groupBy(originals ?? [], ([, digest]) => digest);
  const files = new Map<string, string>();
  const namesakes: string[] = [];
  for (const [path, size] of sizes) {
    if (!inBoth.has(size)) continue;
    const digest = await digestOfFile(join(folder, path), signal).catch(unlessGone);
    const sources = byDigest.get(digest ?? "");
    if (digest === undefined || sources === undefined) continue;
    const hasName = sources.some(([source]) => basename(source) === basename(path));
    if (hasName) namesakes.push(digest);
    // Any empty file equals any other, and a program may keep a state in its name.
    if (hasName || size > 0) files.set(path, digest);
  }
  // Beside data, a copy under another name is a setting that began as a sample, like PostgreSQL's.
  const code = files.size === sizes.size ? [...files.values()] : namesakes;
  const present = code.length > 0 && (await next((size) => inBoth.has(size)));
  const digests = new Set(present ? present.values() : code);
  return { files, isOutdated: code.some((digest) => !digests.has(digest)) };
}

async function sizesIn(folder: string): Promise<ReadonlyMap<string, number>> {
  const sizes = new Map<string, number>();
  for await (const entry of await opendir(folder, { recursive: true })) {
    const path = join(entry.parentPath, entry.name);
    const stats = entry.isFile() ? await lstat(path).catch(unlessGone) : undefined;
    if (stats !== undefined) sizes.set(relative(folder, path), stats.size);
    if (sizes.size >= MAX_FILES) break;
  }
  return sizes;
}

/** The task still writes the volume. */
function unlessGone(error: NodeJS.ErrnoException): undefined {
  if (error.code !== "ENOENT") throw error;
}

/** Measures a volume's folder. It follows no link, and enters no other file system. */
import { lstat, opendir, stat } from "node:fs/promises";
import type { CopySize } from "../../shared/domain/objects.ts";

const BLOCK_BYTES = 512;
const SLASH = Buffer.from("/");

/** A task may delete or replace files during the walk. */
export function unlessGone(error: NodeJS.ErrnoException): undefined {
  if (error.code === "ENOENT" || error.code === "ENOTDIR") return undefined;
  throw error;
}

/** One file at a time, which leaves the other threads to other work. */
export async function measure(
  path: string,
  maxFiles: number,
  signal: AbortSignal,
): Promise<CopySize> {
  const top = await stat(path);
  // The top folder's change time also moves when Skep renames the folder.
  const size = { bytes: 0, files: 0, lastWriteMs: top.mtimeMs };
  const linked = new Set<number>();
  const folders = [Buffer.from(path)];
  for (let folder = folders.pop(); folder !== undefined; folder = folders.pop()) {
    // Latin-1 keeps every byte of a name that is no UTF-8.
    const entries = await opendir(folder, { encoding: "latin1" }).catch(unlessGone);
    for await (const { name } of entries ?? []) {
      signal.throwIfAborted();
      const file = Buffer.concat([folder, SLASH, Buffer.from(name, "latin1")]);
      const stats = await lstat(file).catch(unlessGone);
      if (stats?.dev !== top.dev || linked.has(stats.ino)) continue;
      if (stats.isDirectory()) folders.push(file);
      else if (stats.nlink > 1) linked.add(stats.ino);
      size.bytes += stats.blocks * BLOCK_BYTES;
      size.lastWriteMs = Math.max(size.lastWriteMs, stats.ctimeMs);
      if (++size.files >= maxFiles) break;
    }
    if (size.files >= maxFiles) break;
  }
  return { ...size, lastWriteMs: Math.max(0, Math.floor(size.lastWriteMs)) };
}

/** Writes the packages. It needs no program but Node.js, so it runs on a Mac too. */
import { createHash } from "node:crypto";
import { existsSync } from "node:fs";
import { mkdir, readdir, rm, stat, utimes } from "node:fs/promises";
import { join } from "node:path";
import { writeFileAtomic } from "../../../../shared/node/atomic-file.ts";
import { encodeAr, encodeTarGz } from "./archives.ts";
import {
  archiveContents,
  type DebianContents,
  debianContents,
  type Runtime,
  type Skep,
} from "./contents.ts";

const UNUSED_MS = 86_400_000;

/** @returns the file's path */
export async function writeDebian(
  { name, control, data }: DebianContents,
  folder: string,
  mtime: Date,
): Promise<string> {
  const members = new Map<string, Buffer>([
    ["debian-binary", Buffer.from("2.0\n")],
    ["control.tar.gz", await encodeTarGz(control, ".", mtime)],
    ["data.tar.gz", await encodeTarGz(data, ".", mtime)],
  ]);
  await writeFileAtomic(join(folder, name), encodeAr(members, mtime), 0o644);
  return join(folder, name);
}

/** @returns the file's path */
export async function writeArchive(
  skep: Skep,
  runtime: Runtime,
  folder: string,
  mtime: Date,
): Promise<string> {
  const top = `skep-${skep.version}`;
  const file = join(folder, `${top}-linux-${runtime.architecture}.tar.gz`);
  await writeFileAtomic(file, await encodeTarGz(archiveContents(skep, runtime), top, mtime), 0o644);
  return file;
}

/**
 * Returns the path of the Debian package, and builds it unless `cache` has one with these contents.
 * A version alone would not tell two builds of a checkout apart.
 */
export async function ensureDebian(
  skep: Skep,
  runtime: Runtime,
  cache: string,
  note: (text: string) => void,
): Promise<string> {
  const contents = debianContents(skep, runtime);
  const hash = createHash("sha256");
  // They include the list of all files' checksums.
  for (const entry of contents.control.values()) hash.update("data" in entry ? entry.data : "");
  const folder = join(cache, hash.digest("hex").slice(0, 16));
  const now = new Date();
  await mkdir(folder, { recursive: true });
  await utimes(folder, now, now);
  if (existsSync(join(folder, contents.name))) return join(folder, contents.name);

  note(`Building ${contents.name}\n`);
  for (const name of await readdir(cache)) {
    const other = join(cache, name);
    const isUnused = existsSync(other) && now.getTime() - (await stat(other)).mtimeMs > UNUSED_MS;
    if (isUnused) await rm(other, { recursive: true, force: true });
  }
  return writeDebian(contents, folder, now);
}

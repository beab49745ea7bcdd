/** Unpacks a folder that came in configs (shared/domain/volumes/packed-folders.ts). */
import { existsSync } from "node:fs";
import { chmod, lchown, mkdir, rename, rm, symlink, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { promisify } from "node:util";
import { gunzip } from "node:zlib";
import { type ParsedTarEntryWithData, unpackTar } from "modern-tar";
import {
  MAX_FOLDER_BYTES,
  MAX_FOLDER_ENTRIES,
} from "../../shared/domain/volumes/packed-folders.ts";
import { show } from "../../shared/util/document.ts";
import { messageOf } from "../../shared/util/errors.ts";
import { type RunnableFile, TaskRejected } from "./runtime.ts";

/** An entry has a header, padding, and for a long name another header. */
const MAX_ARCHIVE_BYTES = MAX_FOLDER_BYTES + MAX_FOLDER_ENTRIES * 4_096;

/** A folder that is there already only gets its owner, because a container may have it mounted. */
export async function unpackFolder(path: string, file: RunnableFile): Promise<void> {
  const entries = await entriesOf(file);
  if (!existsSync(path)) {
    const draft = `${path}.new`;
    await rm(draft, { recursive: true, force: true });
    await mkdir(draft);
    await chmod(draft, 0o755);
    for (const entry of entries) await write(join(draft, entry.header.name), entry);
    await rename(draft, path);
  }
  if (process.getuid?.() !== 0) return;
  for (const name of ["", ...entries.map(({ header }) => header.name)]) {
    await lchown(join(path, name), file.uid, file.gid);
  }
}

async function write(path: string, { header, data }: ParsedTarEntryWithData): Promise<void> {
  const { type, linkname = "", mode = 0 } = header;
  if (type === "symlink") return symlink(linkname, path);
  if (type === "directory") await mkdir(path);
  else await writeFile(path, data ?? "", { flag: "wx" });
  // skepd must be able to fill and to remove a folder, also where it is not root.
  await chmod(path, (mode & 0o777) | (type === "directory" ? 0o700 : 0));
}

/** INVARIANT: each entry is new, and lies in a folder of the archive. So none is written through a link. */
async function entriesOf(file: RunnableFile): Promise<readonly ParsedTarEntryWithData[]> {
  const rejection = (why: string): TaskRejected =>
    new TaskRejected(`the folder ${file.target} can't be unpacked: ${why}`);
  const entries = await promisify(gunzip)(file.data, { maxOutputLength: MAX_ARCHIVE_BYTES })
    .then((archive) => unpackTar(archive, { strict: true }))
    .catch((error: unknown) => Promise.reject(rejection(messageOf(error))));
  if (entries.length > MAX_FOLDER_ENTRIES) {
    throw rejection(`${entries.length} entries: expected at most ${MAX_FOLDER_ENTRIES}`);
  }
  const types = new Map([[".", "directory"]]);
  for (const { header } of entries) {
    const { type = "file" } = header;
    const name = header.name.replace(/\/$/, "");
    const isPlain = name.split("/").every((step) => !["", ".", ".."].includes(step));
    const isInside = isPlain && types.get(dirname(name)) === "directory" && !types.has(name);
    if (!isInside || !["file", "directory", "symlink"].includes(type)) {
      throw rejection(`${show(name)}: expected a new file, folder or link inside it`);
    }
    types.set(name, type);
  }
  return entries;
}

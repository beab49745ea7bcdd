/** Packs the project's read-only folders, for nodes that don't have them. */
import type { Stats } from "node:fs";
import { lstat, readdir, readFile, readlink } from "node:fs/promises";
import { join, relative } from "node:path";
import { gunzipSync, gzipSync } from "node:zlib";
import { packTar, type TarEntry } from "modern-tar";
import { MAX_FILE_BYTES } from "../../../shared/domain/spec.ts";
import {
  MAX_FOLDER_BYTES,
  MAX_FOLDER_ENTRIES,
} from "../../../shared/domain/volumes/packed-folders.ts";
import { unlessMissing } from "../../../shared/node/optional-files.ts";
import { isInFolder } from "../../../shared/util/plain-path.ts";
import { reasonOf } from "../../base/system-errors.ts";
import type { CliContext } from "../../context/context.ts";
import { bindsOf, writtenPaths } from "./binds.ts";
import { isUnused, knownPaths } from "./data-folders.ts";
import type { Facts, FolderSecret, PackedFolder, ProjectFolder } from "./facts.ts";
import { isPrivateByUmask, isPrivatePath } from "./privacy-driver.ts";
import { MAX_TRAVELLING_BYTES, wasSecret } from "./travelling-files.ts";
import { storedParts, storedSecretsIn } from "./travelling-folders.ts";

/** Each git command changes these, and a change replaces the tasks. */
const LEFT_OUT = ".git";

/** Each is a mount of every task, and an object of the stack. */
const MAX_SECRETS = 50;

class Obstacle extends Error {}

interface Contents extends Pick<PackedFolder, "uid" | "gid"> {
  readonly entries: readonly TarEntry[];
  readonly secrets: readonly Required<FolderSecret>[];
}

/** @returns by source */
export async function packFolders(
  context: CliContext,
  facts: Facts,
  sources: readonly string[],
): Promise<ReadonlyMap<string, ProjectFolder>> {
  const folders = new Map<string, ProjectFolder>();
  let used = sizeOf([...facts.files.values()]);
  for (const source of sources) {
    const folder = await pack(context, facts, source);
    const bytes = used + ("data" in folder ? sizeOf([folder, ...(folder.secrets ?? [])]) : 0);
    if (bytes <= MAX_TRAVELLING_BYTES) used = bytes;
    const why = `the stack's files would have ${megabytes(bytes)} when compressed, and the limit is ${megabytes(MAX_TRAVELLING_BYTES)}`;
    folders.set(source, bytes === used ? folder : { why });
  }
  return folders;
}

function sizeOf(files: readonly Pick<FolderSecret, "data">[]): number {
  return files.reduce((sum, { data }) => sum + (data?.length ?? 0), 0);
}

function megabytes(bytes: number): string {
  return `${Math.ceil(bytes / 100_000) / 10} MB`;
}

async function pack(context: CliContext, facts: Facts, source: string): Promise<ProjectFolder> {
  const stored = await readStored(context, facts, source);
  // A second checkout may lack what a build has made in the first.
  if (isUnused(facts, { source }) && stored !== undefined) {
    return { ...stored, secrets: storedSecretsIn(facts, source) };
  }
  const volumes = knownPaths(facts).map((path) => join(facts.folder, path));
  const written = [...writtenPaths(facts, bindsOf(facts)), ...volumes].filter((path) =>
    isInFolder(path, source),
  );
  try {
    return await archiveOf(facts, source, await contentsOf(facts, source, written), stored);
  } catch (error) {
    if (error instanceof Obstacle) return { why: error.message };
    const { syscall, path } = error as NodeJS.ErrnoException;
    if (syscall === undefined) throw error;
    return { why: `${path}: ${reasonOf(error as NodeJS.ErrnoException)}` };
  }
}

async function archiveOf(
  facts: Facts,
  source: string,
  { entries, secrets, ...owner }: Contents,
  stored: PackedFolder | undefined,
): Promise<ProjectFolder> {
  const storedTar = stored && gunzipSync(stored.data);
  // Versions of Node.js compress differently, and other bytes would replace the tasks.
  const compressed = (tar: Uint8Array): Uint8Array =>
    stored !== undefined && storedTar?.equals(tar) ? stored.data : gzipSync(tar);
  const whole = await packTar([...entries]);
  const fits = secrets.length <= MAX_SECRETS && sizeOf(secrets) < MAX_FILE_BYTES.secret;
  // Private files that run in configs stay there until the folder changes, as a single file does.
  const needsNoSecrets = secrets.length === 0 || storedTar?.equals(whole);
  if (needsNoSecrets || (!fits && (await isPrivateByUmask(facts, source)))) {
    return { ...owner, data: compressed(whole) };
  }
  if (!fits) {
    const most = `${MAX_SECRETS} files or ${MAX_FILE_BYTES.secret} bytes`;
    const why = `its private files, such as ${secrets[0]?.path}, become secrets, and those may not pass ${most}`;
    return { why, isPrivate: true };
  }
  const paths = new Set(secrets.map(({ path }) => path));
  const open = entries.map((entry) =>
    paths.has(entry.header.name) ? { header: { ...entry.header, size: 0 } } : entry,
  );
  return { ...owner, data: compressed(await packTar(open)), secrets };
}

async function readStored(
  { api, signal }: CliContext,
  facts: Facts,
  source: string,
): Promise<PackedFolder | undefined> {
  const parts = storedParts(facts, source);
  const File = parts[0]?.File;
  if (File === undefined) return undefined;
  const configs = await Promise.all(
    parts.map(({ ConfigID }) => api().call(`/configs/${ConfigID}`, { signal })),
  );
  const data = Buffer.concat(configs.map(({ Spec }) => Buffer.from(Spec.Data ?? "", "base64")));
  return { data, uid: Number(File.UID), gid: Number(File.GID) };
}

/**
 * The archive is the same in every checkout: it has no times, and what everybody may read has the
 * usual mode, whatever the umask. Other entries keep their mode, and give the folder their owner.
 *
 * @param written folders inside that are mounted over it, so that they stay empty
 */
async function contentsOf(
  facts: Facts,
  source: string,
  written: readonly string[],
): Promise<Contents> {
  const entries: TarEntry[] = [];
  const secrets: Required<FolderSecret>[] = [];
  let owner: Stats | undefined;
  let bytes = 0;
  const add = async (path: string): Promise<void> => {
    const stats = written.includes(path) ? undefined : await lstatIfThere(path);
    const header = { name: relative(source, path), size: 0, mtime: new Date(0) };
    bytes += stats?.isFile() ? stats.size : 0;
    if (bytes > MAX_FOLDER_BYTES || entries.length === MAX_FOLDER_ENTRIES) {
      const most = `${megabytes(MAX_FOLDER_BYTES)} or ${MAX_FOLDER_ENTRIES} files`;
      throw new Obstacle(`it has more than ${most}`);
    }
    if (stats?.isSymbolicLink()) {
      entries.push({ header: { ...header, type: "symlink", linkname: await readlink(path) } });
      return;
    }
    const given = (stats?.mode ?? 0o755) & 0o777;
    const isPublic = (given & 0o004) !== 0;
    const mode = !isPublic ? given : given & 0o100 ? 0o755 : 0o644;
    if (!isPublic) owner ??= stats;
    if (stats === undefined || stats.isDirectory()) {
      entries.push({ header: { ...header, type: "directory", mode } });
      if (!written.includes(path)) await addAll(path);
    } else if (stats.isFile()) {
      const body = await readFile(path);
      const isSecret = wasSecret(facts, path) || (await isPrivatePath(path, facts.folder));
      if (isSecret && body.length > 0) secrets.push({ path: header.name, mode, data: body });
      entries.push({ header: { ...header, type: "file", mode, size: body.length }, body });
    } else throw new Obstacle(`${path} is a socket or a device`);
  };
  const addAll = async (folder: string): Promise<void> => {
    const found = (await readdir(folder).catch(unlessMissing)) ?? [];
    const towardsWritten = written
      .filter((path) => isInFolder(path, folder))
      .map((path) => relative(folder, path).split("/")[0] ?? "");
    for (const name of [...new Set([...found, ...towardsWritten])].sort()) {
      if (name !== LEFT_OUT) await add(join(folder, name));
    }
  };
  await addAll(source);
  return { entries, secrets, uid: owner?.uid ?? 0, gid: owner?.gid ?? 0 };

  /** Only a folder on the way to a written one may be missing. */
  function lstatIfThere(path: string): Promise<Stats | undefined> {
    const isOnTheWay = written.some((one) => isInFolder(one, path));
    return isOnTheWay ? lstat(path).catch(unlessMissing) : lstat(path);
  }
}

/** Writes and reads the two formats that packages are made of, tar and ar, in memory. */
import { posix } from "node:path";
import { promisify } from "node:util";
import { gzip } from "node:zlib";
import { packTar, type TarEntry, unpackTar } from "modern-tar";

export type Entry =
  { readonly data: Buffer; readonly isProgram?: boolean } | { readonly linkTo: string };

/** By path, without a leading slash. The folders follow from the paths. */
export type Tree = ReadonlyMap<string, Entry>;

export function below(folder: string, tree: Tree): Tree {
  return new Map([...tree].map(([path, entry]) => [`${folder}/${path}`, entry]));
}

export function textOf(tree: Tree, path: string): string {
  const entry = tree.get(path);
  if (entry === undefined || !("data" in entry)) throw new Error(`the package lacks ${path}`);
  return entry.data.toString();
}

/**
 * Equal trees give equal bytes. All files belong to root.
 * @param top comes before every path, and is itself the first entry
 */
export async function encodeTarGz(tree: Tree, top: string, mtime: Date): Promise<Buffer> {
  const folders = new Set([""]);
  for (const path of tree.keys()) {
    for (let folder = posix.dirname(path); folder !== "."; folder = posix.dirname(folder)) {
      folders.add(`${folder}/`);
    }
  }
  const common = { mtime, uid: 0, gid: 0, uname: "root", gname: "root", size: 0, mode: 0o755 };
  const entries = [...folders, ...tree.keys()].sort().map((path): TarEntry => {
    const name = `${top}/${path}`;
    const entry = tree.get(path);
    if (entry === undefined) return { header: { ...common, name, type: "directory" } };
    if ("linkTo" in entry) {
      return { header: { ...common, name, type: "symlink", linkname: entry.linkTo, mode: 0o777 } };
    }
    const mode = entry.isProgram ? 0o755 : 0o644;
    return { header: { ...common, name, size: entry.data.length, mode }, body: entry.data };
  });
  return promisify(gzip)(await packTar(entries));
}

/** Returns the regular files that are wanted. Throws if the archive is damaged. */
export async function decodeTar(tar: Buffer, isWanted: (path: string) => boolean): Promise<Tree> {
  const entries = await unpackTar(tar, {
    strict: true,
    filter: ({ name, type }) => type === "file" && isWanted(posix.normalize(name)),
  });
  return new Map(
    entries.map(({ header, data = new Uint8Array() }) => [
      posix.normalize(header.name),
      { data: Buffer.from(data.buffer, data.byteOffset, data.length) },
    ]),
  );
}

const AR_MAGIC = "!<arch>\n";
const AR_HEADER_BYTES = 60;

/** The format is in deb(5) and ar(5). */
export function encodeAr(members: ReadonlyMap<string, Buffer>, mtime: Date): Buffer {
  const seconds = String(Math.floor(mtime.getTime() / 1000));
  const parts = [...members].flatMap(([name, data]) => {
    const owner = `${"0".padEnd(6)}${"0".padEnd(6)}${"100644".padEnd(8)}`;
    const size = String(data.length).padEnd(10);
    const header = `${name.padEnd(16)}${seconds.padEnd(12)}${owner}${size}\`\n`;
    return [Buffer.from(header), data, Buffer.from(data.length % 2 === 1 ? "\n" : "")];
  });
  return Buffer.concat([Buffer.from(AR_MAGIC), ...parts]);
}

/** Returns undefined for a file of another kind. Throws if the archive is damaged. */
export function decodeAr(file: Buffer): ReadonlyMap<string, Buffer> | undefined {
  if (file.toString("latin1", 0, AR_MAGIC.length) !== AR_MAGIC) return undefined;
  const members = new Map<string, Buffer>();
  for (let at = AR_MAGIC.length; at < file.length;) {
    const start = at + AR_HEADER_BYTES;
    const header = /^(.{16}).{32}(\d+) *`\n$/.exec(file.toString("latin1", at, start));
    const size = Number(header?.[2]);
    if (header === null || start + size > file.length) throw new Error("it ends too early");
    members.set((header[1] ?? "").replace(/\/? *$/, ""), file.subarray(start, start + size));
    at = start + size + (size % 2);
  }
  return members;
}

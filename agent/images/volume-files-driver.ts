/** Reads which files an image would put into a volume, to compare them with another image's or the volume's. */
import { createHash, type Hash } from "node:crypto";
import { createReadStream } from "node:fs";
import { opendir, readlink } from "node:fs/promises";
import { basename, join, relative } from "node:path";
import { PLACEHOLDERS } from "../../shared/domain/volumes/folders.ts";
import { type EngineClient, EngineError } from "../engine/client-driver.ts";

/** Has a digest of each file and the target of each link, by relative path. Times and owners don't count. */
export type Files = ReadonlyMap<string, string>;

type Archive = AsyncIterable<Buffer> | Iterable<Buffer>;

const BLOCK = 512;
const TYPES = { hardLink: "1", link: "2", folder: "5", pax: "x", longName: "L", longLink: "K" };
/** Of the headers that give the next entry its long name. */
const MAX_EXTENSION_LENGTH = 1 << 20;
const REMOVAL_TIMEOUT_MS = 60_000;

/** The container that this takes is never started. */
export async function readFilesAt(
  client: EngineClient,
  Image: string,
  path: string,
  signal: AbortSignal,
  isWanted?: (size: number) => boolean,
): Promise<Files> {
  const body = { Image, Entrypoint: ["/none"], HostConfig: { NetworkMode: "none" } };
  const { Id } = await client.call<{ Id: string }>("POST", "/containers/create", { body }, signal);
  try {
    const request = { query: { path: `${path}/.` } };
    const archive = await client.stream("GET", `/containers/${Id}/archive`, request, signal);
    return await filesIn(archive, isWanted);
  } catch (error) {
    if (error instanceof EngineError && error.status === 404) return new Map();
    throw error;
  } finally {
    const request = { query: { v: true, force: true }, expected: [404] };
    const inTime = AbortSignal.timeout(REMOVAL_TIMEOUT_MS);
    await client.call("DELETE", `/containers/${Id}`, request, inTime);
  }
}

/** Returns an empty digest for no files. */
export function digestOf(files: Files): string {
  if (files.size === 0) return "";
  const lines = [...files].map((file) => JSON.stringify(file));
  return createHash("sha256").update(lines.sort().join()).digest("hex");
}

/** True if each file in the folder is one of these. It reads no file that has another name. */
export async function hasOnly(folder: string, files: Files, signal: AbortSignal): Promise<boolean> {
  for await (const entry of await opendir(folder, { recursive: true })) {
    if (entry.isDirectory() || PLACEHOLDERS.includes(entry.name)) continue;
    const path = join(entry.parentPath, entry.name);
    const expected = files.get(relative(folder, path));
    if (expected === undefined) return false;
    if (entry.isSymbolicLink() && expected === linkTo(await readlink(path))) continue;
    if (!entry.isFile() || (await digestOfFile(path, signal)) !== expected) return false;
  }
  return true;
}

export async function digestOfFile(path: string, signal: AbortSignal): Promise<string> {
  const hash = createHash("sha256");
  for await (const chunk of createReadStream(path, { signal })) hash.update(chunk);
  return hash.digest("hex");
}

function linkTo(target: string): string {
  return `-> ${target}`;
}

export async function filesIn(
  archive: Archive,
  isWanted: (size: number) => boolean = () => true,
): Promise<Files> {
  const files = new Map<string, string>();
  const plain = (name: string): string => relative("/", join("/", name));
  let long: Partial<Header> = {};
  for await (const entry of entriesOf(archive, isWanted)) {
    if (isExtension(entry)) {
      long = { ...long, ...longNamesIn(entry) };
      continue;
    }
    const { type, name, link, content } = { ...entry, ...long };
    long = {};
    if (content === "" || type === TYPES.folder || PLACEHOLDERS.includes(basename(name))) continue;
    const linked = type === TYPES.hardLink ? files.get(plain(link)) : undefined;
    files.set(plain(name), type === TYPES.link ? linkTo(link) : (linked ?? content));
  }
  return files;
}

interface Header {
  readonly type: string;
  readonly name: string;
  readonly link: string;
}

interface Entry extends Header {
  /** The text of an extension, and the digest of anything else that is wanted. */
  readonly content: string;
}

function isExtension({ type }: Header): boolean {
  return type === TYPES.pax || type === TYPES.longName || type === TYPES.longLink;
}

function longNamesIn({ type, content }: Entry): Partial<Header> {
  const [text = ""] = content.split("\0");
  if (type !== TYPES.pax) return type === TYPES.longName ? { name: text } : { link: text };
  const [name, link] = [/^\d+ path=(.*)$/m, /^\d+ linkpath=(.*)$/m].map(
    (one) => one.exec(text)?.[1],
  );
  return { ...(name && { name }), ...(link && { link }) };
}

async function* entriesOf(
  archive: Archive,
  isWanted: (size: number) => boolean,
): AsyncGenerator<Entry> {
  let rest: Buffer = Buffer.alloc(0);
  let open: (Header & { left: number; text: string; hash: Hash | undefined }) | undefined;
  for await (const chunk of archive) {
    for (rest = Buffer.concat([rest, chunk]); rest.length >= BLOCK; rest = rest.subarray(BLOCK)) {
      if (open === undefined) {
        if (rest[0] === 0) continue;
        const header = parseHeader(rest);
        const isHashed = !isExtension(header) && isWanted(header.left);
        open = { ...header, text: "", hash: isHashed ? createHash("sha256") : undefined };
      } else {
        const part = rest.subarray(0, Math.min(BLOCK, open.left));
        open.left -= part.length;
        open.hash?.update(part);
        if (isExtension(open) && open.text.length < MAX_EXTENSION_LENGTH) open.text += part;
      }
      if (open.left > 0) continue;
      yield { ...open, content: open.hash?.digest("hex") ?? open.text };
      open = undefined;
    }
  }
  if (open !== undefined) throw new Error(`the archive ends inside ${open.name}`);
}

/** The fields are those of POSIX's ustar. */
function parseHeader(block: Buffer): Header & { readonly left: number } {
  const field = (from: number, length: number): string =>
    block.toString("utf8", from, from + length).split("\0")[0] ?? "";
  const name = `${field(345, 155)}/${field(0, 100)}`;
  const left = Number.parseInt(field(124, 12), 8);
  if (Number.isNaN(left)) throw new Error(`the archive gives no size for ${name}`);
  return { type: field(156, 1), name, link: field(157, 100), left };
}

/** Reads which files an image would put into a volume, to tell two images apart. */
import { createHash, type Hash } from "node:crypto";
import { basename } from "node:path";
import { PLACEHOLDERS } from "../../shared/domain/volumes/folders.ts";
import { type EngineClient, EngineError } from "../engine/client-driver.ts";

const BLOCK = 512;
/** Of the headers that give the next entry its long name. */
const MAX_EXTENSION_BYTES = 1 << 20;
const REMOVAL_TIMEOUT_MS = 60_000;

/** Returns an empty digest if the image has no files there. The container that this takes is never started. */
export async function digestFilesAt(
  client: EngineClient,
  Image: string,
  path: string,
  signal: AbortSignal,
): Promise<string> {
  const body = { Image, Entrypoint: ["/none"], HostConfig: { NetworkMode: "none" } };
  const { Id } = await client.call<{ Id: string }>("POST", "/containers/create", { body }, signal);
  try {
    const request = { query: { path: `${path}/.` } };
    return await digestOfArchive(
      await client.stream("GET", `/containers/${Id}/archive`, request, signal),
    );
  } catch (error) {
    if (error instanceof EngineError && error.status === 404) return "";
    throw error;
  } finally {
    const request = { query: { v: true, force: true }, expected: [404] };
    const inTime = AbortSignal.timeout(REMOVAL_TIMEOUT_MS);
    await client.call("DELETE", `/containers/${Id}`, request, inTime);
  }
}

/**
 * Covers the names and contents of a tar archive's files and links, but no times, owners or folders.
 * @returns empty for an archive without files
 */
export async function digestOfArchive(
  archive: AsyncIterable<Buffer> | Iterable<Buffer>,
): Promise<string> {
  const files: string[] = [];
  let longNames = "";
  for await (const { type, name, link, content } of entriesOf(archive)) {
    if (isExtension(type)) {
      longNames += type === "x" ? (content.match(/ (?:link)?path=.*/g) ?? []).join() : content;
      continue;
    }
    if (type !== "5" && !PLACEHOLDERS.includes(basename(name)))
      files.push(JSON.stringify([longNames, name, link, content]));
    longNames = "";
  }
  if (files.length === 0) return "";
  return createHash("sha256").update(files.sort().join()).digest("hex");
}

interface Entry {
  readonly type: string;
  readonly name: string;
  readonly link: string;
  /** The text of an extension, and the digest of anything else. */
  readonly content: string;
}

function isExtension(type: string): boolean {
  return ["x", "L", "K"].includes(type);
}

async function* entriesOf(
  archive: AsyncIterable<Buffer> | Iterable<Buffer>,
): AsyncGenerator<Entry> {
  let rest: Buffer = Buffer.alloc(0);
  let open: (Omit<Entry, "content"> & { left: number; text: string; hash: Hash }) | undefined;
  for await (const chunk of archive) {
    for (rest = Buffer.concat([rest, chunk]); rest.length >= BLOCK; rest = rest.subarray(BLOCK)) {
      if (open === undefined) {
        if (rest[0] === 0) continue;
        open = { ...parseHeader(rest), text: "", hash: createHash("sha256") };
      } else {
        const part = rest.subarray(0, Math.min(BLOCK, open.left));
        open.left -= part.length;
        if (!isExtension(open.type)) open.hash.update(part);
        else if (open.text.length < MAX_EXTENSION_BYTES) open.text += part.toString("latin1");
      }
      if (open.left > 0) continue;
      yield { ...open, content: isExtension(open.type) ? open.text : open.hash.digest("hex") };
      open = undefined;
    }
  }
  if (open !== undefined) throw new Error(`the archive ends inside ${open.name}`);
}

/** The fields are those of POSIX's ustar. */
function parseHeader(block: Buffer): Omit<Entry, "content"> & { readonly left: number } {
  const field = (from: number, length: number): string =>
    block.toString("latin1", from, from + length).split("\0")[0] ?? "";
  const name = `${field(345, 155)}/${field(0, 100)}`;
  const left = Number.parseInt(field(124, 12), 8);
  if (Number.isNaN(left)) throw new Error(`the archive gives no size for ${name}`);
  return { type: field(156, 1), name, link: field(157, 100), left };
}

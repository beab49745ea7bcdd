/**
 * Writes a file or a folder that a node sends out of a snapshot.
 *
 * INVARIANT: whatever the node sends, each write makes a new name in a folder that this file has
 * made. So no write follows a link, and none replaces a file.
 */

import { createWriteStream } from "node:fs";
import {
  lstat,
  mkdir,
  mkdtemp,
  rename,
  rm,
  stat,
  symlink,
  utimes,
  writeFile,
} from "node:fs/promises";
import { dirname, join } from "node:path";
import type { Readable } from "node:stream";
import { pipeline } from "node:stream/promises";
import { createTarDecoder } from "modern-tar";
import type { ExtractHead } from "../../../shared/features/volume-backups/extract.ts";
import { syncDirectory } from "../../../shared/node/atomic-file.ts";
import { show } from "../../../shared/util/document.ts";
import { messageOf } from "../../../shared/util/errors.ts";
import { escapedLine } from "../../../shared/util/plain-text.ts";
import { CliError, EXIT } from "../../base/exit.ts";

const MAX_HEAD_BYTES = 64 << 10;

/** Like `cp`, it puts `name` into a destination that is a folder. */
export async function freeTarget(destination: string, name: string): Promise<string> {
  // The write reports any other trouble with these paths.
  const found = await stat(destination).catch(() => undefined);
  const isFolder = found?.isDirectory() || destination.endsWith("/");
  const target = isFolder ? join(destination, name) : destination;
  if ((await lstat(target).catch(() => undefined)) === undefined) return target;
  throw new CliError(
    EXIT.failed,
    escapedLine(`${target} exists already. Name another destination`),
  );
}

/** The target appears whole and on the disk, or not at all. Resolves with the size of its files. */
export async function saveExtraction(
  answer: Readable,
  target: string,
  signal: AbortSignal,
): Promise<number> {
  let work: string | undefined;
  // The answer may break off before it is read. Its reader then gets the error.
  answer.on("error", () => {});
  try {
    work = await mkdtemp(join(dirname(target), ".skep-extract-"));
    const part = join(work, "part");
    const { head, body } = await splitHead(answer);
    const isFile = head.type === "file";
    const bytes = await (isFile ? saveFile(body, part, head) : saveFolder(body, part, head));
    // A rename alone would replace what has got the name meanwhile.
    await (isFile ? writeFile(target, "", { flag: "wx" }) : mkdir(target));
    await rename(part, target);
    await syncDirectory(dirname(target));
    return bytes;
  } catch (error) {
    if (signal.aborted) throw new CliError(EXIT.interrupted, "interrupted; nothing was written");
    const isCut = (error as NodeJS.ErrnoException).code === "ECONNRESET";
    const why = isCut ? "the answer broke off; the node's log may say why" : messageOf(error);
    throw new CliError(EXIT.failed, escapedLine(`${target} was not written: ${why}`));
  } finally {
    answer.destroy();
    if (work !== undefined) await rm(work, { recursive: true, force: true });
  }
}

async function splitHead(
  answer: Readable,
): Promise<{ readonly head: ExtractHead; readonly body: AsyncIterable<Uint8Array> }> {
  const chunks = answer[Symbol.asyncIterator]();
  let start = Buffer.alloc(0);
  while (!start.includes("\n")) {
    const { done, value } = await chunks.next();
    if (done || start.length > MAX_HEAD_BYTES) throw new Error("the node named no file");
    start = Buffer.concat([start, value]);
  }
  const end = start.indexOf("\n");
  const { type, path, size, mode, changedMs } = JSON.parse(start.toString("utf8", 0, end)) ?? {};
  if (type !== "file" && type !== "dir") throw new Error("the node named no file");
  async function* body(): AsyncIterable<Uint8Array> {
    yield start.subarray(end + 1);
    yield* chunks;
  }
  const head = { type, path: `${path}`, size: +size, mode: +mode, changedMs: +changedMs };
  return { head, body: body() };
}

async function saveFile(
  body: AsyncIterable<Uint8Array>,
  path: string,
  { size, mode, changedMs }: Pick<ExtractHead, "size" | "mode" | "changedMs">,
): Promise<number> {
  const file = createWriteStream(path, { flags: "wx", mode: (mode & 0o777) | 0o400, flush: true });
  await pipeline(body, file);
  if (file.bytesWritten !== size)
    throw new Error(`the node sent ${file.bytesWritten} bytes for a file of ${size}`);
  if (changedMs > 0) await utimes(path, new Date(), new Date(changedMs));
  return size;
}

async function saveFolder(
  archive: AsyncIterable<Uint8Array>,
  top: string,
  head: ExtractHead,
): Promise<number> {
  /** From the names in the archive to the local paths. */
  const folders = new Map<string, string>();
  const makeFolder = async (name: string, path: string, mode: number): Promise<void> => {
    await mkdir(path, (mode & 0o777) | 0o700);
    folders.set(name, path);
  };
  await makeFolder(head.path, top, head.mode);
  let bytes = 0;
  const entries = ReadableStream.from(archive).pipeThrough(createTarDecoder({ strict: true }));
  for await (const { header, body } of entries) {
    const { type = "file", name, size, mode = 0o600, mtime, linkname = "" } = header;
    const [, parent = "", last = ""] = /^(.*)\/([^/]+)\/?$/s.exec(name) ?? [];
    const folder = folders.get(parent);
    if (folder === undefined || last === "." || last === "..")
      throw new Error(`the node sent ${show(name)}, which is outside the folder`);
    const path = join(folder, last);
    if (type === "file") {
      bytes += await saveFile(body, path, { size, mode, changedMs: mtime?.getTime() ?? 0 });
      continue;
    }
    await body.cancel();
    if (type === "directory") await makeFolder(`${parent}/${last}`, path, mode);
    else if (type === "symlink") await symlink(linkname, path);
    else throw new Error(`the node sent ${show(name)}, which is no file, folder or link`);
  }
  for (const folder of folders.values()) await syncDirectory(folder);
  return bytes;
}

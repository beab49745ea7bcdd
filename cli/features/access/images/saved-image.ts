/**
 * Reads the output of `docker save`. Docker's older layout, its OCI layout and Podman's all have a
 * manifest.json that names the configuration and the layers.
 */
import { createReadStream, createWriteStream } from "node:fs";
import { open, readFile } from "node:fs/promises";
import { join, posix } from "node:path";
import { Readable } from "node:stream";
import { pipeline } from "node:stream/promises";
import zlib from "node:zlib";
import { createTarDecoder } from "modern-tar";
import { CliError, EXIT } from "../../../base/exit.ts";

export interface SavedFile {
  readonly path: string;
  readonly size: number;
}

export interface SavedImage {
  readonly config: Buffer;
  /** Such as `linux/amd64`. */
  readonly platform: string;
  /** By the digest of the unpacked layer. */
  readonly layers: ReadonlyMap<string, SavedFile>;
}

const GZIP = Buffer.from([0x1f, 0x8b]);
const ZSTD = Buffer.from([0x28, 0xb5, 0x2f, 0xfd]);
const CHUNK_BYTES = 256 << 10;

/** manifest.json comes after the layers, so the archive's files go into the folder first. */
export async function readSavedImage(archive: Readable, folder: string): Promise<SavedImage> {
  const files = new Map<string, SavedFile>();
  const links = new Map<string, string>();
  const entries = ReadableStream.from(archive).pipeThrough(createTarDecoder({ strict: true }));
  for await (const { header, body } of entries) {
    const { type = "file", linkname = "", size } = header;
    const name = posix.normalize(header.name);
    if (type === "file") {
      const path = join(folder, String(files.size));
      await pipeline(body, createWriteStream(path, { flags: "wx", mode: 0o600 }));
      files.set(name, { path, size });
      continue;
    }
    await body.cancel();
    // The older layout has a link for a layer that occurs twice.
    if (type === "symlink") links.set(name, posix.join(posix.dirname(name), linkname));
    if (type === "link") links.set(name, posix.normalize(linkname));
  }
  const fileAt = (given: unknown): SavedFile => {
    const name = posix.normalize(String(given));
    return files.get(links.get(name) ?? name) ?? unreadable(`it lacks the file ${name}`);
  };
  const [{ Config, Layers } = {}] =
    JSON.parse(await readFile(fileAt("manifest.json").path, "utf8")) ?? [];
  const config = await readFile(fileAt(Config).path);
  const { os, architecture, rootfs } = JSON.parse(config.toString());
  const digests: readonly string[] = rootfs?.diff_ids ?? [];
  const layers = new Map(digests.map((digest, at) => [digest, fileAt(Layers?.[at])]));
  return { config, platform: `${os}/${architecture}`, layers };
}

function unreadable(why: string): never {
  throw new CliError(EXIT.failed, `cannot read the output of docker save: ${why}`);
}

/**
 * Returns the layer as gzip. The containerd store saves layers compressed, and the others do not.
 * @param onBytes gets the sizes of the file's parts as they are read
 */
export async function gzipOf(
  { path }: SavedFile,
  onBytes: (count: number) => void,
): Promise<Readable> {
  const file = await open(path);
  const { buffer: head } = await file.read(Buffer.alloc(4), 0, 4, 0).finally(() => file.close());
  const parts = async function* (): AsyncIterable<Buffer> {
    for await (const part of createReadStream(path, { highWaterMark: CHUNK_BYTES })) {
      onBytes(part.length);
      yield part;
    }
  };
  if (head.subarray(0, GZIP.length).equals(GZIP))
    return Readable.from(parts(), { objectMode: false });
  const steps = head.equals(ZSTD) ? [zlib.createZstdDecompress()] : [];
  const gzip = zlib.createGzip({ level: 3, chunkSize: CHUNK_BYTES });
  pipeline([Readable.from(parts(), { objectMode: false }), ...steps, gzip]).catch(() => {
    // The reader of `gzip` gets the error.
  });
  return gzip;
}

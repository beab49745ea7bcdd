/**
 * Rewrites another node's `docker save` for this node's engine. The sender's file names, links and
 * tags never reach the engine, so a sender can't replace any image here. Every engine loads the
 * resulting layout, and checks its layers against the configuration.
 */
import { createHash } from "node:crypto";
import { posix } from "node:path";
import { Readable } from "node:stream";
import { buffer } from "node:stream/consumers";
import { createTarDecoder, createTarPacker, type TarPackController } from "modern-tar";
import { MAX_MANIFEST_BYTES, parseManifest } from "../../../shared/domain/images/image-manifest.ts";
import {
  conform,
  list,
  object,
  parseJson,
  refuse,
  show,
  string,
} from "../../../shared/util/document.ts";

export interface ExpectedImage {
  /** The digest of the configuration, or with the containerd store that of a manifest or an index. */
  readonly id: string;
  /** The only name that the image gets. */
  readonly tag: string;
  readonly maxBytes: number;
}

const MANIFEST = list(object({ Config: string, Layers: list(string) }));
const MAX_ENTRIES = 2_000;
const MAX_DOCUMENT_BYTES = 32 << 20;

/** The result fails before its manifest unless the archive has the expected image. */
export function checkedArchive(
  saved: AsyncIterable<Uint8Array>,
  expected: ExpectedImage,
): Readable {
  const { readable, controller } = createTarPacker();
  const archive = Readable.from(readable, { objectMode: false });
  rewrite(saved, controller, expected).catch((error: unknown) => controller.error(error));
  return archive;
}

async function rewrite(
  saved: AsyncIterable<Uint8Array>,
  packer: TarPackController,
  { id, tag, maxBytes }: ExpectedImage,
): Promise<void> {
  const { names, links, documents } = await copyFiles(saved, packer, maxBytes);
  const nameOf = (given = ""): string => {
    const path = posix.normalize(given);
    return names.get(links.get(path) ?? path) ?? refuse("archive", `lacks the file ${show(path)}`);
  };
  const listed = documents.get(nameOf("manifest.json")) ?? Buffer.from("[]");
  const [{ Config, Layers = [] } = {}] = conform(parseJson(listed), MANIFEST, "manifest.json");
  const config = documents.get(nameOf(Config));
  if (config === undefined || !leadsTo(id, digestOf(config), [...documents.values()]))
    refuse("archive", `has another image: expected ${id}`);
  const image = { Config: nameOf(Config), Layers: Layers.map(nameOf), RepoTags: [tag] };
  await addFile(packer, "manifest.json", Buffer.from(JSON.stringify([image])));
  packer.finalize();
}

interface Files {
  /** The files' new names, by the sender's paths. */
  readonly names: Map<string, string>;
  /** The older layout has a link for a layer that occurs twice. */
  readonly links: Map<string, string>;
  /** The files that look like JSON, by their new names. */
  readonly documents: Map<string, Buffer>;
}

async function copyFiles(
  saved: AsyncIterable<Uint8Array>,
  packer: TarPackController,
  maxBytes: number,
): Promise<Files> {
  const files: Files = { names: new Map(), links: new Map(), documents: new Map() };
  const seen = { entries: 0, bytes: 0, documentBytes: 0 };
  const entries = ReadableStream.from(saved).pipeThrough(createTarDecoder({ strict: true }));
  for await (const { header, body } of entries) {
    const { type = "file", linkname = "", size } = header;
    const [path, name] = [posix.normalize(header.name), `part-${++seen.entries}`];
    seen.bytes += size;
    if (
      seen.entries > MAX_ENTRIES ||
      seen.bytes > maxBytes ||
      seen.documentBytes > MAX_DOCUMENT_BYTES
    )
      refuse("archive", "is larger than its image can be");
    if (type === "symlink") files.links.set(path, posix.join(posix.dirname(path), linkname));
    if (type !== "file") {
      await body.cancel();
      continue;
    }
    files.names.set(path, name);
    if (size > MAX_MANIFEST_BYTES) {
      await body.pipeTo(packer.add({ name, size }));
      continue;
    }
    const bytes = await buffer(body);
    await addFile(packer, name, bytes);
    if (!/^\s*[[{]/.test(bytes.toString("latin1", 0, 16))) continue;
    files.documents.set(name, bytes);
    seen.documentBytes += size;
  }
  return files;
}

function addFile(packer: TarPackController, name: string, bytes: Buffer): Promise<void> {
  return ReadableStream.from([bytes]).pipeTo(packer.add({ name, size: bytes.length }));
}

function digestOf(bytes: Buffer): string {
  return `sha256:${createHash("sha256").update(bytes).digest("hex")}`;
}

/** Follows the manifests from the id to the configuration. */
function leadsTo(id: string, config: string, documents: readonly Buffer[]): boolean {
  if (id === config) return true;
  const byDigest = new Map(documents.map((bytes) => [digestOf(bytes), bytes]));
  const reached = new Set([id]);
  for (const digest of reached) {
    const bytes = byDigest.get(digest);
    const manifest = bytes && parseManifest(bytes);
    if (manifest?.config === config) return true;
    for (const child of manifest?.manifests ?? []) reached.add(child.digest);
  }
  return false;
}

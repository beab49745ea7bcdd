/**
 * The reading part of the registry protocol: `GET /v2/NAME/blobs/DIGEST` and `manifests/DIGEST`.
 * Knowing a digest grants access to its content, because a digest cannot be guessed.
 */
import type { IncomingMessage, RequestListener, ServerResponse } from "node:http";
import { Readable } from "node:stream";
import { pipeline } from "node:stream/promises";
import {
  MAX_MANIFEST_BYTES,
  parseDigest,
  parseManifest,
} from "../../domain/images/image-manifest.ts";
import type { Clock } from "../../util/clock.ts";
import { ClusterError, messageOf } from "../../util/errors.ts";
import type { Digest } from "../../util/ids.ts";
import { untilClosed } from "../abort-with.ts";
import { systemClock } from "../clock.ts";
import { LeasedSlots } from "../leased-slots.ts";
import { readBytes } from "../read-bytes.ts";
import { Slots } from "../slots.ts";
import type { Content, ContentStore } from "./content-store.ts";

export interface ContentPath {
  readonly kind: "blobs" | "manifests";
  readonly digest: Digest;
}

/** The others wait, so that a manager keeps time for its other work. */
const TRANSFERS_AT_ONCE = 4;
/** Then a transfer counts as slow, and another one may begin. */
const LEASE_MS = 60_000;
const WITH_SLOW_ONES = 16;
/** Longest silence of a reader. */
const STALL_MS = 30_000;

export function contentPathOf(url: string): ContentPath | undefined {
  const [, kind, text = ""] = /^\/v2\/.+\/(blobs|manifests)\/([^/?]+)$/.exec(url) ?? [];
  // `decodeURIComponent` throws for the malformed paths of a hostile node.
  const digest = parseDigest(text.replace(/%3a/i, ":"));
  return digest && { kind: kind as ContentPath["kind"], digest };
}

/** One of each at a time. A short answer does not wait for the node's own transfer. */
interface Turns {
  readonly transfer: Slots;
  readonly short: Slots;
}

/** Serves other nodes, each at most one transfer at a time, so that none keeps the others out. */
export function serveContent(
  store: ContentStore,
  clock: Clock = systemClock,
): (nodeId: string) => RequestListener {
  const all = new Slots(WITH_SLOW_ONES);
  const transfers = new LeasedSlots(clock, TRANSFERS_AT_ONCE, LEASE_MS);
  const ofNode = new Map<string, Turns>();
  return (nodeId) => (request, response) => {
    const own = ofNode.getOrInsertComputed(nodeId, () => ({
      transfer: new Slots(1),
      short: new Slots(1),
    }));
    const signal = untilClosed(response, "the node");
    const path = contentPathOf(request.url ?? "");
    const answer = async (): Promise<void> => {
      if (path === undefined) return sendError(response, 404, "page not found");
      const found = await store.open(path.digest, startOf(request));
      if (found === undefined) sendError(response, 404, `${path.digest} is not here`);
      else await sendContent(request, response, path, found);
    };
    const isShort = request.method === "HEAD" || path?.kind !== "blobs";
    const done = isShort
      ? own.short.run(signal, answer)
      : own.transfer.run(signal, () => all.run(signal, () => transfers.run(answer, signal)));
    done.catch((error: unknown) => {
      if (!response.headersSent) sendError(response, 500, messageOf(error));
      else response.destroy();
    });
  };
}

export async function sendContent(
  request: IncomingMessage,
  response: ServerResponse,
  { kind, digest }: ContentPath,
  content: Content,
): Promise<void> {
  const from = startOf(request);
  const manifest = kind === "manifests" ? await readAll(content) : undefined;
  const mediaType = manifest ? parseManifest(manifest).mediaType : "application/octet-stream";
  response.writeHead(from > 0 ? 206 : 200, {
    "Content-Type": mediaType,
    "Content-Length": content.size - from,
    "Docker-Content-Digest": digest,
    ...(from > 0 && { "Content-Range": `bytes ${from}-${content.size - 1}/${content.size}` }),
  });
  if (request.method === "HEAD") {
    content.stream.destroy();
    response.end();
    return;
  }
  const stalled = setTimeout(() => response.destroy(), STALL_MS);
  const watched = async function* (parts: AsyncIterable<Uint8Array>): AsyncIterable<Uint8Array> {
    for await (const part of parts) {
      stalled.refresh();
      yield part;
    }
  };
  try {
    await pipeline(manifest ? Readable.from(manifest) : content.stream, watched, response);
  } finally {
    clearTimeout(stalled);
  }
}

/** Engines continue a download that broke off. */
export function startOf({ headers: { range } }: IncomingMessage): number {
  return Number(/^bytes=(\d+)-$/.exec(range ?? "")?.[1] ?? 0);
}

async function readAll({ size, stream }: Content): Promise<Buffer> {
  if (size > MAX_MANIFEST_BYTES) {
    stream.destroy();
    throw new ClusterError("INVALID_ARGUMENT", `manifest: ${size} bytes: expected at most 4 MB`);
  }
  return readBytes(stream);
}

/** In the registry protocol's form. */
export function sendError(response: ServerResponse, status: number, message: string): void {
  const code = status === 404 ? "NOT_FOUND" : "UNKNOWN";
  const text = JSON.stringify({ errors: [{ code, message }] });
  response.writeHead(status, {
    "Content-Type": "application/json",
    "Content-Length": Buffer.byteLength(text),
  });
  response.end(text);
}

/** Answers the calls of managers and nodes about the images of this node. */
import type { IncomingMessage, ServerResponse } from "node:http";
import type { Duplex } from "node:stream";
import { parseDigest } from "../../shared/domain/images/image-manifest.ts";
import { isVolumeName } from "../../shared/domain/volumes/copy-names.ts";
import { untilClosed } from "../../shared/node/abort-with.ts";
import { sendError, serveContent } from "../../shared/node/images/content-server.ts";
import { createServer } from "../../shared/node/owned/http.ts";
import { conform, object, refuse, show, string } from "../../shared/util/document.ts";
import { messageOf } from "../../shared/util/errors.ts";
import type { Logger } from "../../shared/util/logger.ts";
import { readDocument, sendJson } from "../http/messages-driver.ts";
import type { Images } from "./images-driver.ts";
import { skewOf } from "./name-report.ts";
import { digestOf } from "./volume-files-driver.ts";

type Answer = (
  images: Images,
  query: URLSearchParams,
  request: IncomingMessage,
  signal: AbortSignal,
) => Promise<unknown>;

const VOLUMES_QUESTION = object({ pull: object({ credentials: string }) });
const FILES_QUESTION = object({ path: string, credentials: string, volume: string, next: string });

/** Managers ask them through `nodes-driver.ts`. */
const ANSWERS: ReadonlyMap<string, Answer> = new Map<string, Answer>([
  ["GET /report", async (images, query, _, signal) => images.report(nameOf(query), signal)],
  [
    "POST /publish",
    async (images, query, _, signal) =>
      images.publish(nameOf(query), query.get("id") || undefined, signal),
  ],
  [
    "POST /volumes",
    async (images, query, request, signal) => {
      const { pull } = conform((await readDocument(request)).document, VOLUMES_QUESTION, "");
      return images.declared.read(nameOf(query), pull && { credentials: "", ...pull }, signal);
    },
  ],
  [
    "POST /volume-files",
    async (images, query, request, signal) => {
      const { document } = await readDocument(request);
      const { path = "/", credentials = "", volume, next } = conform(document, FILES_QUESTION, "");
      if (volume !== undefined && !isVolumeName(volume))
        refuse("volume", `${show(volume)}: expected a volume's name`);
      if (volume !== undefined && next !== undefined)
        return images.declared.hasOutdatedCopies(volume, nameOf(query), next, { credentials });
      const files = await images.declared.filesAt(nameOf(query), path, { credentials }, signal);
      if (files === undefined || volume === undefined) return files && digestOf(files);
      return images.declared.recognize(volume, files, signal);
    },
  ],
  ["GET /kept", async (images) => images.kept.map(({ digest }) => digest)],
  ["GET /spare-builds", async (images) => (await images.spareBuilds()?.list()) ?? []],
  ["GET /progress", async (images, query) => images.progressOf(nameOf(query))],
  ["PUT /layer", async (images, query, request) => images.receive(nameOf(query), request)],
  [
    "POST /keep",
    async (images, query, _, signal) => {
      const digest = parseDigest(query.get("digest") ?? "") ?? refuse("digest", "expected SHA-256");
      const name = nameOf(query);
      const skewMs = skewOf(Number(query.get("nowMs")), Date.now());
      const atMs = Number(query.get("namedMs") ?? Number.NaN) - skewMs;
      const named = Number.isFinite(atMs) && { namedMs: { [name]: atMs } };
      const built = query.has("isBuild") && { isBuild: query.get("isBuild") === "true" };
      const source = query.get("source") ?? "";
      return images.keep({ digest, name, source, ...named, ...built }, signal);
    },
  ],
  [
    "POST /sweep",
    async (images, query, request, signal) => {
      const { document } = await readDocument(request);
      if (!Array.isArray(document)) refuse("body", "expected a list of digests and tags");
      return images.sweep(document.map(String), signal, new Set(query.get("dropped")?.split(",")));
    },
  ],
  [
    "POST /prune",
    async (images, query, request, signal) => {
      const { document } = await readDocument(request);
      if (!Array.isArray(document)) refuse("body", "expected a list of digests");
      const inUse = new Set(document.map(String));
      // Services that are newer than the list may use images that came after it.
      const listedMs = Date.now() - Number(query.get("age") ?? 0);
      const freed = await images.prune(inUse, listedMs, signal);
      const ended = query.get("ended")?.split(",") ?? [];
      const builds = await images.spareBuilds()?.prune(ended, listedMs);
      return freed + (builds ?? 0) + (await images.pruneEngine(inUse, signal));
    },
  ],
]);

/** @param answerOther gets each request first, and returns true if it answers the request */
export function serveNodeImages(
  images: Images,
  logger: Logger,
  answerOther?: (request: IncomingMessage, response: ServerResponse) => boolean,
): (connection: Duplex) => void {
  const content = serveContent(images.store)("");
  const answer = async (request: IncomingMessage, response: ServerResponse): Promise<void> => {
    const { pathname, searchParams } = new URL(request.url ?? "", "http://skepd");
    const handle = ANSWERS.get(`${request.method} ${pathname}`);
    if (handle === undefined) return content(request, response);
    const gone = untilClosed(response, "the manager");
    const value = await handle(images, searchParams, request, gone);
    sendJson(response, value ?? null);
  };
  const server = createServer((request, response) => {
    if (answerOther?.(request, response)) return;
    answer(request, response).catch((error: unknown) => {
      logger.warn({ call: request.url, error: messageOf(error) }, "an image request failed");
      if (response.headersSent) response.destroy();
      else sendError(response, 500, messageOf(error));
    });
  });
  return (connection) => server.emit("connection", connection);
}

/** On a manager: answers other nodes that read the images which it keeps. */
export function serveKeptImages(images: Images): (connection: Duplex, nodeId: string) => void {
  const listenerFor = serveContent(images.store);
  return (connection, nodeId) => createServer(listenerFor(nodeId)).emit("connection", connection);
}

function nameOf(query: URLSearchParams): string {
  return query.get("name") || refuse("name", "expected an image");
}

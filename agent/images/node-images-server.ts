/** Answers a manager's calls about the images of this node. */
import { createServer, type IncomingMessage, type ServerResponse } from "node:http";
import type { Duplex } from "node:stream";
import { refuse } from "../../shared/document.ts";
import { ClusterError, messageOf } from "../../shared/errors.ts";
import { parseDigest } from "../../shared/image-manifest.ts";
import type { Logger } from "../../shared/logger.ts";
import { sendError, serveContent } from "../../shared/node/images/content-server.ts";
import { readDocument, sendJson } from "../engine-proxy/adapters/http.ts";
import type { Images } from "./images-driver.ts";

type Answer = (
  images: Images,
  query: URLSearchParams,
  request: IncomingMessage,
  signal: AbortSignal,
) => Promise<unknown>;

/** `cluster-images-loop.ts` asks them. */
const ANSWERS: ReadonlyMap<string, Answer> = new Map<string, Answer>([
  [
    "GET /age",
    async (images, query, _, signal) =>
      images.ageOf(nameOf(query), query.get("from") === "build" ? "build" : "any", signal),
  ],
  ["POST /publish", async (images, query, _, signal) => images.publish(nameOf(query), signal)],
  [
    "POST /keep",
    async (images, query, _, signal) => {
      const digest = parseDigest(query.get("digest") ?? "") ?? refuse("digest", "expected SHA-256");
      return images.keep(
        { digest, name: nameOf(query), source: query.get("source") ?? "" },
        signal,
      );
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
      return freed + (await images.pruneEngine(inUse, signal));
    },
  ],
]);

export function serveNodeImages(images: Images, logger: Logger): (connection: Duplex) => void {
  const content = serveContent(images.store)("");
  const answer = async (request: IncomingMessage, response: ServerResponse): Promise<void> => {
    const { pathname, searchParams } = new URL(request.url ?? "", "http://skepd");
    const handle = ANSWERS.get(`${request.method} ${pathname}`);
    if (handle === undefined) return content(request, response);
    const gone = new AbortController();
    response.once("close", () =>
      gone.abort(new ClusterError("CANCELLED", "the manager disconnected")),
    );
    const value = await handle(images, searchParams, request, gone.signal);
    sendJson(response, value ?? null);
  };
  const server = createServer((request, response) => {
    answer(request, response).catch((error: unknown) => {
      logger.warn({ call: request.url, error: messageOf(error) }, "an image request failed");
      if (response.headersSent) response.destroy();
      else sendError(response, 500, messageOf(error));
    });
  });
  return (connection) => server.emit("connection", connection);
}

function nameOf(query: URLSearchParams): string {
  return query.get("name") || refuse("name", "expected an image");
}

/** Serves the Docker API's swarm routes over HTTP, for skepd. */
import type { IncomingMessage, RequestListener, ServerResponse } from "node:http";
import { Readable } from "node:stream";
import { pipeline } from "node:stream/promises";
import { setImmediate as nextTurn } from "node:timers/promises";
import { readRequest } from "../../shared/node/read-bytes.ts";
import { ClusterError, messageOf } from "../../shared/util/errors.ts";
import type { RouterPorts } from "../api/ports.ts";
import type { ApiAnswer } from "../api/route.ts";
import {
  DISCONNECTED,
  headerIn,
  managersHeader,
  refusalFor,
  replyHeaders,
  replyOf,
  requireJsonIn,
} from "./reply.ts";
import { createRouter, type Router } from "./router.ts";

/** A config of 1000 KiB in base64, and its labels. */
export const MAX_BODY_BYTES: number = 4 * 1024 * 1024;
const BODY_TIMEOUT_MS = 30_000;

export function createGateway(
  ports: RouterPorts,
  find: Router = createRouter(ports),
): RequestListener {
  return (request, response) => {
    serve(find, ports, request, response).catch((error: unknown) => {
      // The answer has begun, so only the connection can end.
      ports.logger.warn(
        { error: messageOf(error), url: request.url },
        "a response was interrupted",
      );
      response.destroy();
    });
  };
}

async function serve(
  find: Router,
  ports: RouterPorts,
  request: IncomingMessage,
  response: ServerResponse,
): Promise<void> {
  const gone = new AbortController();
  response.once("close", () => gone.abort(DISCONNECTED));
  let answer: ApiAnswer;
  try {
    answer = await answerTo(find, request, gone.signal);
  } catch (error) {
    answer = refusalFor(error, request.url ?? "/", ports.logger);
    // Skips the rest of a refused body.
    if (!request.complete) response.setHeader("Connection", "close");
  }
  for (const header of Object.entries(managersHeader(request.headers, ports)))
    response.setHeader(...header);
  await send(answer, request, response, gone.signal);
}

async function answerTo(
  find: Router,
  request: IncomingMessage,
  signal: AbortSignal,
): Promise<ApiAnswer> {
  const answer = find(request.method ?? "GET", request.url ?? "/");
  const body = await readBody(request);
  const header = headerIn(request.headers);
  requireJsonIn(body, header);
  return answer({ header, body, signal });
}

async function readBody(request: IncomingMessage): Promise<Uint8Array> {
  const limit = setTimeout(() => request.destroy(), BODY_TIMEOUT_MS);
  try {
    return await readRequest(request, MAX_BODY_BYTES);
  } catch (error) {
    if (error instanceof ClusterError) throw error;
    throw new ClusterError("INVALID_ARGUMENT", `body: interrupted: ${messageOf(error)}`, {
      cause: error,
    });
  } finally {
    clearTimeout(limit);
  }
}

async function send(
  answer: ApiAnswer,
  request: IncomingMessage,
  response: ServerResponse,
  signal: AbortSignal,
): Promise<void> {
  if (response.destroyed) return;
  switch (answer.kind) {
    case "empty":
    case "text":
    case "json": {
      const { status, headers, text } = replyOf(answer);
      response.writeHead(status, headers).end(request.method === "HEAD" ? undefined : text);
      return;
    }
    case "list": {
      const [contentType, chunks] = ["application/json", inTurns(answer.parts)];
      return send({ kind: "stream", contentType, chunks }, request, response, signal);
    }
    case "stream":
      response.writeHead(200, replyHeaders(answer.contentType));
      // Tells the client that it is subscribed.
      response.flushHeaders();
      await pipeline(Readable.from(answer.chunks, { objectMode: true }), response).catch(
        (error: unknown) => {
          if (!signal.aborted) throw error;
        },
      );
  }
}

/** Gives other work a turn between two parts, however fast the client reads. */
async function* inTurns(parts: Iterable<string>): AsyncIterable<Uint8Array> {
  for (const part of parts) {
    yield Buffer.from(part);
    await nextTurn();
  }
}

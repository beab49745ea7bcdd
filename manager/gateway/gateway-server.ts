/** Serves the Docker API's swarm routes over HTTP, for skepd. */
import type { IncomingMessage, RequestListener, ServerResponse } from "node:http";
import { Readable } from "node:stream";
import { pipeline } from "node:stream/promises";
import { setImmediate as nextTurn } from "node:timers/promises";
import { formatApiVersion, MAX_API_VERSION, requireJson } from "../../shared/domain/docker-api.ts";
import { ClusterError, messageOf } from "../../shared/util/errors.ts";
import type { GatewayPorts } from "../api/ports.ts";
import { refusalOf } from "../api/refusal.ts";
import type { ApiAnswer } from "../api/route.ts";
import { createRouter } from "./router.ts";

/** A config of 1000 KiB in base64, and its labels. */
export const MAX_BODY_BYTES: number = 4 * 1024 * 1024;
const BODY_TIMEOUT_MS = 30_000;
/** One error ends all requests, because a stack trace for each costs more than its routing. */
const DISCONNECTED = new ClusterError("CANCELLED", "the client disconnected");

type Router = ReturnType<typeof createRouter>;

export function createGateway(ports: GatewayPorts): RequestListener {
  const find = createRouter(ports);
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
  ports: GatewayPorts,
  request: IncomingMessage,
  response: ServerResponse,
): Promise<void> {
  const gone = new AbortController();
  response.once("close", () => gone.abort(DISCONNECTED));
  response.setHeader("Api-Version", formatApiVersion(MAX_API_VERSION));
  response.setHeader("Server", "Skep (linux)");
  response.setHeader("Ostype", "linux");
  response.setHeader("Docker-Experimental", "false");
  let answer: ApiAnswer;
  try {
    answer = await answerTo(find, request, gone.signal);
  } catch (error) {
    const refusal = refusalOf(error);
    if (refusal.fault) {
      ports.logger.error({ error: messageOf(error), url: request.url }, "a request failed");
    }
    answer = { kind: "json", status: refusal.status, value: { message: refusal.message } };
    // Skips the rest of a refused body.
    if (!request.complete) response.setHeader("Connection", "close");
  }
  await send(answer, request, response, gone.signal);
}

async function answerTo(
  find: Router,
  request: IncomingMessage,
  signal: AbortSignal,
): Promise<ApiAnswer> {
  const answer = find(request.method ?? "GET", request.url ?? "/");
  const body = await readBody(request);
  if (body.length > 0) requireJson(request.headers["content-type"]);
  const header = (name: string): string | undefined => {
    const value = request.headers[name];
    return Array.isArray(value) ? value[0] : value;
  };
  return answer({ header, body, signal });
}

async function readBody(request: IncomingMessage): Promise<Uint8Array> {
  const limit = setTimeout(() => request.destroy(), BODY_TIMEOUT_MS);
  const parts: Buffer[] = [];
  let size = 0;
  try {
    for await (const part of request.iterator({ destroyOnReturn: false })) {
      size += part.length;
      if (size > MAX_BODY_BYTES) {
        throw new ClusterError(
          "INVALID_ARGUMENT",
          `body: expected at most ${MAX_BODY_BYTES} bytes`,
        );
      }
      parts.push(part);
    }
  } catch (error) {
    if (error instanceof ClusterError) throw error;
    throw new ClusterError("INVALID_ARGUMENT", `body: interrupted: ${messageOf(error)}`, {
      cause: error,
    });
  } finally {
    clearTimeout(limit);
  }
  return Buffer.concat(parts);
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
      response.writeHead(answer.status).end();
      return;
    case "text":
    case "json": {
      const text = answer.kind === "text" ? answer.text : `${JSON.stringify(answer.value)}\n`;
      const type = answer.kind === "text" ? "text/plain; charset=utf-8" : "application/json";
      response.writeHead(answer.status, {
        "Content-Type": type,
        "Content-Length": Buffer.byteLength(text),
      });
      response.end(request.method === "HEAD" ? undefined : text);
      return;
    }
    case "list": {
      const [contentType, chunks] = ["application/json", inTurns(answer.parts)];
      return send({ kind: "stream", contentType, chunks }, request, response, signal);
    }
    case "stream":
      response.writeHead(200, { "Content-Type": answer.contentType });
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

/** Forwards a request and streams both bodies. */
import type { IncomingMessage, OutgoingHttpHeaders, ServerResponse } from "node:http";
import { pipeline } from "node:stream/promises";
import { hasBody, isRead, readBody, sendJson } from "./messages-driver.ts";
import type { JsonAnswer, Upstream } from "./upstream-driver.ts";

/** A proxy must not pass these headers on (RFC 9110, 7.6.1). */
const HOP_BY_HOP: ReadonlySet<string> = new Set([
  "connection",
  // Node has already answered this header.
  "expect",
  "keep-alive",
  "proxy-connection",
  "te",
  "trailer",
  "transfer-encoding",
  "upgrade",
]);

/**
 * Copies all headers but the hop-by-hop ones. Repeated headers stay separate, because BuildKit does
 * not split them at commas.
 */
export function endToEnd({ headersDistinct }: IncomingMessage): OutgoingHttpHeaders {
  const options = headersDistinct["connection"]?.join(",").toLowerCase().split(",");
  const named = options?.map((option) => option.trim()) ?? [];
  const kept: OutgoingHttpHeaders = {};
  for (const name in headersDistinct) {
    if (HOP_BY_HOP.has(name) || named.includes(name)) continue;
    const values = headersDistinct[name];
    kept[name] = values?.length === 1 ? values[0] : values;
  }
  return kept;
}

function bodyHeaders(incoming: IncomingMessage, body: Uint8Array | undefined): OutgoingHttpHeaders {
  const headers = endToEnd(incoming);
  if (body !== undefined) return { ...headers, "content-length": body.length };
  // Engines refuse `start` with a body, and treat an empty chunked body as one.
  const isRead = incoming.method === "GET" || incoming.method === "HEAD";
  return isRead || hasBody(incoming) ? headers : { ...headers, "content-length": 0 };
}

/** Larger bodies (images, build contexts) are streamed. */
const MAX_WHOLE_BYTES = 1024 * 1024;
/**
 * With any other method, Node streams a body of unknown length without chunks. The server would
 * take those bytes for a further request, which nobody has checked.
 */
const STREAMING_METHODS: ReadonlySet<string> = new Set(["POST", "PUT", "PATCH"]);

/**
 * Reads a small body, to send it in one write with the head. When Node pipes a body, it ends with
 * an empty write: if the server has closed by then, that fails with EPIPE and the answer is lost.
 */
export async function wholeBody(incoming: IncomingMessage): Promise<Uint8Array | undefined> {
  const length = Number(incoming.headers["content-length"] ?? Number.NaN);
  const isSmall = length > 0 && length <= MAX_WHOLE_BYTES;
  const needsLength = hasBody(incoming) && !STREAMING_METHODS.has(incoming.method ?? "");
  return isRead(incoming) || isSmall || needsLength ? readBody(incoming) : undefined;
}

/**
 * Resolves when the whole answer is sent. Rejects with UNAVAILABLE if the server never answered.
 *
 * @param options `body` replaces the request's own, when that was already read
 */
export async function forward(
  incoming: IncomingMessage,
  response: ServerResponse,
  upstream: Upstream,
  target: string,
  options: {
    readonly body?: Uint8Array;
    readonly headers?: OutgoingHttpHeaders;
    readonly signal: AbortSignal;
    /** If true, the caller ends the response. */
    readonly staysOpen?: boolean;
  },
): Promise<void> {
  const body = options.body ?? (await wholeBody(incoming));
  const answer = await upstream.ask({
    method: incoming.method ?? "GET",
    target,
    headers: { ...bodyHeaders(incoming, body), ...options.headers },
    body: body ?? incoming,
    signal: options.signal,
  });
  await relay(answer, response, options.staysOpen);
}

/** Passes on an answer that skepd has read. */
export function relayJson(response: ServerResponse, { status, value }: JsonAnswer): void {
  sendJson(response, value, status);
}

export async function relay(
  answer: IncomingMessage,
  response: ServerResponse,
  staysOpen = false,
): Promise<void> {
  const headers = endToEnd(answer);
  // With a length, the client would not wait for the end.
  if (staysOpen) delete headers["content-length"];
  response.writeHead(answer.statusCode ?? 502, answer.statusMessage, headers);
  // Most answers arrive with their head, and then leave in one write too.
  if (!staysOpen && answer.complete && answer.rawTrailers.length === 0) {
    // Without a size, `read` returns only the first of the buffered pieces.
    response.end(answer.read(answer.readableLength) ?? undefined);
    answer.resume();
    return;
  }
  // `logs -f` and `events` may stay silent, but the client waits for the head.
  response.flushHeaders();
  // This listener must come before the pipe's, which ends the response.
  answer.once("end", () => response.addTrailers(answer.trailersDistinct));
  await pipeline(answer, response, { end: !staysOpen });
}

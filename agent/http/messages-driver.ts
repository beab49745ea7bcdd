/** Reads request bodies and sends answers. */

import type { IncomingMessage, ServerOptions, ServerResponse } from "node:http";
import { finished } from "node:stream/promises";
import type { Empty } from "../../shared/contract/media.ts";
import { parseJson } from "../../shared/util/document.ts";
import { ClusterError, type Refusal } from "../../shared/util/errors.ts";

export const HTTP_LIMITS: ServerOptions = {
  headersTimeout: 30_000,
  // A build context or the body of `load` may take any time.
  requestTimeout: 0,
  // A short timeout would close connections just as clients reuse them.
  keepAliveTimeout: 600_000,
  // `docker build` sends the passwords of all registries in one header.
  maxHeaderSize: 1024 * 1024,
};

export const MAX_DOCUMENT_BYTES: number = 4 * 1024 * 1024;
export const BODY_TIMEOUT_MS = 30_000;
const LINGER_MS = 2_000;

export function hasBody({ headers }: IncomingMessage): boolean {
  return Number(headers["content-length"] ?? 0) > 0 || headers["transfer-encoding"] !== undefined;
}

/** Returns the body's bytes and its parsed JSON. `document` is undefined for an empty body. */
export async function readDocument(
  incoming: IncomingMessage,
): Promise<{ readonly bytes: Uint8Array; readonly document: unknown }> {
  const bytes = await readBody(incoming);
  return { bytes, document: bytes.length === 0 ? undefined : parseJson(bytes) };
}

const read = new WeakMap<IncomingMessage, Promise<Uint8Array>>();

/** Reads the body once; later calls get the same bytes. */
export function readBody(incoming: IncomingMessage): Promise<Uint8Array> {
  return read.getOrInsertComputed(incoming, () => receiveBody(incoming));
}

/** Replaces the body that `readBody` returns. */
export function keepBody(incoming: IncomingMessage, body: Uint8Array): void {
  read.set(incoming, Promise.resolve(body));
}

export function isRead(incoming: IncomingMessage): boolean {
  return read.has(incoming);
}

/** Uses events, because an iterator costs more than the rest of a small request. */
function receiveBody(incoming: IncomingMessage): Promise<Uint8Array> {
  return new Promise((resolve, reject) => {
    const parts: Buffer[] = [];
    let size = 0;
    const stop = (): unknown =>
      incoming.destroy(new Error(`incomplete after ${BODY_TIMEOUT_MS} ms`));
    const limit = setTimeout(stop, BODY_TIMEOUT_MS).unref();
    const refuse = (why: string): void => {
      clearTimeout(limit);
      incoming.off("data", add).pause();
      reject(new ClusterError("INVALID_ARGUMENT", `body: ${why}`));
    };
    const add = (part: Buffer): void => {
      size += part.length;
      if (size <= MAX_DOCUMENT_BYTES) parts.push(part);
      else refuse(`expected at most ${MAX_DOCUMENT_BYTES} bytes`);
    };
    const onClose = (): void => refuse(`interrupted: ${incoming.errored?.message ?? "aborted"}`);
    const onEnd = (): void => {
      clearTimeout(limit);
      incoming.off("close", onClose);
      resolve(Buffer.concat(parts));
    };
    if (incoming.readableEnded) onEnd();
    else if (incoming.destroyed) onClose();
    else incoming.on("close", onClose).on("end", onEnd).on("data", add).resume();
  });
}

/** A response that takes only this answer. A plain `ServerResponse` takes any. */
export interface ResponseFor<Answer> extends ServerResponse {
  /** Never set: it only carries the type. */
  readonly takes?: (answer: Answer) => void;
}

export function sendJson<Answer>(
  response: ResponseFor<Answer>,
  value: NoInfer<Answer>,
  status = 200,
): void {
  const text = `${JSON.stringify(value)}\n`;
  response.writeHead(status, {
    "Content-Type": "application/json",
    "Content-Length": Buffer.byteLength(text),
  });
  response.end(text);
}

export function sendText(response: ServerResponse, text: string): void {
  response.writeHead(200, {
    "Content-Type": "text/plain; charset=utf-8",
    "Content-Length": Buffer.byteLength(text),
  });
  response.end(text);
}

export function sendEmpty(response: ResponseFor<Empty>, status = 200): void {
  response.writeHead(status, { "Content-Length": 0 }).end();
}

/**
 * Sends an error and reads on before closing. Otherwise a client that still sends gets a broken
 * pipe and never reads the error.
 */
export async function sendRefusal(
  incoming: IncomingMessage,
  response: ServerResponse,
  { status, message, reason }: Refusal,
): Promise<void> {
  if (incoming.complete) return sendJson(response, { message, reason }, status);
  const text = `${JSON.stringify({ message, reason })}\n`;
  response.writeHead(status, {
    "Content-Type": "application/json",
    "Content-Length": Buffer.byteLength(text),
    Connection: "close",
  });
  response.write(text);
  incoming.resume();
  const bound = AbortSignal.timeout(LINGER_MS);
  await finished(incoming, { writable: false, signal: bound }).catch(() => {});
  response.end();
}

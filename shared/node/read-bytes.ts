/** Reads the bodies of requests and answers into memory. */
import type { IncomingMessage } from "node:http";
import { refuse } from "../util/document.ts";

export interface SizeLimit {
  readonly maxBytes: number;
  /** Returns the error for a longer body. */
  readonly tooLong: () => Error;
}

/** Reads a whole body. Rejects as soon as it passes the limit, or if the connection breaks first. */
export async function readBytes(
  body: AsyncIterable<Uint8Array>,
  limit?: SizeLimit,
): Promise<Buffer> {
  const parts: Uint8Array[] = [];
  let size = 0;
  for await (const part of body) {
    size += part.length;
    if (limit !== undefined && size > limit.maxBytes) throw limit.tooLong();
    parts.push(part);
  }
  return Buffer.concat(parts);
}

/** Leaves the connection open after a body that is too long, so that the client reads the refusal. */
export function readRequest(request: IncomingMessage, maxBytes: number): Promise<Buffer> {
  const tooLong = (): never => refuse("body", `expected at most ${maxBytes} bytes`);
  return readBytes(request.iterator({ destroyOnReturn: false }), { maxBytes, tooLong });
}

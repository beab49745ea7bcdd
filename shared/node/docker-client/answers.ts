/** Reads the bodies of the Docker API's answers. */

import type { IncomingMessage } from "node:http";
import { refusalIn } from "../../domain/api/docker-api.ts";
import type { Refusal } from "../../util/errors.ts";

export interface SizeLimit {
  readonly maxBytes: number;
  /** Returns the error for a longer body. */
  readonly tooLong: () => Error;
}

export function statusOf(answer: IncomingMessage): number {
  return answer.statusCode ?? 500;
}

export function isRefusal(answer: IncomingMessage): boolean {
  return statusOf(answer) >= 400;
}

/** Reads the whole body as UTF-8. Rejects if the connection breaks first. */
export async function readText(answer: IncomingMessage, limit?: SizeLimit): Promise<string> {
  const parts: Buffer[] = [];
  let size = 0;
  for await (const part of answer as AsyncIterable<Buffer>) {
    size += part.length;
    if (limit !== undefined && size > limit.maxBytes) throw limit.tooLong();
    parts.push(part);
  }
  return Buffer.concat(parts).toString();
}

/** Reads Docker's `{"message": …}`, or the plain text of a proxy that does not know the API. */
export async function readRefusal(answer: IncomingMessage, limit?: SizeLimit): Promise<Refusal> {
  return refusalIn(await readText(answer, limit), statusOf(answer));
}

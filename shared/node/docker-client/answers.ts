/** Reads the bodies of the Docker API's answers. */

import type { IncomingMessage } from "node:http";
import { refusalIn } from "../../domain/api/docker-api.ts";
import type { Refusal } from "../../util/errors.ts";
import { readBytes, type SizeLimit } from "../read-bytes.ts";

export function statusOf(answer: IncomingMessage): number {
  return answer.statusCode ?? 500;
}

export function isRefusal(answer: IncomingMessage): boolean {
  return statusOf(answer) >= 400;
}

/** Reads the whole body as UTF-8. Rejects if the connection breaks first. */
export async function readText(answer: IncomingMessage, limit?: SizeLimit): Promise<string> {
  return (await readBytes(answer, limit)).toString();
}

/** Reads Docker's `{"message": …}`, or the plain text of a proxy that does not know the API. */
export async function readRefusal(answer: IncomingMessage, limit?: SizeLimit): Promise<Refusal> {
  return refusalIn(await readText(answer, limit), statusOf(answer));
}

/** Sends an answer of the API over a WebSocket, as fast as the page reads it. */
import type { WebSocket } from "ws";
import { ClusterError, messageOf } from "../../util/errors.ts";
import type { PageUpstream } from "./upstream.ts";

export async function streamTo(
  page: WebSocket,
  upstream: PageUpstream,
  path: string,
  signal: AbortSignal,
): Promise<void> {
  page.resume();
  const answer = await upstream.stream({ method: "GET", path, signal });
  try {
    for await (const chunk of answer as AsyncIterable<Buffer>) await send(page, chunk);
  } catch (error) {
    if (answer.errored === null) throw error;
    throw new ClusterError("UNAVAILABLE", `the response was interrupted: ${messageOf(error)}`);
  }
}

/**
 * Bytes become a binary message, an object a text message. Resolves when the connection has taken
 * it, so that a slow reader slows the sender.
 */
export function send(page: WebSocket, message: Uint8Array | object): Promise<void> {
  const data = message instanceof Uint8Array ? message : JSON.stringify(message);
  return new Promise((resolve, reject) => {
    page.send(data, (error) => (error ? reject(error) : resolve()));
  });
}

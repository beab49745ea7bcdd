/** The JSON of `exec start` is the body of a request for an upgrade, and no input of the command. */
import type { IncomingMessage } from "node:http";
import { ClusterError } from "../../shared/util/errors.ts";
import { hasBody, MAX_DOCUMENT_BYTES, readBody } from "./messages-driver.ts";

/** Call this before anything reads from the socket, or Node discards the body. */
export async function readUpgradeBody(incoming: IncomingMessage): Promise<Buffer> {
  if (!hasBody(incoming)) return Buffer.alloc(0);
  const coding = incoming.headers["transfer-encoding"];
  if (coding !== undefined && coding.toLowerCase() !== "chunked") {
    throw new ClusterError("INVALID_ARGUMENT", `Transfer-Encoding: "${coding}": expected chunked`);
  }
  if (Number(incoming.headers["content-length"]) > MAX_DOCUMENT_BYTES) {
    const expected = `expected at most ${MAX_DOCUMENT_BYTES} bytes`;
    throw new ClusterError("INVALID_ARGUMENT", `body: ${expected}`);
  }
  return Buffer.from(await readBody(incoming));
}

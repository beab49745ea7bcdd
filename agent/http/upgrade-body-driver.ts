/**
 * Separates the body of a request for an upgrade from the stream behind it. The JSON of
 * `exec start` is such a body, and must not become the command's input.
 */
import type { IncomingMessage } from "node:http";
import type { Duplex } from "node:stream";
import { ClusterError } from "../../shared/util/errors.ts";
import { BodySplitter, type Framing, type SplitBody } from "./body-framing.ts";
import { BODY_TIMEOUT_MS, hasBody, MAX_DOCUMENT_BYTES, readBody } from "./messages-driver.ts";

/** Before version 26, Node leaves the body's bytes on the socket. */
const NODE_READS_THE_BODY = Number.parseInt(process.versions.node, 10) >= 26;

/** Call this before anything reads from the socket, or Node discards the body. */
export async function readUpgradeBody(
  incoming: IncomingMessage,
  socket: Duplex,
  head: Buffer,
): Promise<SplitBody> {
  if (!hasBody(incoming)) return { body: Buffer.alloc(0), rest: head };
  const framing = framingOf(incoming);
  if (NODE_READS_THE_BODY) return { body: Buffer.from(await readBody(incoming)), rest: head };
  return readFromSocket(new BodySplitter(framing), socket, head);
}

function framingOf({ headers }: IncomingMessage): Framing {
  const coding = headers["transfer-encoding"];
  if (coding?.toLowerCase() === "chunked") return "chunked";
  if (coding !== undefined) {
    throw new ClusterError("INVALID_ARGUMENT", `Transfer-Encoding: "${coding}": expected chunked`);
  }
  const length = Number(headers["content-length"]);
  if (length > MAX_DOCUMENT_BYTES) throw tooLarge();
  return length;
}

function tooLarge(): ClusterError {
  return new ClusterError("INVALID_ARGUMENT", `body: expected at most ${MAX_DOCUMENT_BYTES} bytes`);
}

function readFromSocket(splitter: BodySplitter, socket: Duplex, head: Buffer): Promise<SplitBody> {
  return new Promise((resolve, reject) => {
    let size = 0;
    const stopReading = (): void => {
      clearTimeout(limit);
      socket.off("data", onData).off("end", onEnd).off("close", onEnd);
    };
    const fail = (error: unknown): void => {
      stopReading();
      reject(error);
    };
    const onEnd = (): void =>
      fail(new ClusterError("INVALID_ARGUMENT", "body: interrupted: the client stopped sending"));
    const onData = (part: Buffer): void => {
      try {
        const split = splitter.add(part);
        size += part.length;
        if (split === undefined && size > MAX_DOCUMENT_BYTES) throw tooLarge();
        if (split === undefined) return;
        stopReading();
        socket.pause();
        resolve(split);
      } catch (error) {
        fail(error);
      }
    };
    const limit = setTimeout(() => socket.destroy(), BODY_TIMEOUT_MS);
    socket.on("data", onData).on("end", onEnd).on("close", onEnd);
    onData(head);
    if (socket.readableEnded || socket.destroyed) onEnd();
  });
}

/** Answers the small writes that skepd sends on one connection (shared/node/write-channel.ts). */
import type { Socket } from "node:net";
import {
  openChannel,
  type WriteAnswer,
  type WriteCancellation,
  type WriteRequest,
} from "../../shared/node/write-channel.ts";
import { ClusterError, messageOf } from "../../shared/util/errors.ts";
import type { RouterPorts } from "../api/ports.ts";
import {
  DISCONNECTED,
  headerIn,
  managersHeader,
  type Reply,
  refusalFor,
  replyOf,
  requireJsonIn,
} from "./reply.ts";
import type { Router } from "./router.ts";

export function serveWrites(find: Router, ports: RouterPorts, socket: Socket): void {
  const running = new Map<number, AbortController>();
  const end = (id: number): void => {
    running.get(id)?.abort(DISCONNECTED);
    running.delete(id);
  };
  const serve = async (request: WriteRequest): Promise<void> => {
    const { id } = request;
    const gone = new AbortController();
    running.set(id, gone);
    const { status, headers, text } = await replyTo(find, ports, request, gone.signal);
    send({ id, status, headers: { ...headers, ...managersHeader(request.headers, ports) }, text });
    end(id);
  };
  const send = openChannel<WriteAnswer, WriteRequest | WriteCancellation>(socket, (message) =>
    "cancels" in message ? end(message.cancels) : void serve(message),
  );
  socket.on("error", (error) => {
    ports.logger.warn({ error: messageOf(error) }, "the connection for skepd's writes broke");
  });
  socket.once("close", () => {
    for (const id of running.keys()) end(id);
  });
}

async function replyTo(
  find: Router,
  ports: RouterPorts,
  { method, url, headers, body: base64 }: WriteRequest,
  signal: AbortSignal,
): Promise<Reply> {
  try {
    const answerer = find(method, url);
    const [header, body] = [headerIn(headers), Buffer.from(base64, "base64")];
    requireJsonIn(body, header);
    const answer = await answerer({ header, body, signal });
    if (answer.kind !== "list" && answer.kind !== "stream") return replyOf(answer);
    throw new ClusterError("INTERNAL", `${method} ${url}: only a GET may answer with a stream`);
  } catch (error) {
    return replyOf(refusalFor(error, url, ports.logger));
  }
}

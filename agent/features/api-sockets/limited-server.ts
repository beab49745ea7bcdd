/** Serves a task that is not trusted, so that it can't use up skepd's memory or files. */
import type { IncomingMessage, Server, ServerResponse } from "node:http";
import { formatApiVersion, MAX_API_VERSION } from "../../../shared/domain/api/docker-api.ts";
import { createServer } from "../../../shared/node/owned/http.ts";
import { refusalOf } from "../../../shared/util/errors.ts";
import { HTTP_LIMITS, sendJson, sendRefusal } from "../../http/messages-driver.ts";

export interface TaskLimits {
  readonly connections: number;
  readonly openRequests: number;
}

/** Throws a ClusterError to refuse. The signal aborts when the client leaves. */
export type Answer = (
  incoming: IncomingMessage,
  response: ServerResponse,
  signal: AbortSignal,
) => Promise<void>;

const MAX_HEAD_BYTES = 8_000;
const TOO_MANY_REQUESTS = 429;

export function createLimitedServer(limits: TaskLimits, answer: Answer): Server {
  let open = 0;
  const options = { ...HTTP_LIMITS, maxHeaderSize: MAX_HEAD_BYTES };
  const server = createServer(options, (incoming, response) => {
    response.setHeader("Api-Version", formatApiVersion(MAX_API_VERSION));
    response.setHeader("Ostype", "linux");
    if (open >= limits.openRequests) {
      const message = `expected at most ${limits.openRequests} requests at a time`;
      return sendJson(response, { message }, TOO_MANY_REQUESTS);
    }
    open++;
    void serve(answer, incoming, response).finally(() => open--);
  });
  server.maxConnections = limits.connections;
  return server;
}

async function serve(
  answer: Answer,
  incoming: IncomingMessage,
  response: ServerResponse,
): Promise<void> {
  // Not the response's "close": a pipelined request's response has no connection yet.
  const gone = new AbortController();
  const abort = (): void => gone.abort();
  const { socket } = incoming;
  socket.setMaxListeners(0).once("close", abort);
  try {
    await answer(incoming, response, gone.signal);
  } catch (error) {
    if (response.headersSent || gone.signal.aborted) response.destroy();
    else await sendRefusal(incoming, response, refusalOf(error));
  } finally {
    socket.off("close", abort);
  }
}

/**
 * Serves the socket of a task with `skep.api=read`. The node says who it is, and the managers decide
 * on all else. No request reaches the engine.
 */
import type { IncomingMessage, Server, ServerResponse } from "node:http";
import { arch } from "node:os";
import { pipeline } from "node:stream/promises";
import {
  formatApiVersion,
  MAX_API_VERSION,
  MIN_API_VERSION,
  requireSupported,
  splitTarget,
} from "../../../shared/domain/api/docker-api.ts";
import { readRefusal } from "../../../shared/domain/labels/api-access.ts";
import { SKEP_VERSION } from "../../../shared/domain/version.ts";
import { createServer } from "../../../shared/node/owned/http.ts";
import { refusalOf } from "../../../shared/util/errors.ts";
import { HTTP_LIMITS, sendJson, sendRefusal, sendText } from "../../http/messages-driver.ts";
import type { ManagerReads } from "./manager-reads-driver.ts";

export interface ReadServerOptions {
  readonly nodeId: string;
  readonly hostname: string;
  readonly reads: Pick<ManagerReads, "get">;
}

/** The task is not trusted, so it must not use up skepd's memory or files. */
const MAX_CONNECTIONS = 128;
const MAX_HEAD_BYTES = 8_000;
const MAX_OPEN_REQUESTS = 32;
const TOO_MANY_REQUESTS = 429;

export function createReadServer(options: ReadServerOptions): Server {
  let open = 0;
  const limits = { ...HTTP_LIMITS, maxHeaderSize: MAX_HEAD_BYTES };
  const server = createServer(limits, (incoming, response) => {
    response.setHeader("Api-Version", formatApiVersion(MAX_API_VERSION));
    response.setHeader("Ostype", "linux");
    if (open >= MAX_OPEN_REQUESTS) {
      const message = `expected at most ${MAX_OPEN_REQUESTS} requests at a time`;
      return sendJson(response, { message }, TOO_MANY_REQUESTS);
    }
    open++;
    void serve(options, incoming, response).finally(() => open--);
  });
  server.maxConnections = MAX_CONNECTIONS;
  return server;
}

async function serve(
  options: ReadServerOptions,
  incoming: IncomingMessage,
  response: ServerResponse,
): Promise<void> {
  // Not the response's "close": a pipelined request's response has no connection yet.
  const gone = new AbortController();
  const abort = (): void => gone.abort();
  const { socket } = incoming;
  socket.setMaxListeners(0).once("close", abort);
  try {
    await answer(options, incoming, response, gone.signal);
  } catch (error) {
    if (response.headersSent || gone.signal.aborted) response.destroy();
    else await sendRefusal(incoming, response, refusalOf(error));
  } finally {
    socket.off("close", abort);
  }
}

async function answer(
  { nodeId, hostname, reads }: ReadServerOptions,
  { method = "", url = "/" }: IncomingMessage,
  response: ServerResponse,
  signal: AbortSignal,
): Promise<void> {
  const { version, path } = splitTarget(url);
  if (version !== undefined) requireSupported(version);
  if (path === "/_ping" && (method === "GET" || method === "HEAD")) return sendText(response, "OK");
  if (method !== "GET") throw readRefusal(method, path);
  if (path === "/version") {
    return sendJson(response, {
      Platform: { Name: "Skep" },
      Version: SKEP_VERSION,
      ApiVersion: formatApiVersion(MAX_API_VERSION),
      MinAPIVersion: formatApiVersion(MIN_API_VERSION),
      Os: "linux",
      Arch: arch().replace("x64", "amd64"),
    });
  }
  if (path === "/info") {
    // Clients ask for services only if this says that the node can answer.
    const Swarm = { NodeID: nodeId, LocalNodeState: "active", ControlAvailable: true };
    return sendJson(response, {
      Name: hostname,
      OSType: "linux",
      ServerVersion: SKEP_VERSION,
      Swarm,
    });
  }
  const body = await reads.get(url, signal);
  // Events may stay silent, but the client waits for the head.
  response.writeHead(200, { "Content-Type": "application/json" }).flushHeaders();
  await pipeline(body, response, { signal });
}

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
import { sendJson, sendText } from "../../http/messages-driver.ts";
import { createLimitedServer, type TaskLimits } from "./limited-server.ts";
import type { ManagerReads } from "./manager-reads-driver.ts";

export interface ReadServerOptions {
  readonly nodeId: string;
  readonly hostname: string;
  readonly reads: Pick<ManagerReads, "get">;
}

const LIMITS: TaskLimits = { connections: 128, openRequests: 32 };

export function createReadServer(options: ReadServerOptions): Server {
  return createLimitedServer(LIMITS, (...exchange) => answer(options, ...exchange));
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

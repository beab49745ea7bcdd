/**
 * The Docker API that a plan's client sees: the swarm is the plan, and the rest can only be read.
 */

import { rm } from "node:fs/promises";
import { createServer, type IncomingMessage, type ServerResponse } from "node:http";
import { join } from "node:path";
import { buffer } from "node:stream/consumers";
import { pipeline } from "node:stream/promises";
import {
  isSwarmNetwork,
  ONLY_ASKS_HEADER,
  splitTarget,
} from "../../../shared/domain/api/docker-api.ts";
import { listenOnSocket } from "../../../shared/node/unix-socket.ts";
import { messageOf } from "../../../shared/util/errors.ts";
import { jsonIn } from "../../../shared/util/json.ts";
import type { ApiClient } from "../../connection/api-client.ts";
import { makeSocketFolder } from "../../connection/ssh-tunnel.ts";
import { destinationOf } from "./destination.ts";

export interface PlanSocket {
  readonly path: string;
  /** What the client asked for and did not get, like `POST /build`. */
  readonly refused: readonly string[];
  close(): Promise<void>;
}

export async function openPlanSocket(api: ApiClient, planId: string): Promise<PlanSocket> {
  const folder = makeSocketFolder();
  const path = join(folder, "docker.sock");
  const refused: string[] = [];
  const server = createServer((request, response) => {
    serve(api, planId, request, response, refused).catch((error: unknown) => {
      if (response.headersSent || response.destroyed) response.destroy();
      else refuse(response, 503, messageOf(error));
    });
  });
  await listenOnSocket(server, path);
  return {
    path,
    refused,
    close: async () => {
      server.closeAllConnections();
      server.close();
      await rm(folder, { recursive: true, force: true });
    },
  };
}

async function serve(
  api: ApiClient,
  planId: string,
  request: IncomingMessage,
  response: ServerResponse,
  refused: string[],
): Promise<void> {
  const { method = "GET", url = "/" } = request;
  const headers = { ...request.headers, [ONLY_ASKS_HEADER]: "1" };
  const { path } = splitTarget(url);
  const destination = destinationOf(method, path);
  const body = destination === "refused" ? undefined : await buffer(request);
  const isPlanned =
    destination === "plan" ||
    (destination === "new-network" && isSwarmNetwork(jsonIn(String(body))));
  if (!isPlanned && destination !== "cluster") {
    refused.push(`${method} ${path}`);
    // The connection stays open, or a client that still writes its body would miss the answer.
    const only = "services, networks, secrets, configs and nodes of the swarm";
    refuse(response, 501, `${method} ${path}: a plan takes only changes of ${only}`);
    return;
  }
  const gone = new AbortController();
  response.once("close", () => gone.abort());
  const send = (to: string): Promise<IncomingMessage> =>
    api.forward(to, { method, headers, body: body ?? Buffer.alloc(0) }, gone.signal);
  let answer = await send(isPlanned ? `/skep/v1/plans/${planId}/docker${url}` : url);
  if (answer.statusCode === 404 && method === "GET" && path.startsWith("/networks/")) {
    // Networks of the engine, like `host`.
    answer.resume();
    answer = await send(`${path}?scope=local`);
  }
  response.writeHead(answer.statusCode ?? 502, answer.headers);
  await pipeline(answer, response);
}

function refuse(response: ServerResponse, status: number, message: string): void {
  response.writeHead(status, { "Content-Type": "application/json" });
  response.end(JSON.stringify({ message }));
}

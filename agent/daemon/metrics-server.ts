/**
 * Serves the node's metrics address: the metrics of agent and manager, health, and Prometheus'
 * targets. Leaves out a manager that does not answer.
 */

import { once } from "node:events";
import type { IncomingMessage, Server, ServerOptions, ServerResponse } from "node:http";
import type { AddressInfo, Socket } from "node:net";
import { AS_SKEPD } from "../../shared/domain/api/api-caller.ts";
import { readText, statusOf } from "../../shared/node/docker-client/answers.ts";
import { DockerClient } from "../../shared/node/docker-client/docker-client.ts";
import { clearFailures, noteLeftOut } from "../../shared/node/loop-health.ts";
import { createServer } from "../../shared/node/owned/http.ts";
import { ClusterError, messageOf } from "../../shared/util/errors.ts";
import type { Logger } from "../../shared/util/logger.ts";
import { mergeExpositions } from "../../shared/util/metrics.ts";
import { createPageGuard, type PageGuard } from "../engine-proxy/adapters/page-guard.ts";
import { limitConnections } from "../http/connection-limit-driver.ts";
import { parseAddr } from "../http/listen-driver.ts";
import type { NodeLife } from "../membership/lifecycle.ts";
import { refusalOfSwarmRoute } from "../membership/swarm-refusal.ts";

export interface MetricsListener {
  /** The address has the form host:port. The host may be empty or in brackets. */
  readonly addr: string;
  /** Gets a client's address. A client that it refuses is cut off without an answer. */
  readonly admits?: (client: string) => boolean;
  /**
   * If true, the server waits for an address that no device has, instead of failing. A node must be
   * able to start in order to report that its address is gone.
   */
  readonly awaitsAddress?: boolean;
}

interface MetricsServiceOptions extends MetricsListener {
  readonly text: () => Promise<string>;
  readonly life: Pick<NodeLife, "status" | "apiSocket">;
  readonly logger: Logger;
}

interface Answer {
  readonly status: number;
  readonly contentType: string;
  readonly body: string;
}

const EXPOSITION = "text/plain; version=0.0.4; charset=utf-8";
const PLAIN = "text/plain; charset=utf-8";
const MANAGER_TIMEOUT_MS = 5_000;
/** 100,000 tasks have tens of megabytes of metrics. */
const MAX_BYTES = 256 * 2 ** 20;
const PATHS: ReadonlySet<string> = new Set([
  "/healthz",
  "/metrics",
  "/readyz",
  "/skep/v1/prometheus/targets",
]);
const LISTEN_AGAIN_MS = 5_000;
const SHARED_MS = 500;
/** One client address may hold this many connections. */
const MAX_CONNECTIONS = 64;
const LIMITS: ServerOptions = {
  headersTimeout: 10_000,
  requestTimeout: 10_000,
  connectionsCheckingInterval: 5_000,
};

export async function serveMetrics(
  options: MetricsServiceOptions,
  signal: AbortSignal,
): Promise<{ readonly port: number }> {
  const refusePages = createPageGuard({ ...options, now: () => Date.now(), readOnly: true });
  const answers = sharedAnswers((path) => answerTo(path, options));
  const isRefused = ({ remoteAddress = "" }: Socket): boolean =>
    options.admits?.(remoteAddress) === false;
  const server: Server = createServer(LIMITS, (incoming, outgoing) => {
    // A connection may have outlasted its client's membership.
    if (isRefused(incoming.socket)) incoming.socket.destroy();
    else void respond(incoming, outgoing, options, refusePages, answers);
  });
  server.on("connection", (socket) => isRefused(socket) && socket.destroy());
  limitConnections(server, MAX_CONNECTIONS);
  const { host, port } = parseAddr(options.addr);
  server.listen(port, host);
  try {
    await once(server, "listening", { signal });
  } catch (error) {
    const message = `metrics-addr: cannot listen on ${options.addr}: ${messageOf(error)}`;
    const isGone = (error as NodeJS.ErrnoException).code === "EADDRNOTAVAIL";
    if (!isGone || options.awaitsAddress !== true) {
      throw new ClusterError("UNAVAILABLE", message, { cause: error });
    }
    options.logger.warn({}, `${message}; trying again until a device has that address`);
    const listen = (): void => void (signal.aborted || server.listen(port, host));
    const loop = { name: "opening the port for metrics" };
    noteLeftOut(loop, message);
    server.once("listening", () => clearFailures(loop));
    server.on("error", () => server.listening || setTimeout(listen, LISTEN_AGAIN_MS).unref());
    listen();
  }
  const stop = (): void => {
    server.close();
    server.closeAllConnections();
  };
  signal.addEventListener("abort", stop, { once: true });
  return { port: (server.address() as AddressInfo | null)?.port ?? port };
}

async function respond(
  incoming: IncomingMessage,
  outgoing: ServerResponse,
  options: MetricsServiceOptions,
  refusePages: PageGuard,
  answers: (path: string) => Promise<Answer>,
): Promise<void> {
  let given: Answer;
  try {
    refusePages(incoming);
    const path = (incoming.url ?? "/").split("?")[0] ?? "/";
    const isRead = incoming.method === "GET" || incoming.method === "HEAD";
    if (!isRead) given = { status: 405, contentType: PLAIN, body: "method not allowed\n" };
    else if (!PATHS.has(path)) given = { status: 404, contentType: PLAIN, body: "not found\n" };
    else given = await answers(path);
  } catch (error) {
    const status = error instanceof ClusterError ? error.httpStatus : 500;
    if (status === 500) {
      options.logger.warn({ error: messageOf(error) }, "metrics cannot be rendered");
    }
    given = { status, contentType: PLAIN, body: `${messageOf(error)}\n` };
  }
  outgoing.writeHead(given.status, { "content-type": given.contentType });
  outgoing.end(given.body);
}

/**
 * Caches answers for a moment. Everybody may ask, and a large cluster's metrics cost its leader
 * time.
 */
function sharedAnswers(find: (path: string) => Promise<Answer>): (path: string) => Promise<Answer> {
  const recent = new Map<string, Promise<Answer>>();
  return (path) => {
    const known = recent.get(path);
    if (known !== undefined) return known;
    const found = find(path);
    recent.set(path, found);
    const forget = (): void => {
      setTimeout(() => recent.delete(path), SHARED_MS).unref();
    };
    found.then(forget, forget);
    return found;
  };
}

async function answerTo(
  path: string,
  { text, life, logger }: MetricsServiceOptions,
): Promise<Answer> {
  const status = life.status();
  const socket = status.controlAvailable ? life.apiSocket : undefined;
  if (path === "/healthz") return { status: 200, contentType: PLAIN, body: "ok\n" };
  if (path === "/metrics") {
    const [own, managers] = await Promise.all([text(), managerText(socket, logger)]);
    return { status: 200, contentType: EXPOSITION, body: mergeExpositions([own, managers]) };
  }
  if (socket !== undefined) return askOrRefuse(socket, path);
  // A manager is ready only when its process is up.
  const worker = status.state === "active" && !status.isManager;
  if (path === "/readyz" && worker) return { status: 200, contentType: PLAIN, body: "ok\n" };
  const why = refusalOfSwarmRoute(status)?.message ?? "not ready";
  return { status: 503, contentType: PLAIN, body: `${why}\n` };
}

async function managerText(socket: string | undefined, logger: Logger): Promise<string> {
  if (socket === undefined) return "";
  try {
    const { status, body } = await ask(socket, "/metrics");
    if (status === 200) return body;
    logger.debug({ status }, "the manager has no metrics");
  } catch (error) {
    logger.debug({ error: messageOf(error) }, "cannot read the manager's metrics");
  }
  return "";
}

async function askOrRefuse(socket: string, path: string): Promise<Answer> {
  try {
    return await ask(socket, path);
  } catch (error) {
    const body = `the swarm's manager does not answer: ${messageOf(error)}\n`;
    return { status: 503, contentType: PLAIN, body };
  }
}

async function ask(socketPath: string, path: string): Promise<Answer> {
  const signal = AbortSignal.timeout(MANAGER_TIMEOUT_MS);
  const manager = new DockerClient({ address: { kind: "unix", path: socketPath } });
  const reply = await manager.send({ method: "GET", path, headers: AS_SKEPD, signal });
  const tooLong = (): Error => new Error(`the manager's answer exceeds ${MAX_BYTES} bytes`);
  return {
    status: statusOf(reply),
    contentType: reply.headers["content-type"] ?? PLAIN,
    body: await readText(reply, { maxBytes: MAX_BYTES, tooLong }),
  };
}

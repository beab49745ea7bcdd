/**
 * The local Docker API. The manager answers swarm calls, the node those about itself, and the
 * engine all others.
 */

import { type IncomingMessage, type Server, ServerResponse } from "node:http";
import type { Duplex } from "node:stream";
import {
  type ApiVersion,
  isSwarmNetwork,
  requireJson,
  requireSupported,
  splitTarget,
  type VersionedPath,
} from "../../shared/domain/api/docker-api.ts";
import { notRunning } from "../../shared/domain/api/refusals.ts";
import { SWARM_TEXTS } from "../../shared/domain/api/swarm-errors.ts";
import { liveSocketOf } from "../../shared/domain/nodes/live-socket.ts";
import { abortWith } from "../../shared/node/abort-with.ts";
import { createServer } from "../../shared/node/owned/http.ts";
import { refuseUpgrade } from "../../shared/node/refuse-upgrade.ts";
import { writeSocketOf } from "../../shared/node/write-channel.ts";
import { ClusterError, refusalOf } from "../../shared/util/errors.ts";
import { containerCallOf } from "../engine/container-calls.ts";
import { endToEnd, forward, relayJson } from "../http/forward-driver.ts";
import {
  HTTP_LIMITS,
  hasBody,
  readBody,
  readDocument,
  sendRefusal,
} from "../http/messages-driver.ts";
import { readUpgradeBody } from "../http/upgrade-body-driver.ts";
import { forwardUpgrade } from "../http/upgrade-driver.ts";
import { Upstream } from "../http/upstream-driver.ts";
import { requireManager } from "../membership/swarm-refusal.ts";
import { answerAttachedCall } from "./adapters/attached-calls.ts";
import { auditCall } from "./adapters/audit-notes.ts";
import { BuildWatch } from "./adapters/build-watch.ts";
import { answerListening, forwardToContainer } from "./adapters/container-port.ts";
import { forwardEngineWrite, noteBuildConnection } from "./adapters/engine-writes.ts";
import {
  type Api,
  announce,
  attachmentsSettled,
  type ChooseApi,
  type EngineProxyOptions,
  type Exchange,
  engineOf,
  engineTarget,
  NO_ENGINE,
  type ProxyParts,
  toManager,
  type Upgrade,
} from "./adapters/exchange.ts";
import { writeService } from "./adapters/image-calls.ts";
import { forwardContainerCreate, mergeEvents, mergeNetworks } from "./adapters/joint-calls.ts";
import { toLiveState } from "./adapters/live-state.ts";
import { managerToStart } from "./adapters/manager-wait.ts";
import { ManagerWrites } from "./adapters/manager-writes.ts";
import { refuseMountedVolume, removesMountedVolume } from "./adapters/mounted-volumes.ts";
import { ownerOfNetwork, refuseTakenName } from "./adapters/network-owner.ts";
import { pruneNetworks } from "./adapters/network-prune.ts";
import { answerNodeRoute } from "./adapters/node-routes.ts";
import { createPageGuard } from "./adapters/page-guard.ts";
import { answerRaised } from "./adapters/raised-answers.ts";
import { answerRemoteCall, upgradeRemoteCall } from "./adapters/remote-tasks.ts";
import { writeStack } from "./adapters/stack-calls.ts";
import { followStackSender } from "./adapters/stack-senders.ts";
import { narrowTo } from "./adapters/task-container.ts";
import { pruneVolumes } from "./adapters/volume-prune.ts";
import {
  destinationOf,
  isClusterVolume,
  isRoutedByBody,
  soughtOf,
  takesJson,
} from "./destination.ts";
import { needBody, optionsUnknownTo, refuseUnknown } from "./newer-options.ts";
import { raisingOf } from "./raising.ts";

/** One error ends all requests, because a stack trace for each costs more than its routing. */
const DISCONNECTED = new ClusterError("CANCELLED", "the client disconnected");
/**
 * Node's servers silently drop the headers after the first thousand. That could be the length of a
 * body here, or at the manager the header that names the caller.
 */
const MAX_HEADERS = 500;

export interface EngineProxy {
  readonly parts: ProxyParts;
  createServer(choose: ChooseApi): Server;
  /** Serves a manager's calls on one container of this node's engine. */
  serveContainer(connection: Duplex, containerId: string): void;
  close(): void;
}

export function createEngineProxy(options: EngineProxyOptions): EngineProxy {
  const closing = new AbortController();
  const engineUpstream =
    options.engine === undefined ? undefined : new Upstream(options.engine, "the container engine");
  const { apiSocket } = options.life;
  const onManager = (path: string, what: string, server = {}): (() => Upstream) => {
    const upstream = new Upstream({ kind: "unix", path }, what, server);
    return () => {
      requireManager(options);
      return upstream;
    };
  };
  const parts: ProxyParts = {
    ...options,
    engineUpstream,
    builds: new BuildWatch(options.now),
    closed: closing.signal,
    refusePages: createPageGuard({ ...options, readOnly: false }),
    caller: { kind: "nobody", name: "an unknown client", from: options.host.hostname },
    reachesTasks: true,
    manager: onManager(apiSocket, "the swarm's manager", { keepsIdle: true }),
    writes: new ManagerWrites(writeSocketOf(apiSocket), closing.signal),
    live: onManager(liveSocketOf(apiSocket), "the manager's live state"),
  };
  const servers = new Set<Server>();
  return {
    parts,
    createServer: (choose) => {
      const server = createProxyServer(parts, choose);
      servers.add(server);
      server.once("close", () => servers.delete(server));
      return server;
    },
    serveContainer: (connection, containerId) => {
      const choose = narrowTo(containerId);
      createProxyServer({ ...parts, reachesTasks: false }, choose).emit("connection", connection);
    },
    close: () => {
      closing.abort(notRunning("skepd is stopping"));
      for (const server of servers) {
        server.close();
        server.closeAllConnections();
      }
    },
  };
}

function createProxyServer(parts: ProxyParts, choose: ChooseApi): Server {
  const whole: Api = { parts, answer, upgrade };
  const server = createServer(HTTP_LIMITS, (incoming, response) => {
    handle(whole, incoming, response, choose).catch((error: unknown) => {
      parts.logger.warn({ error: refusalOf(error).message }, "a response was interrupted");
      response.destroy();
    });
  });
  server.on("upgrade", (incoming: IncomingMessage, socket: Duplex, head: Buffer) => {
    handleUpgrade(whole, incoming, socket, head, choose).catch((error: unknown) => {
      refuseUpgrade(socket, refusalOf(error));
    });
  });
  return server;
}

function admit(parts: ProxyParts, incoming: IncomingMessage): VersionedPath {
  if (incoming.rawHeaders.length > 2 * MAX_HEADERS) {
    throw new ClusterError("INVALID_ARGUMENT", `headers: expected at most ${MAX_HEADERS}`);
  }
  parts.refusePages(incoming);
  const target = splitTarget(incoming.url ?? "/");
  if (target.version !== undefined) requireSupported(target.version);
  if (hasBody(incoming) && takesJson(target.path)) requireJson(incoming.headers["content-type"]);
  return target;
}

async function handle(
  whole: Api,
  incoming: IncomingMessage,
  response: ServerResponse,
  choose: ChooseApi,
): Promise<void> {
  const { parts } = whole;
  let signal: AbortSignal | undefined;
  try {
    const api = await choose(incoming, whole);
    const target = admit(parts, incoming);
    const query = new URLSearchParams(target.query);
    await api.answer(api.parts, {
      incoming,
      response,
      target,
      query,
      get signal() {
        signal ??= endOf(response, parts.closed);
        return signal;
      },
    });
  } catch (error) {
    if (response.closed) return;
    if (response.headersSent) throw error;
    const refusal = refusalOf(error);
    if (refusal.status === 500) {
      const fields = { error: refusal.message, url: incoming.url };
      parts.logger.error(fields, "request failed");
    }
    await sendRefusal(incoming, response, refusal);
  }
}

function endOf(response: ServerResponse, closed: AbortSignal): AbortSignal {
  const end = new AbortController();
  if (response.closed) end.abort(DISCONNECTED);
  response.once("close", () => end.abort(DISCONNECTED));
  abortWith(end, [closed]);
  return end.signal;
}

async function answer(parts: ProxyParts, exchange: Exchange): Promise<void> {
  const { incoming, target, query } = exchange;
  const destination = destinationOf(incoming.method ?? "GET", target.path, query);
  followStackSender(parts, exchange);
  if (await forwardMalformed(parts, exchange)) return;
  if (destination !== "node" && destination !== "engine") {
    await managerToStart(parts.life, exchange);
  }
  switch (destination) {
    case "node":
      return answerNodeRoute(parts, exchange);
    case "manager":
      return toManager(parts, exchange);
    case "service-write":
      return writeService(parts, exchange);
    case "stack-write":
      return writeStack(parts, exchange);
    case "live":
      return toLiveState(parts, exchange);
    case "engine":
      return toEngine(parts, exchange);
    case "merged-networks":
      return mergeNetworks(parts, exchange);
    case "merged-prune":
      return pruneNetworks(parts, exchange);
    case "merged-events":
      return mergeEvents(parts, exchange);
    case "network-owner":
      return engineElseManager(parts, exchange);
    case "network-create": {
      const { document } = await readDocument(incoming);
      const creator = isSwarmNetwork(document) ? "swarm" : "engine";
      await refuseTakenName(parts, exchange, document, creator);
      return creator === "swarm" ? toManager(parts, exchange) : createLocalNetwork(parts, exchange);
    }
    case "volume-create": {
      const { document } = await readDocument(incoming);
      return isClusterVolume(document) ? toManager(parts, exchange) : toEngine(parts, exchange);
    }
  }
}

/**
 * Passes a body that is not JSON to the engine, so that clients get Docker's own error.
 * @returns whether it did
 */
async function forwardMalformed(parts: ProxyParts, exchange: Exchange): Promise<boolean> {
  const { incoming, response, target } = exchange;
  const isShared = incoming.method === "POST" && isRoutedByBody(target.path);
  if (!isShared || parts.engineUpstream === undefined) return false;
  const body = await readBody(incoming);
  const parsed = await readDocument(incoming).catch(() => undefined);
  if (parsed?.document !== undefined) return false;
  const { engine, ping } = await engineOf(parts);
  announce(response, parts, ping);
  const { signal } = exchange;
  await forward(incoming, response, engine, engineTarget(exchange, ping), { body, signal });
  return true;
}

async function toEngine(parts: ProxyParts, exchange: Exchange): Promise<void> {
  const { incoming, response, target, signal } = exchange;
  await auditCall(parts, incoming, target.path);
  if (await answerRemoteCall(parts, exchange)) return;
  const call = incoming.method === "GET" ? containerCallOf(target.path) : undefined;
  if (call?.kind === "container" && call.action === "listening") {
    return answerListening(parts, call.name, response);
  }
  const sought = soughtOf(incoming.method ?? "", target.path);
  if (parts.engineUpstream === undefined && sought !== undefined) {
    throw new ClusterError("NOT_FOUND", `No such ${sought}: ${NO_ENGINE}`, {
      reason: { kind: "no-engine" },
    });
  }
  const { engine, ping } = await engineOf(parts);
  announce(response, parts, ping);
  await refuseNewerOptions(exchange, ping.version);
  const makesContainer = incoming.method === "POST" && target.path === "/containers/create";
  if (makesContainer) await parts.engineWrites?.flushNewImages(signal);
  const attachments = parts.networks?.()?.attachments;
  if (attachments && (await answerAttachedCall({ ...exchange, engine, ping, attachments }))) return;
  if (makesContainer) return forwardContainerCreate(exchange, engine, ping.version);
  if (incoming.method === "POST" && target.path === "/volumes/prune") {
    return pruneVolumes(parts, exchange, engine, ping);
  }
  await refuseMountedVolume(parts, exchange, engine);
  if (await removesMountedVolume(parts, exchange, engine)) {
    const query = new URLSearchParams(exchange.query);
    query.delete("v");
    const to = engineTarget({ ...exchange, target: { ...target, query: `?${query}` } }, ping);
    return forward(incoming, response, engine, to, { signal });
  }
  parts.builds.follow(target.path, response);
  const to = engineTarget(exchange, ping);
  const raising = raisingOf(target.version, ping.version, target.path, exchange.query);
  if (incoming.method === "GET" && raising) return answerRaised(exchange, engine, to, raising);
  if (await forwardEngineWrite(parts, exchange, engine, to)) return;
  await forward(incoming, response, engine, to, { signal });
  // A service may wait for this plugin. A change at the engine's own socket shows within 20 s.
  if (incoming.method !== "GET" && target.path.startsWith("/plugins/")) {
    parts.networks?.()?.redescribe();
  }
}

/** An engine outside a swarm would blame that for refusing a multi-host plugin. */
async function createLocalNetwork(parts: ProxyParts, exchange: Exchange): Promise<void> {
  const { incoming, response, signal } = exchange;
  const { bytes: body, document } = await readDocument(incoming);
  const { engine, ping } = await engineOf(parts);
  announce(response, parts, ping);
  await refuseNewerOptions(exchange, ping.version);
  const headers = { ...endToEnd(incoming), "content-length": body.length };
  const target = engineTarget(exchange, ping);
  const answer = await engine.json({ method: "POST", target, headers, body, signal });
  const { message } = Object(answer.value) as Record<string, unknown>;
  if (parts.life.status().controlAvailable && message === SWARM_TEXTS.notActive) {
    const { Driver: driver } = Object(document) as Record<string, unknown>;
    const words = `legacy plugin ${driver} of type NetworkDriver is not supported in swarm mode`;
    throw new ClusterError("INVALID_ARGUMENT", words);
  }
  // Otherwise the next overlay could get the same subnet.
  if (answer.status === 201) parts.networks?.()?.redescribe();
  relayJson(response, answer);
}

async function refuseNewerOptions(exchange: Exchange, engine: ApiVersion): Promise<void> {
  const { incoming, target, query } = exchange;
  const unknown = optionsUnknownTo(engine, incoming.method ?? "", target.path, target.version);
  if (unknown.length === 0) return;
  const { document } = needBody(unknown) ? await readDocument(incoming) : { document: undefined };
  refuseUnknown(unknown, engine, { query, document });
}

async function engineElseManager(parts: ProxyParts, exchange: Exchange): Promise<void> {
  const { incoming, signal } = exchange;
  if (parts.engineUpstream === undefined) return toManager(parts, exchange);
  if (!parts.life.status().controlAvailable) return toEngine(parts, exchange);
  if ((await ownerOfNetwork(parts, exchange)) === "engine") return toEngine(parts, exchange);
  incoming.resume();
  // `docker rm -f C && docker network rm N`: the managers must free C's address first.
  if (incoming.method === "DELETE") {
    await attachmentsSettled(parts.networks?.()?.attachments, signal);
  }
  return toManager(parts, exchange);
}

async function handleUpgrade(
  whole: Api,
  incoming: IncomingMessage,
  socket: Duplex,
  head: Buffer,
  choose: ChooseApi,
): Promise<void> {
  const api = await choose(incoming, whole);
  const target = admit(api.parts, incoming);
  if (await api.upgrade(api.parts, { incoming, target, socket, head })) return;
  await withoutUpgrade(api, incoming, socket);
}

async function upgrade(parts: ProxyParts, asked: Upgrade): Promise<boolean> {
  const { incoming, target, socket, head } = asked;
  const query = new URLSearchParams(target.query);
  const destination = destinationOf(incoming.method ?? "GET", target.path, query);
  if (destination !== "engine" || !isUpgradable(target.path)) return false;
  const { closed: signal } = parts;
  await auditCall(parts, incoming, target.path);
  if (await upgradeRemoteCall(parts, { incoming, target, signal }, socket, head)) return true;
  const call = containerCallOf(target.path);
  if (call?.kind === "container" && call.action === "forward") {
    await forwardToContainer(parts, call.name, incoming, socket, head);
    return true;
  }
  const { engine, ping } = await engineOf(parts);
  const to = engineTarget({ incoming, target, query }, ping);
  parts.builds.follow(target.path, socket);
  await noteBuildConnection(parts, target.path, socket);
  await forwardUpgrade(incoming, socket, head, engine, to);
  return true;
}

function isUpgradable(path: string): boolean {
  return /^\/(?:containers\/[^/]+\/(?:attach(?:\/ws)?|forward)|exec\/[^/]+\/start|session|grpc)\/?$/.test(
    path,
  );
}

/** Answers with HTTP/1.1 when a client offers HTTP/2. */
async function withoutUpgrade(api: Api, incoming: IncomingMessage, socket: Duplex): Promise<void> {
  await readUpgradeBody(incoming);
  const response = new ServerResponse(incoming);
  response.shouldKeepAlive = false;
  response.assignSocket(socket as Parameters<ServerResponse["assignSocket"]>[0]);
  // Unread input would hide the client's end.
  response.once("finish", () => socket.resume().end());
  await handle(api, incoming, response, () => api);
}

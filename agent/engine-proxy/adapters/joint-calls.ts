/** Answers calls that need both the engine and the manager, or several steps. */

import type { IncomingMessage } from "node:http";
import { callerHeaders } from "../../../shared/domain/api/api-caller.ts";
import {
  type ApiVersion,
  isBefore,
  MAX_API_VERSION,
} from "../../../shared/domain/api/docker-api.ts";
import { eventFormatOf } from "../../../shared/domain/api/event-stream.ts";
import { parseNodeLocalEngineName } from "../../../shared/domain/network/node-local.ts";
import { filtersOf } from "../../../shared/node/docker-query.ts";
import { readBytes } from "../../../shared/node/read-bytes.ts";
import { ClusterError, messageOf } from "../../../shared/util/errors.ts";
import { endToEnd, forward, relayJson } from "../../http/forward-driver.ts";
import { readDocument, sendJson } from "../../http/messages-driver.ts";
import { type JsonAnswer, messageIn, type Upstream } from "../../http/upstream-driver.ts";
import { withFilters, without } from "../engine-filters.ts";
import {
  type LoweredCreate,
  lowerContainerCreate,
  loweredTarget,
  loweredVersion,
} from "../lowering.ts";
import { isNamed } from "../network-name.ts";
import { needsRaising, raisedEvent } from "../raising.ts";
import {
  announce,
  type Exchange,
  engineOf,
  engineTarget,
  type ProxyParts,
  toManager,
} from "./exchange.ts";
import { headersOfRead, sendLines } from "./raised-answers.ts";

/** Leaves out the local bridges of overlays, since the manager lists the overlays. */
export async function mergeNetworks(parts: ProxyParts, exchange: Exchange): Promise<void> {
  const { incoming, response, signal } = exchange;
  const caller = callerHeaders(parts.caller);
  const swarm = parts.life.status().controlAvailable
    ? await listOf(parts.manager(), incoming.url ?? "/", signal, caller)
    : [];
  let local: readonly unknown[] = [];
  if (parts.engineUpstream !== undefined) {
    const { engine, ping } = await engineOf(parts);
    announce(response, parts, ping);
    // Podman refuses the filter `scope`, so skepd applies it.
    const filters = filtersOf(exchange.query, undefined);
    const scopes = filters.get("scope");
    const query = scopes && `?${withFilters(exchange.query, without(filters, "scope"))}`;
    const target = { ...exchange.target, query: query ?? exchange.target.query };
    const all = await listOf(engine, engineTarget({ ...exchange, target }, ping), signal);
    local = all.filter((one) => scopes?.includes(Object(one).Scope) ?? true);
  }
  const known = new Set(swarm.map(idOf));
  // `docker stack rm` removes every network in the list, also the Docker Swarm's of that name.
  const isShadowed = (network: unknown): boolean =>
    isOfDockerSwarm(network) && swarm.some((one) => isNamed(one, Object(network).Name));
  sendJson(response, [
    ...swarm,
    ...local.filter((one) => !isOurs(one) && !known.has(idOf(one)) && !isShadowed(one)),
  ]);
}

/**
 * True for a network of the Docker Swarm that the engine is in. The cluster may have one of the
 * same name, and at skepd's socket the name means the cluster's.
 */
export function isOfDockerSwarm(engineNetwork: unknown): boolean {
  return Object(engineNetwork).Scope === "swarm";
}

export async function listOf(
  upstream: Upstream,
  target: string,
  signal: AbortSignal,
  headers: Readonly<Record<string, string>> = {},
): Promise<readonly unknown[]> {
  const answer = await upstream.json({ method: "GET", target, headers, signal });
  const { status, value } = answer;
  if (status === 200 && Array.isArray(value)) return value;
  throw new ClusterError(status === 400 ? "INVALID_ARGUMENT" : "UNAVAILABLE", messageIn(answer));
}

export const NETWORK_LABEL = "skep.network.id";

/** Whether this node created the network for the swarm. */
export function isOurs(network: unknown): boolean {
  const { Name: name, Labels: labels } = Object(network) as Record<string, unknown>;
  if (typeof name === "string" && parseNodeLocalEngineName(name) !== undefined) return true;
  return typeof labels === "object" && labels !== null && NETWORK_LABEL in labels;
}

export function idOf(described: unknown): unknown {
  return Object(described).Id;
}

export async function mergeEvents(parts: ProxyParts, exchange: Exchange): Promise<void> {
  const { incoming, response, target, signal } = exchange;
  const manager = parts.life.status().controlAvailable ? parts.manager() : undefined;
  if (parts.engineUpstream === undefined) {
    if (manager === undefined) await engineOf(parts);
    return toManager(parts, exchange);
  }
  const { engine, ping } = await engineOf(parts);
  announce(response, parts, ping);
  const headers = { ...headersOfRead(incoming), ...callerHeaders(parts.caller) };
  const asked = [
    // The manager comes first, because it explains what is wrong with a filter.
    ...(manager === undefined ? [] : [{ upstream: manager, to: incoming.url ?? "/" }]),
    { upstream: engine, to: engineTarget(exchange, ping) },
  ];
  const sources: IncomingMessage[] = [];
  for (const { upstream, to } of asked) {
    const answer = await upstream.ask({ method: "GET", target: to, headers, signal });
    // The end of the response aborts the signal, which closes the other source.
    if (answer.statusCode !== 200) return relayRefusal(answer, exchange);
    sources.push(answer);
  }
  const format = eventFormatOf(target.version ?? MAX_API_VERSION, incoming.headers.accept);
  // A script that names no version keeps the fields that it has from this engine.
  const raises = target.version !== undefined && needsRaising(target.version, ping.version);
  const edit = (line: string): string => format.prefix + (raises ? raisedEvent(line) : line);
  return sendLines(exchange, format.contentType, sources, edit);
}

async function relayRefusal(answer: IncomingMessage, exchange: Exchange): Promise<void> {
  const body = await readBytes(answer);
  exchange.response.writeHead(answer.statusCode ?? 502, { "Content-Type": "application/json" });
  exchange.response.end(body);
}

/**
 * Old engines accept one network at creation. The others are connected afterwards; if that fails,
 * the container is removed.
 */
export async function forwardContainerCreate(
  exchange: Exchange,
  engine: Upstream,
  version: ApiVersion,
): Promise<void> {
  const { incoming, response, target, signal } = exchange;
  const to = loweredTarget(target.version, target.path, target.query, version);
  const asked = target.version;
  if (asked === undefined || isBefore(asked, "1.44") || !isBefore(version, "1.44")) {
    return forward(incoming, response, engine, to, { signal });
  }
  const { bytes, document } = await readDocument(incoming);
  const lowered = lowerContainerCreate(document, version);
  if (lowered.connect.length === 0) {
    const body = lowered.document === document ? bytes : encode(lowered.document);
    return forward(incoming, response, engine, to, { body, signal });
  }
  relayJson(response, await createContainer(exchange, engine, version, document));
}

export async function createContainer(
  exchange: Exchange,
  engine: Upstream,
  version: ApiVersion,
  document: unknown,
): Promise<JsonAnswer> {
  const { incoming, target, signal } = exchange;
  const to = loweredTarget(target.version, target.path, target.query, version);
  const spoken = target.version === undefined ? version : loweredVersion(target.version, version);
  const lowered = lowerContainerCreate(document, spoken);
  const body = encode(lowered.document);
  const headers = { ...endToEnd(incoming), "content-length": body.length };
  const created = await engine.json({ method: "POST", target: to, headers, body, signal });
  if (created.status === 201) {
    await connectAll(exchange, engine, version, created.value, lowered.connect);
  }
  return created;
}

async function connectAll(
  exchange: Exchange,
  engine: Upstream,
  version: ApiVersion,
  created: unknown,
  connect: LoweredCreate["connect"],
): Promise<void> {
  const id = String(idOf(created) ?? "");
  const { target, signal } = exchange;
  for (const { network, endpoint } of connect) {
    const path = `/networks/${encodeURIComponent(network)}/connect`;
    const to = loweredTarget(target.version, path, "", version);
    const answer = await tell(exchange, engine, to, { Container: id, EndpointConfig: endpoint });
    if (answer.status === 200) continue;
    const remove = loweredTarget(target.version, `/containers/${id}`, "?force=1&v=1", version);
    await engine.json({ method: "DELETE", target: remove, signal }).catch((error: unknown) => {
      throw new ClusterError("INTERNAL", `cannot remove container ${id}: ${messageOf(error)}`);
    });
    throw new ClusterError(
      answer.status === 404 ? "NOT_FOUND" : "INVALID_ARGUMENT",
      `network ${network}: ${messageIn(answer, "")}`,
    );
  }
}

export function tell(
  { signal }: Exchange,
  engine: Upstream,
  target: string,
  document: object,
): Promise<JsonAnswer> {
  const body = encode(document);
  const headers = { "content-type": "application/json", "content-length": body.length };
  return engine.json({ method: "POST", target, headers, body, signal });
}

function encode(document: unknown): Buffer {
  return Buffer.from(JSON.stringify(document));
}

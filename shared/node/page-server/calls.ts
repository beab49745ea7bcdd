/** The page's HTTP requests. */

import type {
  IncomingHttpHeaders,
  IncomingMessage,
  OutgoingHttpHeaders,
  ServerResponse,
} from "node:http";
import { pipeline } from "node:stream/promises";
import { noRoute } from "../../domain/api/refusals.ts";
import type { UiRole } from "../../domain/objects.ts";
import { parseJson } from "../../util/document.ts";
import { ClusterError } from "../../util/errors.ts";
import { abortWith } from "../abort-with.ts";
import { readRequest } from "../read-bytes.ts";
import type { Login } from "./logins.ts";
import { requireAvailabilityOnly } from "./node-update.ts";
import type { PageParts } from "./page-server.ts";
import { requireAllowed } from "./routes.ts";
import type { describeError } from "./upstream.ts";

const MAX_TOKEN_BYTES = 4 * 1024;
/** As much as the API takes. */
const MAX_BODY_BYTES = 4 * 1024 * 1024;
/** An update is answered when two managers have its image. */
const CHANGE_TIMEOUT_MS = 30 * 60_000;

export async function logIn(
  { visitors, logger }: PageParts,
  incoming: IncomingMessage,
  response: ServerResponse,
): Promise<void> {
  const { token } = Object(parseJson(await readRequest(incoming, MAX_TOKEN_BYTES)));
  const { session, login } = await visitors.logIn(incoming.socket, token);
  const { name, role, expiresMs } = login;
  const { remoteAddress: address } = incoming.socket;
  logger.info({ address, login: name, role }, "a user logged in to the web page");
  // The page tells only whether its user may change something.
  const shown: UiRole = role === "read" ? "read-only" : "operator";
  sendJson(response, 200, { session, role: shown, expiresMs });
}

export async function callApi(
  parts: PageParts,
  incoming: IncomingMessage,
  response: ServerResponse,
): Promise<void> {
  const { visitors } = parts;
  const session = /^Bearer (\S+)$/i.exec(incoming.headers.authorization ?? "")?.[1];
  const login = await visitors.identify(incoming.socket, session);
  const endCall = visitors.beginCall(login);
  try {
    await callAs(login, parts, incoming, response);
  } finally {
    endCall();
  }
}

async function callAs(
  login: Login,
  { logger, ...parts }: PageParts,
  incoming: IncomingMessage,
  response: ServerResponse,
): Promise<void> {
  const { method = "", url = "", headers, socket } = incoming;
  const path = url.slice("/api".length);
  requireAllowed(method, path, login.role);
  const upstream = parts.upstream.as(login, socket);
  const signal = goneSignal(response, login.over);
  const changes = method !== "GET";
  const body = changes ? await readRequest(incoming, MAX_BODY_BYTES) : Buffer.alloc(0);
  if (changes) {
    socket.setTimeout(CHANGE_TIMEOUT_MS);
    await requireAvailabilityOnly(upstream, path, body, signal);
    const who = { address: socket.remoteAddress, login: login.name };
    logger.info({ ...who, method, path }, "a change from the web page");
  }
  const answer = await upstream.request({
    method,
    path,
    headers: {
      "content-length": body.length,
      ...(body.length > 0 && pick(headers, ["content-type"])),
    },
    body,
    signal,
  });
  response.setHeader("Cache-Control", "no-store");
  await relay(answer, response, ["content-type", "content-length"]);
}

/** All other addresses are views of the page, such as /services/web. */
const ASSET = /^\/[\w-]+(?:\.[\w-]+)+$/;
const ASSET_HEADERS = [
  ...["cache-control", "content-encoding", "content-length", "content-type", "etag", "vary"],
];

export async function sendAsset(
  { upstream, files }: PageParts,
  incoming: IncomingMessage,
  response: ServerResponse,
): Promise<void> {
  const { method = "", url = "", headers } = incoming;
  if (method !== "GET" && method !== "HEAD") throw noRoute();
  const [path = ""] = url.split("?", 1);
  const name = ASSET.test(path) ? path : "/index.html";
  if (files !== undefined) return files.send(name.slice(1), incoming, response);
  const answer = await upstream.request({
    method,
    path: `/skep/v1/page${name}`,
    headers: pick(headers, ["accept-encoding", "if-none-match"]),
    signal: goneSignal(response),
  });
  await relay(answer, response, ASSET_HEADERS);
}

async function relay(
  answer: IncomingMessage,
  response: ServerResponse,
  names: readonly string[],
): Promise<void> {
  response.writeHead(answer.statusCode ?? 502, pick(answer.headers, names));
  await pipeline(answer, response);
}

function pick(headers: IncomingHttpHeaders, names: readonly string[]): OutgoingHttpHeaders {
  return Object.fromEntries(
    names.flatMap((name) => (headers[name] === undefined ? [] : [[name, headers[name]]])),
  );
}

function goneSignal(response: ServerResponse, ...ends: readonly AbortSignal[]): AbortSignal {
  const gone = new AbortController();
  abortWith(gone, ends);
  const leave = (): void => gone.abort(new ClusterError("CANCELLED", "the client disconnected"));
  if (response.destroyed) leave();
  else response.once("close", leave);
  return gone.signal;
}

export function sendRefusal(
  incoming: IncomingMessage,
  response: ServerResponse,
  { status, message, reason }: ReturnType<typeof describeError>,
): void {
  if (response.headersSent) {
    response.destroy();
    return;
  }
  // Skips the rest of a refused body.
  if (!incoming.complete) response.setHeader("Connection", "close");
  // A browser shows the message to the user, so it gets plain text.
  if (incoming.headers.accept?.startsWith("text/html") === true) {
    response.writeHead(status, { "Content-Type": "text/plain; charset=utf-8" });
    response.end(`${message}\n`);
  } else sendJson(response, status, { message, reason });
}

function sendJson(response: ServerResponse, status: number, value: object): void {
  const text = `${JSON.stringify(value)}\n`;
  response.writeHead(status, {
    "Cache-Control": "no-store",
    "Content-Type": "application/json",
    "Content-Length": Buffer.byteLength(text),
  });
  response.end(text);
}

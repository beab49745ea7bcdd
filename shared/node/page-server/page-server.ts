/** Serves the web page, and the part of the API that its visitor's login allows. */
import type { IncomingMessage, Server, ServerOptions, ServerResponse } from "node:http";
import type { Server as TlsServer } from "node:https";
import type { Socket } from "node:net";
import { hostname } from "node:os";
import type { Duplex } from "node:stream";
import type { TLSSocket } from "node:tls";
import { refuseForeignPages } from "../foreign-pages.ts";
import { refuseUpgrade } from "../refuse-upgrade.ts";
import { callApi, logIn, sendAsset, sendRefusal } from "./calls.ts";
import type { PageFiles } from "./page-files.ts";
import { PageSockets } from "./sockets.ts";
import { UnknownConnections } from "./unknown-connections.ts";
import { describeError, type PageUpstream } from "./upstream.ts";
import { Visitors, type VisitorsOptions } from "./visitors.ts";

export interface PageOptions extends VisitorsOptions {
  readonly upstream: PageUpstream;
  /** The page's files, if not the API's. */
  readonly files?: Pick<PageFiles, "send">;
  /** Throws where no page can be served now. */
  readonly requireReady?: () => void;
}

export interface PageParts extends PageOptions {
  readonly visitors: Visitors;
}

/** For the HTTP or HTTPS server. */
export const PAGE_LIMITS: ServerOptions = {
  headersTimeout: 10_000,
  requestTimeout: 30_000,
  connectionsCheckingInterval: 5_000,
  maxHeaderSize: 16 * 1024,
};
const MAX_CONNECTIONS = 5_000;
const MAX_UNKNOWN = 1_000;
/** For a client to read a refusal. */
const REFUSAL_MS = 3_000;
/** Longer than any answer takes to begin. Streams go over WebSockets, which have no limit. */
const IDLE_TIMEOUT_MS = 60_000;

const SECURITY_HEADERS = {
  "Content-Security-Policy":
    "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self' data:; " +
    "font-src 'self'; connect-src 'self'; manifest-src 'self'; " +
    "base-uri 'none'; form-action 'none'; frame-ancestors 'none'",
  "Cross-Origin-Opener-Policy": "same-origin",
  "Cross-Origin-Resource-Policy": "same-origin",
  "Referrer-Policy": "no-referrer",
  "X-Content-Type-Options": "nosniff",
};

export function servePage(server: Server | TlsServer, options: PageOptions): void {
  const unknown = new UnknownConnections(MAX_UNKNOWN);
  const parts = { ...options, visitors: new Visitors(options, unknown) };
  const sockets = new PageSockets(parts);
  server.maxConnections = MAX_CONNECTIONS;
  server.setTimeout(IDLE_TIMEOUT_MS);
  server.on("connection", (socket: Socket) => unknown.add(socket));
  server.on("request", (incoming: IncomingMessage, response: ServerResponse) => {
    inTurn(incoming, response, () => {
      response.once("close", () => unknown.forgets(incoming.socket));
      answer(parts, incoming, response).catch((error: unknown) => {
        sendRefusal(incoming, response, describeError(error));
      });
    });
  });
  server.on("upgrade", (incoming: IncomingMessage, socket: Duplex, head: Buffer) => {
    socket.on("error", () => socket.destroy());
    try {
      refuseForeign(incoming);
      options.requireReady?.();
      sockets.accept(incoming, socket, head);
    } catch (error) {
      refuseUpgrade(socket, describeError(error));
      // The client may leave its end open.
      setTimeout(() => socket.destroy(), REFUSAL_MS);
    }
  });
}

const waiting = new WeakSet<Socket>();

/**
 * Answers one request of a connection at a time. Node starts all that a client sends ahead, without
 * a limit, and they go on when it is gone: a response that never had the socket emits no "close".
 */
function inTurn({ socket }: IncomingMessage, response: ServerResponse, start: () => void): void {
  if (response.socket !== null) start();
  // Over TLS, a client may have the last answer before Node knows that it is sent.
  else if (!waiting.has(socket)) {
    waiting.add(socket);
    response.once("socket", () => {
      waiting.delete(socket);
      start();
    });
  } else socket.destroy();
}

async function answer(
  parts: PageParts,
  incoming: IncomingMessage,
  response: ServerResponse,
): Promise<void> {
  for (const [name, value] of Object.entries(SECURITY_HEADERS)) response.setHeader(name, value);
  refuseForeign(incoming);
  parts.requireReady?.();
  const { method, url = "" } = incoming;
  if (method === "POST" && url === "/login") return logIn(parts, incoming, response);
  if (url.startsWith("/api/")) return callApi(parts, incoming, response);
  return sendAsset(parts, incoming, response);
}

/**
 * Other pages have no session, since it is no cookie. This also keeps them from trying tokens and
 * from learning that Skep runs here.
 */
function refuseForeign({ method, headersDistinct, socket }: IncomingMessage): void {
  refuseForeignPages(headersDistinct, {
    address: socket.localAddress,
    encrypted: (socket as Partial<TLSSocket>).encrypted === true,
    hostname: hostname(),
    // People send each other links to the page.
    readOnly: method === "GET" || method === "HEAD",
  });
}

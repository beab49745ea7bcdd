/** The page's WebSockets: streams of the API, and consoles. */

import type { IncomingMessage } from "node:http";
import type { Duplex } from "node:stream";
import { type WebSocket, WebSocketServer } from "ws";
import { noRoute } from "../../domain/api/refusals.ts";
import { ClusterError } from "../../util/errors.ts";
import { abortWith } from "../abort-with.ts";
import { untilAborted } from "../until-aborted.ts";
import { openConsole } from "./console.ts";
import type { Login } from "./logins.ts";
import type { PageParts } from "./page-server.ts";
import { requireAllowed, requireRole } from "./routes.ts";
import { streamTo } from "./stream.ts";
import { describeError } from "./upstream.ts";

const MAX_MESSAGE_BYTES = 64 * 1024;
const MAX_BUFFERED_BYTES = 1024 * 1024;
const PING_MS = 20_000;
/** For the page to take a refusal. */
const CLOSE_TIMEOUT_MS = 3_000;
/** What a close frame can hold. */
const MAX_REASON_BYTES = 123;

/** Runs until its end or the signal's. */
type Work = (signal: AbortSignal) => Promise<void>;

export class PageSockets {
  readonly #parts: PageParts;
  readonly #server = new WebSocketServer({
    noServer: true,
    maxPayload: MAX_MESSAGE_BYTES,
    handleProtocols: () => "skep",
  });

  constructor(parts: PageParts) {
    this.#parts = parts;
  }

  accept(incoming: IncomingMessage, socket: Duplex, head: Buffer): void {
    this.#server.handleUpgrade(incoming, socket, head, (page) => {
      page.on("error", () => page.terminate());
      // Pongs to a page that does not read would fill the memory.
      page.on("ping", () => page.bufferedAmount > MAX_BUFFERED_BYTES && page.terminate());
      // Its messages wait until somebody listens.
      page.pause();
      dropWhenSilent(page);
      this.#serve(incoming, page).then(
        () => page.close(1000),
        (error: unknown) => closeWith(page, error),
      );
    });
  }

  async #serve(incoming: IncomingMessage, page: WebSocket): Promise<void> {
    const gone = new AbortController();
    page.once("close", () => gone.abort(new ClusterError("CANCELLED", "the page disconnected")));
    const session = incoming.headers["sec-websocket-protocol"]?.split(",")[1]?.trim();
    const login = await this.#parts.visitors.identify(incoming.socket, session);
    const { work, ends } = this.#workFor(incoming, page, login);
    const endCall = this.#parts.visitors.beginCall(login);
    const { signal } = gone;
    abortWith(gone, ends);
    try {
      // A page that does not read would keep the work from noticing its end.
      await untilAborted(work(signal), signal);
    } finally {
      endCall();
      gone.abort();
    }
  }

  #workFor(
    { url = "", socket }: IncomingMessage,
    page: WebSocket,
    login: Login,
  ): { readonly work: Work; readonly ends: readonly AbortSignal[] } {
    const upstream = this.#parts.upstream.as(login, socket);
    if (url.startsWith("/stream/")) {
      const path = url.slice("/stream".length);
      requireAllowed("GET", path, login.role);
      return { work: (signal) => streamTo(page, upstream, path, signal), ends: [login.over] };
    }
    const [path = ""] = url.split("?", 1);
    if (path !== "/console") throw noRoute();
    requireRole("console", login.role, "deploy");
    const query = new URLSearchParams(url.slice(path.length));
    const who = { address: socket.remoteAddress, login: login.name };
    const what = { task: query.get("task"), command: query.getAll("command").join(" ") };
    this.#parts.logger.info({ ...who, ...what }, "a console from the web page");
    return {
      work: (signal) => openConsole(page, upstream, query, signal),
      ends: [login.over, login.unconfirmed],
    };
  }
}

/** Ends connections of machines that are gone, and of pages that stopped reading. */
function dropWhenSilent(page: WebSocket): void {
  let answered = true;
  page.on("pong", () => {
    answered = true;
  });
  const timer = setInterval(() => {
    // A paused page's answers are unread.
    if (!answered && !page.isPaused) page.terminate();
    answered = false;
    page.ping();
  }, PING_MS);
  page.once("close", () => clearInterval(timer));
}

/** Browsers show no HTTP status of a WebSocket, so the close code carries it: 4404 is 404. */
function closeWith(page: WebSocket, error: unknown): void {
  const { status, message } = describeError(error);
  const reason = Buffer.from(message).subarray(0, MAX_REASON_BYTES).toString();
  page.resume(); // to see the page's answer
  page.close(4000 + status, reason.replace(/\uFFFD$/, ""));
  const timer = setTimeout(() => page.terminate(), CLOSE_TIMEOUT_MS);
  page.once("close", () => clearTimeout(timer));
}

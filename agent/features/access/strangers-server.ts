/** Serves the connections without a valid certificate. They can only trade a CI job's token. */

import type { IncomingMessage, Server, ServerResponse } from "node:http";
import type { Socket } from "node:net";
import { callerHeaders } from "../../../shared/domain/api/api-caller.ts";
import { OIDC_PATH } from "../../../shared/features/access/api.ts";
import { originOf } from "../../../shared/node/listener/peer-address.ts";
import type { TlsConnection } from "../../../shared/node/listener/tls-listener.ts";
import { createServer } from "../../../shared/node/owned/http.ts";
import { UnknownConnections } from "../../../shared/node/page-server/unknown-connections.ts";
import { Allowance } from "../../../shared/util/allowance.ts";
import { cached } from "../../../shared/util/cached.ts";
import type { Clock } from "../../../shared/util/clock.ts";
import { refuse } from "../../../shared/util/document.ts";
import { refusalOf } from "../../../shared/util/errors.ts";
import type { ProxyParts } from "../../engine-proxy/adapters/exchange.ts";
import { callManager } from "../../engine-proxy/adapters/manager-call.ts";
import { readDocument, sendJson, sendRefusal } from "../../http/messages-driver.ts";

const MAX_CONNECTIONS = 500;
/** Longer than two requests for an issuer's keys. */
const CONNECTION_MS = 30_000;
const MAX_BYTES = 32 << 10;
/** Of one address, behind which may be all runners of a company. */
const LOGIN_BURST = 60;
const LOGINS_PER_SECOND = 1;
const MAX_ADDRESSES = 10_000;

const NO_CERTIFICATE =
  "this port needs the certificate of one of this cluster's logins. See `skep login --help`";
const EXPIRED = "this certificate has expired. Run `skep login` again; a deploy goes on without it";

export class StrangersServer {
  readonly #parts: ProxyParts;
  readonly #clock: Clock;
  readonly #http: Server;
  readonly #open = new UnknownConnections(MAX_CONNECTIONS);
  /** Holds a connection until its one request comes. */
  readonly #waiting = new WeakMap<Socket, TlsConnection>();
  readonly #allowances = new Map<string, Allowance>();

  constructor(parts: ProxyParts, clock: Clock) {
    this.#parts = parts;
    this.#clock = clock;
    this.#http = createServer({ maxHeaderSize: MAX_BYTES }, (incoming, response) => {
      response.shouldKeepAlive = false;
      this.#answer(incoming, response)
        .catch((error: unknown) => sendRefusal(incoming, response, refusalOf(error)))
        .catch(() => response.destroy());
    });
  }

  serve(connection: TlsConnection): void {
    const { socket } = connection;
    const timer = this.#clock.after(CONNECTION_MS, () => socket.destroy());
    socket.once("close", () => timer.cancel());
    this.#open.add(socket);
    this.#waiting.set(socket, connection);
    this.#http.emit("connection", socket);
  }

  async #answer(incoming: IncomingMessage, response: ServerResponse): Promise<void> {
    const { method, url, headers, socket } = incoming;
    const connection = this.#waiting.get(socket);
    if (connection === undefined) return void socket.destroy();
    this.#waiting.delete(socket);
    const { from, isOutOfDate } = connection;
    this.#parts.refusePages(incoming);
    if (method !== "POST" || url !== OIDC_PATH) {
      refuse("", isOutOfDate ? EXPIRED : NO_CERTIFICATE, "UNAUTHENTICATED");
    }
    if (!this.#mayTry(originOf(from))) {
      const message = "too many logins from this address: try again in a minute";
      return sendRefusal(incoming, response, { status: 429, message });
    }
    if (!(Number(headers["content-length"]) <= MAX_BYTES)) {
      refuse("Content-Length", `expected at most ${MAX_BYTES} bytes`);
    }
    const { Token, CSR, Name } = Object((await readDocument(incoming)).document);
    const answer = await callManager(this.#parts, {
      path: OIDC_PATH,
      headers: callerHeaders({ kind: "nobody", name: "a CI job", from: from.host }),
      document: { Token, CSR, Name },
      signal: this.#parts.closed,
    });
    sendJson(response, answer);
  }

  #mayTry(origin: string): boolean {
    if (this.#allowances.size >= MAX_ADDRESSES) this.#allowances.clear();
    const create = (): Allowance => new Allowance(LOGIN_BURST, LOGINS_PER_SECOND);
    const allowance = cached(this.#allowances, origin, create);
    const now = this.#clock.now();
    if (allowance.spend(1, now) === 0) return true;
    // A refused try is free, so that the address gets in again soon after a flood.
    allowance.spend(-1, now);
    return false;
  }
}

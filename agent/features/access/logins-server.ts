/**
 * Serves the connections that have a login's certificate. Each request looks the login up. So does
 * one loop for each login every two seconds, to end a connection with the rights that it had.
 */
import { X509Certificate } from "node:crypto";
import type { IncomingMessage, Server } from "node:http";
import type { Socket } from "node:net";
import { digestOfDer } from "../../../shared/node/fingerprint.ts";
import type { TlsConnection } from "../../../shared/node/listener/tls-listener.ts";
import { sleep } from "../../../shared/node/sleep.ts";
import { spkiOf } from "../../../shared/node/x509.ts";
import { cached } from "../../../shared/util/cached.ts";
import type { Clock } from "../../../shared/util/clock.ts";
import { invariant, messageOf } from "../../../shared/util/errors.ts";
import type { Api, ProxyParts } from "../../engine-proxy/adapters/exchange.ts";
import type { EngineProxy } from "../../engine-proxy/engine-proxy-server.ts";
import { deny } from "./deny-driver.ts";
import { apiOf, lookUpLogin } from "./login-driver.ts";
import { REMOVED, refusalOf, Standing } from "./standing.ts";

interface Holder {
  readonly accessId: string;
  readonly keyDigest: string;
  readonly from: string;
  readonly standing: Standing;
}

type Connections = Map<Socket, Standing>;

const CHECK_MS = 2_000;
const KEEP_ALIVE_MS = 60_000;
/** `skep forward` opens one for each client's connection. */
const MAX_CONNECTIONS_PER_LOGIN = 256;

export class LoginsServer {
  readonly #parts: ProxyParts;
  readonly #clock: Clock;
  readonly #http: Server;
  readonly #holders = new WeakMap<Socket, Holder>();
  /** By the login's id. */
  readonly #open = new Map<string, Connections>();

  constructor(proxy: EngineProxy, clock: Clock) {
    this.#parts = proxy.parts;
    this.#clock = clock;
    this.#http = proxy.createServer((incoming, whole) => this.#choose(incoming, whole));
  }

  /** TLS must have verified the client's certificate. */
  serve({ socket, from }: TlsConnection): void {
    const { subject, raw } = socket.getPeerCertificate();
    const accessId = String(subject.CN);
    const keyDigest = digestOfDer(spkiOf(new X509Certificate(raw).publicKey));
    const standing = new Standing(keyDigest, this.#clock.now());
    const holder = { accessId, keyDigest, from: from.host, standing };
    const open = cached(this.#open, accessId, () => {
      const fresh: Connections = new Map();
      void this.#follow(accessId, fresh);
      return fresh;
    });
    if (open.size >= MAX_CONNECTIONS_PER_LOGIN) return void socket.destroy();
    open.set(socket, standing);
    socket.once("close", () => open.delete(socket));
    this.#holders.set(socket, holder);
    // A client whose machine is gone must give its place back.
    socket.setKeepAlive(true, KEEP_ALIVE_MS);
    this.#http.emit("connection", socket);
  }

  close(): void {
    this.#http.close();
  }

  async #choose(incoming: IncomingMessage, whole: Api): Promise<Api> {
    const holder = this.#holders.get(incoming.socket);
    invariant(holder !== undefined, "a login's request came on an unknown connection");
    const { accessId, keyDigest, from, standing } = holder;
    const login = await lookUpLogin(whole.parts, accessId);
    const now = this.#clock.now();
    standing.note(login, now);
    const refusal = login === undefined ? REMOVED : refusalOf(login, keyDigest, now);
    if (login !== undefined && refusal === undefined) return apiOf(whole, login, from);
    // The manager would refuse a note in the name of a login that has ended.
    const caller = {
      kind: "nobody",
      name: login?.Name ?? `the removed login ${accessId}`,
      from,
    } as const;
    return deny({ ...whole.parts, caller }, "login", refusal ?? REMOVED, "UNAUTHENTICATED");
  }

  /** Asks once for all connections of the login, until it has none. */
  async #follow(accessId: string, open: Connections): Promise<void> {
    const clock = this.#clock;
    for (;;) {
      await sleep(clock, CHECK_MS);
      if (open.size === 0) return void this.#open.delete(accessId);
      // A connection that opens meanwhile may get a newer answer than this one.
      const asked = [...open];
      await lookUpLogin(this.#parts, accessId).then(
        (login) => {
          for (const [, standing] of asked) standing.note(login, clock.now());
        },
        (error: unknown) =>
          this.#parts.logger.debug({ error: messageOf(error) }, "cannot confirm a login"),
      );
      for (const [socket, standing] of open) if (standing.isOver(clock.now())) socket.destroy();
    }
  }
}

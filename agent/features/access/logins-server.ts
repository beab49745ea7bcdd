/**
 * Serves the connections that have a login's certificate. Each request looks the login up, and so
 * does each open connection every two seconds, to end with the rights that it was opened under.
 */
import { X509Certificate } from "node:crypto";
import type { IncomingMessage, Server } from "node:http";
import type { Socket } from "node:net";
import { digestOfDer } from "../../../shared/node/access-ca.ts";
import type { TlsConnection } from "../../../shared/node/listener/tls-listener.ts";
import { sleep } from "../../../shared/node/sleep.ts";
import { spkiOf } from "../../../shared/node/x509.ts";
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
  readonly #counts = new Map<string, number>();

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
    const closed = new AbortController();
    socket.once("close", () => {
      this.#count(accessId, -1);
      closed.abort();
    });
    if (this.#count(accessId, 1) > MAX_CONNECTIONS_PER_LOGIN) return void socket.destroy();
    this.#holders.set(socket, holder);
    // A client whose machine is gone must give its place back.
    socket.setKeepAlive(true, KEEP_ALIVE_MS);
    this.#http.emit("connection", socket);
    void this.#follow(holder, closed.signal).finally(() => socket.destroy());
  }

  close(): void {
    this.#http.close();
  }

  #count(accessId: string, change: number): number {
    const count = (this.#counts.get(accessId) ?? 0) + change;
    if (count === 0) this.#counts.delete(accessId);
    else this.#counts.set(accessId, count);
    return count;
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
    const caller = { name: login?.Name ?? `the removed login ${accessId}`, from };
    return deny(
      { ...whole.parts, caller },
      incoming,
      "login",
      refusal ?? REMOVED,
      "UNAUTHENTICATED",
    );
  }

  /** Resolves when the connection must end. */
  async #follow({ accessId, standing }: Holder, closed: AbortSignal): Promise<void> {
    const clock = this.#clock;
    do {
      await sleep(clock, CHECK_MS, closed);
      if (closed.aborted) return;
      await lookUpLogin(this.#parts, accessId).then(
        (login) => standing.note(login, clock.now()),
        (error: unknown) =>
          this.#parts.logger.debug({ error: messageOf(error) }, "cannot confirm a login"),
      );
    } while (!standing.isOver(clock.now()));
  }
}

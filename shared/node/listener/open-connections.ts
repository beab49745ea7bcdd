/**
 * Closes connections whose certificate expires or whose root is no longer trusted: TLS only checks
 * in the handshake, and a connection may last for months.
 */

import { X509Certificate } from "node:crypto";
import type { PeerCertificate } from "node:tls";
import { every, type Timer } from "../../util/clock.ts";
import { systemClock } from "../clock.ts";
import { splitPem } from "../split-pem.ts";
import type { TlsKeys } from "../tls-keys.ts";
import type { TlsConnection } from "./tls-listener.ts";

const CHECK_EVERY_MS = 1_000;
/** Spreads the reconnects after a root rotation. */
const CHECKS_AT_A_TIME = 30;

interface Checked {
  /** DER. Parsing takes a tenth of a handshake. */
  readonly certificate: Buffer | undefined;
  readonly expiresMs: number;
  rootPem: string | undefined;
  refused: boolean;
}

export class OpenConnections {
  readonly #identity: TlsKeys;
  readonly #open = new Map<TlsConnection, Checked>();
  readonly #timer: Timer;

  constructor(identity: TlsKeys) {
    this.#identity = identity;
    this.#timer = every(systemClock, CHECK_EVERY_MS, () => this.#check(Date.now()));
  }

  get admitted(): readonly TlsConnection[] {
    return [...this.#open].filter(([, { refused }]) => !refused).map(([connection]) => connection);
  }

  refused(connection: TlsConnection): void {
    const checked = this.#open.get(connection);
    if (checked !== undefined) checked.refused = true;
  }

  /** @param verified connections without one never expire */
  add(connection: TlsConnection, verified: PeerCertificate | undefined): void {
    const { socket } = connection;
    const expiresMs = verified ? Date.parse(verified.valid_to) : Number.POSITIVE_INFINITY;
    const { rootPem } = this.#identity;
    const certificate = verified?.raw;
    this.#open.set(connection, { certificate, expiresMs, rootPem, refused: false });
    socket.once("close", () => this.#open.delete(connection));
  }

  close(): void {
    this.#timer.cancel();
    for (const { socket } of this.#open.keys()) socket.destroy();
  }

  #check(now: number): void {
    const { rootPem } = this.#identity;
    let checks = 0;
    for (const [{ socket }, checked] of this.#open) {
      if (checked.expiresMs <= now) socket.destroy();
      else if (checked.rootPem !== rootPem && checks < CHECKS_AT_A_TIME) {
        checks++;
        checked.rootPem = rootPem;
        if (!isTrusted(checked.certificate, rootPem)) socket.destroy();
      }
    }
  }
}

function isTrusted(der: Buffer | undefined, rootPem = ""): boolean {
  if (der === undefined) return true;
  const certificate = new X509Certificate(der);
  const roots = splitPem(rootPem).map((pem) => new X509Certificate(pem));
  return roots.some((root) => certificate.checkIssued(root) && certificate.verify(root.publicKey));
}

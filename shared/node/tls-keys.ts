/**
 * This node's certificate and trusted root, replaceable while connections are open. The raft thread
 * uses this file and not tls.ts, which loads grpc-js.
 */
import type { PeerCertificate } from "node:tls";
import { ANONYMOUS, type Caller, callerFromSubject } from "../domain/api/caller.ts";

/** A certificate chain, leaf first, and the leaf's private key (PKCS #8), in PEM. */
export interface KeyPair {
  readonly certPem: string;
  readonly keyPem: string;
}

interface CaUpdate {
  readonly caCertificate: Buffer;
}
interface IdentityUpdate {
  readonly certificate: Buffer;
  readonly privateKey: Buffer;
}

const caUpdate = (rootPem: string): CaUpdate => ({ caCertificate: Buffer.from(rootPem) });

export class TlsKeys {
  readonly #caListeners = new Set<(update: CaUpdate | null) => void>();
  readonly #identityListeners = new Set<(update: IdentityUpdate | null) => void>();
  #identity: IdentityUpdate | undefined;
  #pair: KeyPair | undefined;
  #rootPem: string | undefined;

  /** @param rootPem also holds the new root during a rotation */
  constructor(rootPem?: string, pair?: KeyPair) {
    if (rootPem !== undefined) this.setCa(rootPem);
    if (pair !== undefined) this.setIdentity(pair);
  }

  setCa(rootPem: string): void {
    this.#rootPem = rootPem;
    for (const listener of this.#caListeners) listener(caUpdate(rootPem));
  }

  setIdentity(pair: KeyPair): void {
    this.#pair = pair;
    this.#identity = {
      certificate: Buffer.from(pair.certPem),
      privateKey: Buffer.from(pair.keyPem),
    };
    for (const listener of this.#identityListeners) listener(this.#identity);
  }

  get rootPem(): string | undefined {
    return this.#rootPem;
  }

  get pair(): KeyPair | undefined {
    return this.#pair;
  }

  addCaCertificateListener(listener: (update: CaUpdate | null) => void): void {
    this.#caListeners.add(listener);
    // Without a call the channel waits; null makes it fail.
    queueMicrotask(() => {
      const rootPem = this.#rootPem;
      if (rootPem !== undefined && this.#caListeners.has(listener)) listener(caUpdate(rootPem));
    });
  }

  removeCaCertificateListener(listener: (update: CaUpdate | null) => void): void {
    this.#caListeners.delete(listener);
  }

  addIdentityCertificateListener(listener: (update: IdentityUpdate | null) => void): void {
    this.#identityListeners.add(listener);
    queueMicrotask(() => {
      if (this.#identity !== undefined && this.#identityListeners.has(listener)) {
        listener(this.#identity);
      }
    });
  }

  removeIdentityCertificateListener(listener: (update: IdentityUpdate | null) => void): void {
    this.#identityListeners.delete(listener);
  }
}

/** Only for peers that TLS has verified. */
export function callerOfPeer(peer: PeerCertificate | undefined): Caller {
  return peer?.subject === undefined ? ANONYMOUS : callerFromSubject(peer.subject);
}

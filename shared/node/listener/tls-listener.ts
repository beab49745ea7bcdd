/**
 * Does the TLS handshake for every port that other machines reach, so that servers only see
 * identified callers.
 *
 * Clients may come without a certificate. An expired or foreign one counts as none.
 */
import { constants, X509Certificate } from "node:crypto";
import type { Server, Socket } from "node:net";
import type { SecureContextOptions, TLSSocket, Server as TlsServer } from "node:tls";
import type { Caller } from "../../domain/api/caller.ts";
import { ClusterError } from "../../util/errors.ts";
import { formatHostPort } from "../../util/host-port.ts";
import type { Logger } from "../../util/logger.ts";
import { RepeatedWarning } from "../../util/repeated-warning.ts";
import { createServer } from "../owned/net.ts";
import { createServer as createTlsServer } from "../owned/tls.ts";
import { splitPem } from "../split-pem.ts";
import { callerOfPeer, type TlsKeys } from "../tls-keys.ts";
import { Arrival } from "./arrival.ts";
import { HandshakeQueue, type QueueLimits } from "./handshake-queue.ts";
import { OpenConnections } from "./open-connections.ts";
import { type PeerAddress, peerAddress } from "./peer-address.ts";

export interface TlsConnection {
  readonly socket: TLSSocket;
  /** From the certificate; the node's role may have changed. */
  readonly caller: Caller;
  /** The caller is anonymous only because its certificate is not valid at this machine's time. */
  readonly isOutOfDate?: true;
  readonly from: PeerAddress;
  /** ALPN. */
  readonly protocol: string;
}

export interface TlsListenerOptions {
  readonly host: string;
  readonly port: number;
  /** New connections use its current certificate. */
  readonly identity: TlsKeys;
  /** An empty name admits a client that names no protocol. */
  readonly alpn: readonly string[];
  /** Called after each handshake, and by `recheck`. */
  readonly admit: (caller: Caller, from: PeerAddress) => ClusterError | undefined;
  readonly onConnection: (connection: TlsConnection) => void;
  /** Takes a connection that begins with a ticket (tickets.ts). Default: closes it. */
  readonly onTicket?: (ticket: Buffer, socket: Socket) => void;
  /**
   * Whether a cluster member should be at this address. Members go first in a flood, and a new
   * manager hasn't met them yet.
   */
  readonly expects?: (host: string) => boolean;
  /** Default: ends the connection silently. */
  readonly onRefused?: (connection: TlsConnection, why: ClusterError) => void;
  readonly logger: Logger;
  /** A side may still read after its last message. */
  readonly allowHalfOpen?: boolean;
  readonly limits?: QueueLimits;
}

/** Enough for a thousand agents. */
const LIMITS: QueueLimits = { connections: 2_000, handshakes: 1_000 };
const HANDSHAKE_TIMEOUT_MS = 10_000;
const TURNS_BETWEEN = 8;
/** A busy leader has few turns a second, and the agents that have lost it must still get back. */
const MAX_BETWEEN_MS = 25;
/** A cluster reconnects all at once. */
const BACKLOG = 4_096;
const OUT_OF_DATE: ReadonlySet<string> = new Set(["CERT_HAS_EXPIRED", "CERT_NOT_YET_VALID"]);

export class TlsListener {
  readonly #options: TlsListenerOptions;
  readonly #tcp: Server;
  readonly #tls: TlsServer;
  readonly #queue: HandshakeQueue<Arrival>;
  readonly #arrivals = new Map<string, Arrival>();
  readonly #open: OpenConnections;
  readonly #crowded: RepeatedWarning;
  #scheduled = false;
  #closed: Promise<void> | undefined;

  static async open(options: TlsListenerOptions): Promise<TlsListener> {
    const listener = new TlsListener(options);
    await listener.#listen();
    return listener;
  }

  private constructor(options: TlsListenerOptions) {
    this.#options = options;
    this.#queue = new HandshakeQueue(options.limits ?? LIMITS);
    this.#open = new OpenConnections(options.identity);
    const crowded = "too many silent connections: closing the oldest from this address";
    this.#crowded = new RepeatedWarning(options.logger, Date.now, crowded);
    this.#tls = createTlsServer({
      // Without a root, Node would first read all of its own.
      ...contextOf(options.identity),
      requestCert: true,
      // New machines get their first certificate here.
      rejectUnauthorized: false,
      handshakeTimeout: HANDSHAKE_TIMEOUT_MS,
      ALPNProtocols: options.alpn.filter((name) => name !== ""),
    });
    const renew = (): void => this.#tls.setSecureContext(contextOf(options.identity));
    options.identity.addCaCertificateListener(renew);
    options.identity.addIdentityCertificateListener(renew);
    this.#tls.on("secureConnection", (socket) => this.#onSecure(socket));
    this.#tls.on("tlsClientError", (error, socket) => {
      options.logger.debug({ error: error.message }, "a TLS handshake failed");
      socket.destroy();
    });
    const { allowHalfOpen = false } = options;
    const accept = (socket: Socket): void => this.#onSocket(socket);
    this.#tcp = createServer({ allowHalfOpen, noDelay: true }, accept);
    this.#tcp.once("close", () => {
      options.identity.removeCaCertificateListener(renew);
      options.identity.removeIdentityCertificateListener(renew);
    });
  }

  get port(): number {
    const address = this.#tcp.address();
    return typeof address === "object" && address !== null ? address.port : this.#options.port;
  }

  recheck(): void {
    for (const connection of this.#open.admitted) {
      const why = this.#options.admit(connection.caller, connection.from);
      if (why !== undefined) this.#refuse(connection, why);
    }
  }

  /** The kernel refuses new connections from now on. Established ones stay. */
  stopAccepting(): void {
    this.#closed ??= new Promise((resolve) => this.#tcp.close(() => resolve()));
    for (const arrival of this.#arrivals.values()) arrival.end();
  }

  async close(): Promise<void> {
    this.stopAccepting();
    this.#open.close();
    await this.#closed;
  }

  #listen(): Promise<void> {
    const { host, port } = this.#options;
    return new Promise((resolve, reject) => {
      const failed = (cause: Error): void => {
        const message = `cannot listen on ${formatHostPort({ host, port })}: ${cause.message}`;
        reject(new ClusterError("UNAVAILABLE", message, { cause }));
      };
      this.#tcp.once("error", failed);
      this.#tcp.listen({ host, port, backlog: BACKLOG }, () => {
        this.#tcp.off("error", failed);
        this.#tcp.on("error", (error) => {
          this.#options.logger.warn({ error: error.message }, "a connection was not accepted");
        });
        resolve();
      });
    });
  }

  #onSocket(socket: Socket): void {
    socket.on("error", (error) =>
      this.#options.logger.debug({ error: error.message }, "a connection failed"),
    );
    const { remoteAddress, remotePort } = socket;
    if (remoteAddress === undefined || remotePort === undefined) {
      socket.destroy();
      return;
    }
    const ends = endsOf(socket);
    const leave = (): void => {
      this.#queue.leave(arrival);
      if (this.#arrivals.get(ends) === arrival) this.#arrivals.delete(ends);
    };
    const onHello = (): void => {
      this.#queue.helloCame(arrival);
      this.#schedule();
    };
    const arrival = new Arrival(
      socket,
      peerAddress(remoteAddress, remotePort),
      onHello,
      (ticket) => {
        leave();
        const { onTicket = () => socket.destroy() } = this.#options;
        onTicket(ticket, socket);
      },
    );
    this.#arrivals.set(ends, arrival);
    socket.once("close", leave);
    const { expects = () => false } = this.#options;
    const crowdedOut = this.#queue.arrive(arrival.origin, arrival, expects(arrival.from.host));
    if (crowdedOut === undefined) return;
    crowdedOut.end();
    this.#crowded.warn(crowdedOut.origin, { from: crowdedOut.origin });
  }

  /** Leaves some event loop turns for other work, such as accepting connections, one per turn. */
  #schedule(): void {
    if (this.#scheduled || !this.#queue.waiting) return;
    this.#scheduled = true;
    const next = this.#queue.next();
    next?.end?.end();
    if (next !== undefined) this.#tls.emit("connection", next.begin.release());
    afterTurns(TURNS_BETWEEN, performance.now() + MAX_BETWEEN_MS, () => {
      this.#scheduled = false;
      this.#schedule();
    });
  }

  #onSecure(socket: TLSSocket): void {
    socket.on("error", (error) =>
      this.#options.logger.debug({ error: error.message }, "a TLS connection failed"),
    );
    const ends = endsOf(socket);
    const arrival = this.#arrivals.get(ends);
    const protocol = socket.alpnProtocol || "";
    if (arrival === undefined || !this.#options.alpn.includes(protocol)) {
      socket.destroy();
      return;
    }
    const { from, origin } = arrival;
    this.#queue.leave(arrival);
    this.#arrivals.delete(ends);
    const verified = socket.authorized ? socket.getPeerCertificate() : undefined;
    // OpenConnections goes by this clock too, and would close the connection within a second.
    const isOutOfDate = verified
      ? Date.parse(verified.valid_to) <= Date.now()
      : OUT_OF_DATE.has(String(socket.authorizationError));
    const certificate = isOutOfDate ? undefined : verified;
    const caller = callerOfPeer(certificate);
    const connection = { socket, caller, from, protocol, ...(isOutOfDate && { isOutOfDate }) };
    this.#open.add(connection, certificate);
    const why = this.#options.admit(caller, from);
    if (why !== undefined) {
      this.#refuse(connection, why);
      return;
    }
    if (caller.kind === "node") this.#queue.knows(origin);
    this.#options.onConnection(connection);
  }

  #refuse(connection: TlsConnection, why: ClusterError): void {
    const { onRefused, logger } = this.#options;
    const { caller, from, socket } = connection;
    logger.debug({ caller, from, reason: why.message }, "a connection was refused");
    this.#open.refused(connection);
    if (onRefused === undefined) socket.destroy();
    else onRefused(connection, why);
  }
}

/** Waits for one turn at least, and for no further one after `untilMs`. */
function afterTurns(turns: number, untilMs: number, run: () => void): void {
  setImmediate(() => {
    if (turns === 1 || performance.now() >= untilMs) run();
    else afterTurns(turns - 1, untilMs, run);
  });
}

function contextOf({ rootPem, pair }: TlsKeys): SecureContextOptions {
  if (rootPem === undefined || pair === undefined) {
    throw new ClusterError("FAILED_PRECONDITION", "a listener needs a certificate and its root");
  }
  return {
    ca: rootPem,
    cert: withRoot(pair.certPem, rootPem),
    key: pair.keyPem,
    // TLS 1.3 has no renegotiation.
    minVersion: "TLSv1.3",
    // Every connection must show its certificate, since the root may have changed.
    secureOptions: constants.SSL_OP_NO_TICKET,
  };
}

/** Given a lone certificate, OpenSSL would find its root and verify it anew in every handshake. */
function withRoot(certPem: string, rootPem: string): string {
  if (splitPem(certPem).length > 1) return certPem;
  const leaf = new X509Certificate(certPem);
  const root = splitPem(rootPem).find((pem) => {
    const one = new X509Certificate(pem);
    return leaf.checkIssued(one) && leaf.verify(one.publicKey);
  });
  return root === undefined ? certPem : `${certPem.trimEnd()}\n${root}`;
}

/** Identifies a TCP connection; its TLS socket gives the same value. */
function endsOf(socket: Socket): string {
  return `${socket.remoteAddress} ${socket.remotePort} ${socket.localAddress}`;
}

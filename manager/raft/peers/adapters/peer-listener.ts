/** The Raft port: admits members only, and disconnects removed ones. */

import type { TLSSocket } from "node:tls";
import type { Caller } from "../../../../shared/domain/api/caller.ts";
import { notRunning } from "../../../../shared/domain/api/refusals.ts";
import type { PeerAddress } from "../../../../shared/node/listener/peer-address.ts";
import { type TlsConnection, TlsListener } from "../../../../shared/node/listener/tls-listener.ts";
import type { TlsKeys } from "../../../../shared/node/tls-keys.ts";
import { ClusterError, type ErrorCode } from "../../../../shared/util/errors.ts";
import { formatHostPort } from "../../../../shared/util/host-port.ts";
import type { Logger } from "../../../../shared/util/logger.ts";
import { RepeatedWarning } from "../../../../shared/util/repeated-warning.ts";
import type { MemberAddress } from "../../membership.ts";
import type { TransportCounters, TransportEvents } from "../transport.ts";
import { MAX_HELLO_BYTES, PeerConnection } from "./peer-connection.ts";
import { RAFT_ALPN } from "./peer-dialer.ts";
import { PeerStream } from "./peer-stream.ts";

const KEEPALIVE_MS = 2_000;
const HELLO_MS = 5_000;
/** A member needs several, for messages and snapshots. The oldest is closed first. */
const MAX_CONNECTIONS_A_NODE = 8;
const TELL_UNKNOWN_AFTER_MS = 10_000;
const MAX_UNKNOWN = 100;
/** Other errors come from the network. */
const PEERS_FAULTS: ReadonlySet<ErrorCode> = new Set([
  "INVALID_ARGUMENT",
  "PERMISSION_DENIED",
  "FAILED_PRECONDITION",
  "RESOURCE_EXHAUSTED",
  "DEADLINE_EXCEEDED",
]);

export interface PeerListenerOptions {
  readonly host: string;
  readonly port: number;
  readonly identity: TlsKeys;
  readonly clusterId: string;
  /** Undefined before the loop runs: the leader probes a joiner before it admits it. */
  readonly events: () => TransportEvents | undefined;
  readonly onHello: (member: MemberAddress) => void;
  readonly counters: TransportCounters;
  readonly now: () => number;
  readonly logger: Logger;
}

export class PeerListener {
  readonly #options: PeerListenerOptions;
  readonly #connections = new Map<TLSSocket, PeerConnection>();
  readonly #refusals: RepeatedWarning;
  readonly #unknownSince = new Map<string, number>();
  #listener: TlsListener | undefined;

  private constructor(options: PeerListenerOptions) {
    this.#options = options;
    const { logger, now } = options;
    this.#refusals = new RepeatedWarning(logger, now, "refused a connection to the raft port");
  }

  static async open(options: PeerListenerOptions): Promise<PeerListener> {
    const { host, port, identity, logger } = options;
    const own = new PeerListener(options);
    own.#listener = await TlsListener.open({
      ...{ host, port, identity, logger, alpn: [RAFT_ALPN] },
      // A peer's last messages are read even after this side has ended.
      allowHalfOpen: true,
      admit: (caller) => own.#refuse(caller),
      onConnection: (connection) => own.#welcome(connection),
      onRefused: (connection, why) => own.#sendAway(connection, why),
    });
    return own;
  }

  get port(): number {
    return this.#listener?.port ?? this.#options.port;
  }

  recheck(): void {
    this.#listener?.recheck();
    for (const { refusal, stream } of this.#connections.values()) {
      if (refusal !== undefined) stream.fail(refusal);
    }
  }

  async close(): Promise<void> {
    await this.#listener?.close();
  }

  #refuse(caller: Caller): ClusterError | undefined {
    const { clusterId, events } = this.#options;
    if (caller.kind !== "node" || caller.role !== "manager" || caller.clusterId !== clusterId) {
      const message = `the raft port is for managers of cluster ${clusterId}`;
      return new ClusterError("PERMISSION_DENIED", message);
    }
    const running = events();
    if (running !== undefined) return running.admission.refuseNode(caller.nodeId);
    return notRunning("this manager is starting");
  }

  #welcome({ socket, caller, from }: TlsConnection): void {
    const { clusterId, events, onHello, counters } = this.#options;
    const running = events();
    if (caller.kind !== "node" || running === undefined) {
      socket.destroy();
      return;
    }
    const { nodeId } = caller;
    const stream = new PeerStream(socket, formatHostPort(from), MAX_HELLO_BYTES);
    const silent = setTimeout(() => {
      stream.fail(new ClusterError("DEADLINE_EXCEEDED", "no hello in time"));
    }, HELLO_MS);
    const connection = new PeerConnection({
      ...{ stream, nodeId, clusterId, events: running, counters },
      onHello: (member) => {
        clearTimeout(silent);
        onHello(member);
      },
      onMembers: () => this.recheck(),
    });
    const others = [...this.#connections.values()].filter((other) => other.nodeId === nodeId);
    const oldest = others.length < MAX_CONNECTIONS_A_NODE ? undefined : others[0];
    oldest?.stream.fail(new ClusterError("RESOURCE_EXHAUSTED", "too many connections"));
    this.#connections.set(socket, connection);
    stream.keepAlive(KEEPALIVE_MS);
    stream.onClose((error) => {
      clearTimeout(silent);
      this.#connections.delete(socket);
      if (error !== undefined && PEERS_FAULTS.has(error.code)) this.#tell(caller, from, error);
    });
  }

  #sendAway({ socket, caller, from }: TlsConnection, why: ClusterError): void {
    this.#tell(caller, from, why);
    const open = this.#connections.get(socket)?.stream;
    (open ?? new PeerStream(socket, formatHostPort(from), 0)).fail(why);
  }

  #tell(caller: Caller, from: PeerAddress, { code, message: reason }: ClusterError): void {
    const node = caller.kind === "node" ? caller.nodeId : "";
    if (code === "UNAVAILABLE" && !this.#isUnknownForLong(node)) return;
    this.#refusals.warn(`${code} ${node || from.host}`, {
      node,
      from: formatHostPort(from),
      reason,
    });
  }

  /** A new member may connect shortly before this manager hears of it. */
  #isUnknownForLong(node: string): boolean {
    const now = this.#options.now();
    const sinceMs = this.#unknownSince.get(node);
    if (sinceMs !== undefined) return now - sinceMs >= TELL_UNKNOWN_AFTER_MS;
    if (this.#unknownSince.size >= MAX_UNKNOWN) this.#unknownSince.clear();
    this.#unknownSince.set(node, now);
    return false;
  }
}
